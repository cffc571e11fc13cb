// A worker of node:cluster for cluster-workers.test.ts. It answers each request of its primary.
import { createPeer } from 'hearsay';

const peer = await createPeer(JSON.parse(process.env.OPTIONS)).catch(
  ({ code }) => new Promise(() => process.send(code, () => process.exit(1))),
);
const warnings = [];
peer.on('warning', (text) => warnings.push(text));
const map = peer.map('m');
const calls = {
  status: () => ({ ready: peer.stats().ready, entries: Object.fromEntries(map), warnings }),
  set: (key) => map.set(key, true).then(() => peer.flush()),
  delete: (key) => map.delete(key).then(() => peer.flush()),
};
process.on('message', async ([name, key]) => process.send((await calls[name](key)) ?? null));
process.once('SIGTERM', () => peer.close().then(() => process.exit()));
process.send(peer.address);
