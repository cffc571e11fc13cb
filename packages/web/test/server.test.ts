/** The server gives the page to its own machine, and nothing else to any other. */
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { serve } from '../src/server.js';
import { open, started } from './sample-logs.js';

async function start(port: number | undefined = 0) {
  const folder = await open(
    folderWith({ 'peerlog_6001.txt': started(6001), 'secret.txt': 'secret' }),
  );
  const server = await serve(folder, { webHost: '127.0.0.1', webPort: port }, expect.fail);
  onTestFinished(server.close);
  const url = new URL(server.url);
  const get = async (path: string, headers = {}, method = 'GET') => {
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request({ host: '127.0.0.1', port: url.port, path, headers, method }, resolve)
        .on('error', reject)
        .end(),
    );
    return { status: response.statusCode, headers: response.headers, body: await text(response) };
  };
  return { folder, url, get };
}

test.each([
  ['localhost:8080', 200],
  ['127.0.0.1', 200],
  ['[::1]:4680', 200],
  ['rebound.example', 403],
  ['127.0.0.1.rebound.example:4680', 403],
  ['localhost.rebound.example', 403],
])(
  'a request with the header Host: %s gets %i, for the page and its data',
  async (host, status) => {
    const { get } = await start();
    const answers = await Promise.all(
      ['/', '/overview?run=logs'].map((path) => get(path, { host })),
    );
    expect(answers.map((answer) => answer.status)).toEqual([status, status]);
  },
);

test('another site cannot ask for data, and no request writes or names a file', async () => {
  const { get } = await start();
  expect((await get('/overview?run=logs', { 'sec-fetch-site': 'cross-site' })).status).toBe(403);
  expect((await get('/', {}, 'POST')).status).toBe(405);
  for (const path of [
    '/secret.txt',
    '/../secret.txt',
    '/%zz',
    '/lines?run=logs&atMs=x',
    '/lines?run=..',
  ])
    expect((await get(path)).status, path).toBe(404);
  expect((await get('/line?run=logs&line=secret.txt:1')).body).toBe('null');
});

test('the policy allows one script and one style sheet, and no other origin', async () => {
  const { headers } = await (await start()).get('/');
  expect(
    `${headers['content-security-policy']}`.replace(/sha256-[^']+/g, 'HASH').split('; '),
  ).toEqual([
    "default-src 'none'",
    "script-src 'HASH'",
    "style-src 'HASH'",
    'img-src data:',
    "connect-src 'self'",
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
    "frame-ancestors 'none'",
  ]);
});

test('a cursor gives an update on its own server, and everything on another', async () => {
  const [one, other] = [await start(), await start()];
  const { cursor } = JSON.parse((await one.get('/overview?run=logs')).body);
  const answers = await Promise.all(
    [one, other].map(({ get }) => get(`/overview?run=logs&cursor=${cursor}`)),
  );
  expect(answers.map(({ body }) => JSON.parse(body).spans.length)).toEqual([0, 1]);
});

test('a port that was asked for and is taken is an error', async () => {
  const { folder, url } = await start();
  const second = serve(folder, { webHost: '127.0.0.1', webPort: Number(url.port) }, expect.fail);
  await expect(second).rejects.toThrow(`port ${url.port} is taken: choose another --web-port`);
});
