// A Redis server that stores nothing, and the adapter for ioredis with automatic pipelining.
import { once } from 'node:events';
import { createServer } from 'node:net';
import { Redis } from 'ioredis';
import { startServer } from './server.js';

/** Resolves with the address of the server. */
export async function startBroker() {
  // Redis cannot choose a free port itself.
  const probe = createServer().listen(0, '127.0.0.1');
  await once(probe, 'listening');
  const { port } = probe.address();
  await once(probe.close(), 'close');
  const flags = ['--bind', '127.0.0.1', '--port', String(port), '--save', ''];
  // By default, Redis disconnects a subscriber that lags by 32 MB.
  const unlimited = ['--client-output-buffer-limit', 'pubsub', '0', '0', '0'];
  await startServer('redis-server', [...flags, ...unlimited], /Ready to accept connections/);
  return `127.0.0.1:${port}`;
}

export async function startClient({ others }, onMessage) {
  const client = new Redis(`redis://${others[0]}`, { enableAutoPipelining: true });
  await once(client, 'ready');
  return {
    subscribe: (topics, isText) => {
      client.removeAllListeners('message').removeAllListeners('messageBuffer');
      client.on(isText ? 'message' : 'messageBuffer', (_, content) => onMessage(content));
      return client.subscribe(...topics);
    },
    publish: (content, topic) => client.publish(topic, content),
  };
}
