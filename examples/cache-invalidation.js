// Three web servers cache users. A write at one of them clears the entry at the others.
// Run it with: node cache-invalidation.js
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { createPeer } from 'hearsay';

const database = new Map([['/users/42', 'old name']]);
// In production, create the secret with `hearsay secret`, and give it to every server.
const secret = randomBytes(32).toString('hex');

/** In production, each process calls this once, with `{ connect: ['web:7000'], port: 7000 }`. */
async function startWebServer(name, place) {
  const cache = new Map();
  const peer = await createPeer({ secret, ...place, name });
  peer.subscribe('cache', (message) => cache.delete(message.text));
  // A gap means that some invalidations are lost.
  peer.on('gap', () => cache.clear());
  peer.on('member-dead', (member) => console.log(`${member.name} is dead`));
  await peer.ready({ timeout: '30s' });
  process.once('SIGTERM', () => peer.close());

  async function handle(request) {
    const key = request.url;
    if (request.method === 'PUT') {
      database.set(key, await text(request));
      // A peer does not receive its own messages.
      cache.delete(key);
      await peer.publish(key, { topic: 'cache' });
      return 'saved';
    }
    if (cache.has(key)) return `${cache.get(key)} (from the cache)`;
    cache.set(key, database.get(key));
    return `${cache.get(key)} (from the database)`;
  }

  const server = createServer((request, response) => {
    if (request.method === 'PUT' && !(Number(request.headers['content-length']) <= 65_536)) {
      return response.writeHead(413).end('send at most 64 KiB, with a Content-Length');
    }
    handle(request).then(
      (body) => response.end(body),
      (error) => response.writeHead(500).end(error.message),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  peer.on('close', () => server.close());
  return { url: `http://127.0.0.1:${server.address().port}`, peer };
}

const servers = [];
for (const name of ['web-1', 'web-2', 'web-3']) {
  const connect = servers.map(({ peer }) => peer.address);
  servers.push(await startWebServer(name, { connect, host: '127.0.0.1' }));
}
await Promise.all(servers.map(({ peer }) => peer.ready({ members: 3 })));

async function ask(number, method, body) {
  const response = await fetch(`${servers[number - 1].url}/users/42`, { method, body });
  console.log(`${method} at server ${number}: ${await response.text()}`);
}

await ask(3, 'GET');
await ask(3, 'GET');
const invalidated = once(servers[2].peer, 'message');
await ask(1, 'PUT', 'new name');
await invalidated;
await ask(3, 'GET');

await Promise.all(servers.map(({ peer }) => peer.close()));
