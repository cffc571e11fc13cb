/** The option `http`, with real sockets. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { request } from 'node:http';
import { connect } from 'node:net';
import { text } from 'node:stream/consumers';
import { PeerMonitor } from '@hearsay/peer/with-service/peer-monitor';
import { serveHttp } from '@hearsay/runtime/http/serve-http';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/kit/ports.js';
import { real } from './nodes.js';

async function get(port: number, path: string, method = 'GET'): Promise<string> {
  // `fetch` turns on TCP keep-alive with options that Wine lacks.
  const sent = request({ host: '127.0.0.1', port, path, method, agent: false }).end();
  const [response] = await once(sent, 'response');
  return `${response.statusCode} ${await text(response)}`.trim();
}

async function servingPeer(options: { redis?: number } = {}) {
  const http = await freePort();
  return { http, peer: await real.createPeer({ overlay: 'mesh', http, ...options }) };
}

test('a peer answers the health checks with a reason, and its metrics name no member', async () => {
  const { http, peer } = await servingPeer();
  expect(await get(http, '/healthz')).toBe('200 healthy: this peer is running');
  expect(await get(http, '/readyz')).toBe('200 ready: this peer has joined');
  expect(await get(http, '/readyz?members=2')).toBe(
    '503 not ready: this peer knows 1 of 2 live members',
  );
  await real.createPeer({ overlay: 'mesh', connect: [peer.address], name: 'billing' });
  await expect.poll(() => get(http, '/readyz?members=2')).toMatch(/^200/);
  const metrics = await get(http, '/metrics');
  expect(metrics).toContain('hearsay_members{status="alive"} 2\n');
  expect(metrics).not.toMatch(/billing|127\.0\.0\.1/);
});

test('a wrong request is told what to use instead', async () => {
  const { http } = await servingPeer();
  expect(await get(http, '/')).toBe('404 use /metrics, /healthz or /readyz');
  expect(await get(http, '/readyz', 'POST')).toBe('405 use GET or HEAD');
  expect(await get(http, '/readyz', 'HEAD')).toBe('200');
  for (const query of ['members=three', 'member=3', 'members='])
    expect(await get(http, `/readyz?${query}`)).toMatch(/^400 .*members=3$/);
});

test('the server listens on loopback unless a host is given, and close frees its port', async () => {
  const port = await freePort();
  const urls: unknown[] = [];
  const note = (_: string, { record }: { record?: Record<string, unknown> }) =>
    record?.event === 'http-listening' && urls.push(record.url);
  for (const http of [port, `0.0.0.0:${port}`])
    await (await real.createSeed({ port: 0, http, logger: { info: note, warn: note } })).close();
  expect(urls).toEqual([`http://127.0.0.1:${port}`, `http://0.0.0.0:${port}`]);
});

test('a busy port fails the start with a remedy, and a failed start frees the port', async () => {
  const { http, peer } = await servingPeer();
  await expect(real.createPeer({ overlay: 'mesh', http })).rejects.toMatchObject({
    code: 'ADDRESS_IN_USE',
    message: expect.stringMatching(/^`http` cannot listen on 127.0.0.1:\d+: .* choose another/),
  });
  const options = { overlay: 'mesh', http: await freePort() } as const;
  const port = Number(peer.address.split(':')[1]);
  await expect(real.createPeer({ ...options, port })).rejects.toThrow('cannot listen');
  await real.createPeer(options);
});

test('idle clients are disconnected to make room for a health check', async () => {
  const { http } = await servingPeer();
  const idle = Array.from({ length: 40 }, () => connect(http, '127.0.0.1').resume());
  onTestFinished(() => idle.forEach((socket) => void socket.destroy()));
  await Promise.all(idle.map((socket) => once(socket, 'connect')));
  expect(await get(http, '/healthz')).toMatch(/^200/);
  await expect.poll(() => idle.filter(({ closed }) => !closed).length).toBe(31);
});

test('a node is unhealthy while its machine lacks its IP, and is not ready before its start', async () => {
  const [port, monitor] = [await freePort(), new PeerMonitor()];
  onTestFinished((await serveHttp({ host: undefined, port }, 'peer', monitor)).close);
  expect(await get(port, '/readyz')).toBe('503 not ready: this node is starting');
  expect(await get(port, '/metrics')).toBe('503 this node is starting');
  monitor.record({ event: 'address-lost', ip: '192.0.2.7', remedy: 'restart' });
  expect(await get(port, '/healthz')).toMatch(/^503 not healthy: .* no longer has the IP/);
  monitor.record({ event: 'address-restored', ip: '192.0.2.7' });
  expect(await get(port, '/healthz')).toMatch(/^200/);
});

test('the manual lists exactly the metrics that peers and seeds serve', async () => {
  const seedPort = await freePort();
  await real.createSeed({ port: 0, http: seedPort });
  const served = [
    await get((await servingPeer({ redis: 0 })).http, '/metrics'),
    await get(seedPort, '/metrics'),
  ];
  const [ofPeer = [], ofSeed = []] = served.map((text) =>
    [...text.matchAll(/# HELP (\S+) (.*)/g)].map(([, name, help]) => `| \`${name}\` | ${help} |`),
  );
  const manual = readFileSync(
    new URL('../../../docs/reference/metrics.md', import.meta.url),
    'utf8',
  );
  const rowsUnder = (heading: string) =>
    manual
      .split(`\n### ${heading}\n`)[1]
      ?.split('\n#')[0]
      ?.match(/^\| `hearsay_.*/gm) ?? [];
  expect([...rowsUnder('Seeds and peers'), ...rowsUnder('Peers')]).toEqual(ofPeer);
  expect([...rowsUnder('Seeds and peers'), ...rowsUnder('Seeds')]).toEqual(ofSeed);
});
