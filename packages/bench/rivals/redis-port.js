// The client of redis.js, connected to the Redis port of a peer in its own process.
import { hearsay } from '../dist/programs/clients.js';
import { startClient as startRedisClient } from './redis.js';

export async function startClient(options, onMessage, onGap) {
  const own = { ...options, peer: { ...options.peer, redis: 0 } };
  const { address, isReady, redisUrl } = await hearsay(own, onMessage, onGap);
  const client = await startRedisClient({ others: [new URL(redisUrl).host] }, onMessage);
  return { ...client, address, isReady };
}
