// Three web servers cache users. A write at one of them clears the entry at the others.
// Run it with: node cache-invalidation.js
import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { createPeer, createSeed } from 'hearsay';

const database = new Map([['/users/42', 'old name']]);

/** In production, each process calls this once. */
async function startWebServer(seeds) {
  const cache = new Map();
  const peer = await createPeer({ seeds });
  peer.on('warning', console.error);
  peer.on('message', (message) => {
    const [command, key] = message.text.split(' ');
    if (command === 'cache-invalidate') cache.delete(key);
  });

  async function handle(request) {
    const key = request.url;
    if (request.method === 'PUT') {
      database.set(key, await text(request));
      // A peer does not receive its own messages.
      cache.delete(key);
      await peer.publish(`cache-invalidate ${key}`);
      return 'saved';
    }
    if (cache.has(key)) return `${cache.get(key)} (from the cache)`;
    cache.set(key, database.get(key));
    return `${cache.get(key)} (from the database)`;
  }

  const server = createServer((request, response) => {
    handle(request).then(
      (body) => response.end(body),
      (error) => response.writeHead(500).end(error.message),
    );
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  peer.on('close', () => server.close());
  return { url: `http://127.0.0.1:${server.address().port}`, peer };
}

const seed = await createSeed({ port: 0 });
const servers = [];
for (let count = 0; count < 3; count += 1) servers.push(await startWebServer([seed.address]));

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
await seed.close();
