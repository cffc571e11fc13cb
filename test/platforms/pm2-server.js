// The server around the service of production.md, for frameworks.test.ts. While the file `traffic`
// exists, each worker keeps invalidating and setting new keys. It notes all that happens in a file.
import { appendFileSync, existsSync } from 'node:fs';
import { createServer } from 'node:http';
import { hostname } from 'node:os';
import { pathToFileURL } from 'node:url';

const { cache, invalidate, settings } = await import(pathToFileURL(process.env.SERVICE).href);
const worker = `${hostname()}.${process.pid}`;
const note = (event, key) =>
  appendFileSync(`notes/${worker}`, `${JSON.stringify({ event, key, atMs: Date.now() })}\n`);

cache.delete = (key) => note('deleted', key);
cache.clear = () => note('gap');
settings.on('change', ({ key }) => note('has', key));
for (const key of settings.keys()) note('has', key);
process.on('exit', () => note('exited'));
note('ready');
// pm2 stops the old worker once the new one listens.
createServer().listen(8080);

let count = 0;
const timer = setInterval(async () => {
  if (!existsSync('traffic')) return;
  count += 1;
  const key = `${worker}.${count}`;
  note('sent', key);
  await Promise.all([invalidate(key), settings.set(key, true)]);
}, 20);
process.once('SIGINT', () => clearInterval(timer));
