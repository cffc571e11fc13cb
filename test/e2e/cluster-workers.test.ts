/** Peers that have the same options in several workers of `node:cluster`. */
import cluster from 'node:cluster';
import { randomBytes, randomInt } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readdirSync, rmSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Peer, PeerOptions } from '../../packages/library/src/index.js';
import { real, warningsOf } from '../../packages/library/test/nodes.js';
import { root, scratchFolder } from '../kit/folders.js';

/** Each test has a loopback IP of its own, on which all ports are free. */
function createHost(more: PeerOptions = {}) {
  const host = `127.65.${randomInt(256)}.${randomInt(1, 255)}`;
  const secret = randomBytes(32).toString('hex');
  const common = { profile: 'lan', host, secret, connect: [`${host}:7000`] } as const;
  const options = { ...common, port: 7000, name: 'web', http: `${host}:9100`, ...more };
  const controlFolder = join(scratchFolder(), 'control');
  const env = { OPTIONS: JSON.stringify(options), HEARSAY_CONTROL_DIR: controlFolder };
  const fork = async () => {
    cluster.setupPrimary({ exec: join(root, 'test/e2e/cluster-worker.js'), execArgv: [] });
    const worker = cluster.fork(env);
    const exited = once(worker, 'exit');
    const signal = (name: NodeJS.Signals) => void worker.process.kill(name);
    const end = async (name: NodeJS.Signals) => signal(name) ?? void (await exited);
    onTestFinished(() => end('SIGKILL'));
    const call = async (...request: string[]) => {
      worker.send(request);
      return (await once(worker, 'message'))[0];
    };
    const [address] = await once(worker, 'message');
    return { address, port: Number(`${address}`.split(':')[1]), call, signal, end };
  };
  /** Starts three workers at once, and returns them in the order of their ports. */
  const forkThree = async () => {
    const workers = (await Promise.all([fork(), fork(), fork()])).sort((a, b) => a.port - b.port);
    for (const { call } of workers)
      await expect.poll(() => call('status')).toMatchObject({ ready: true });
    return workers as [Worker, Worker, Worker];
  };
  type Worker = Awaited<ReturnType<typeof fork>>;
  return { host, common, options, controlFolder, fork, forkThree };
}

const namesAt = (peer: Peer) =>
  peer
    .members()
    .map(({ name }) => name)
    .sort();

describe.runIf(process.platform === 'linux')('workers of one host', () => {
  test('get the next ports and names, but a plain process gets an error', async () => {
    const { common, options, forkThree } = createHost();
    const workers = await forkThree();
    expect(workers.map(({ port }) => port)).toEqual([7000, 7001, 7002]);
    await expect(real.createPeer(options)).rejects.toMatchObject({ code: 'ADDRESS_IN_USE' });
    const guest = await real.createPeer({ ...common, name: 'guest' });
    const names = ['guest', 'web', 'web-7001', 'web-7002'];
    await expect.poll(() => namesAt(guest)).toEqual(names);
  });

  test('fail if another program has the given port, and skip its other ports', async () => {
    const { host, fork, forkThree } = createHost();
    const occupy = async (port: number) => {
      const server = createServer().listen(port, host);
      onTestFinished(() => void server.close());
      return once(server, 'listening').then(() => server);
    };
    const [atGivenPort] = await Promise.all([occupy(7000), occupy(7001), occupy(9102)]);
    const failed = await Promise.all([fork(), fork()]);
    expect(failed.map(({ address }) => address)).toEqual(['ADDRESS_IN_USE', 'ADDRESS_IN_USE']);
    atGivenPort.close();
    expect((await forkThree()).map(({ port }) => port)).toEqual([7000, 7003, 7004]);
  });

  test('admit a new worker after their temporary files were removed', async () => {
    const { fork, controlFolder } = createHost();
    await fork();
    rmSync(controlFolder, { recursive: true });
    await expect.poll(() => existsSync(controlFolder)).toBe(true);
    expect((await fork()).port).toBe(7001);
  });

  test.each(['SIGKILL', 'SIGTERM'] as const)(
    'keep the given ports open after %s for the first, and the last one stays ready',
    async (signal) => {
      const { host, common, forkThree } = createHost();
      const [first, second, third] = await forkThree();
      await second.call('set', 'key');
      await first.end(signal);
      const readiness = () => fetch(`http://${host}:9100/readyz`).then(({ ok }) => ok, String);
      await expect.poll(readiness).toBe(true);
      const guest = await real.createPeer({ ...common, name: 'guest' });
      const warnings = warningsOf(guest);
      await guest.ready({ members: 3, timeout: '60s' });
      await expect.poll(() => guest.map('m').get('key')).toBe(true);
      await expect.poll(() => namesAt(guest)).toEqual(['guest', 'web-7001', 'web-7002']);
      expect(warnings).toEqual([]);
      await guest.close();
      await second.end(signal);
      await expect.poll(readiness).toBe(true);
      await expect.poll(() => third.call('status')).toMatchObject({ ready: true, warnings: [] });
    },
  );

  test('let a peer without a mesh join through the given port when the first is gone', async () => {
    const { common, forkThree } = createHost();
    const [first] = await forkThree();
    await first.end('SIGTERM');
    const guest = await real.createPeer({ ...common, neighborsMin: 2, name: 'guest' });
    await expect.poll(() => namesAt(guest)).toEqual(['guest', 'web-7001', 'web-7002']);
  });

  test('keep a new worker at the given port from taking itself for the first member', async () => {
    const { fork, forkThree } = createHost();
    const [first, ...others] = await forkThree();
    await first.call('set', 'key');
    // Frozen workers can neither take the port over nor dial the new worker.
    for (const { signal } of others) signal('SIGSTOP');
    await first.end('SIGKILL');
    const replacement = await fork();
    const status = () => replacement.call('status');
    expect([replacement.port, await status()]).toMatchObject([7000, { ready: false }]);
    for (const { signal } of others) signal('SIGCONT');
    await expect.poll(status).toMatchObject({ ready: true, entries: { key: true } });
  });

  test('restore the newest maps from their folder, whichever ports they had', async () => {
    const dataDir = scratchFolder();
    const { fork, forkThree } = createHost({ dataDir });
    const [first, second, third] = await forkThree();
    for (const key of ['kept', 'deleted']) await first.call('set', key);
    await first.end('SIGTERM');
    await second.call('set', 'later');
    await second.call('delete', 'deleted');
    for (const { end } of [second, third]) await end('SIGTERM');
    for (let start = 0; start < 2; start += 1) {
      const only = await fork();
      const { entries, warnings } = await only.call('status');
      expect([only.port, entries, warnings]).toEqual([7000, { kept: true, later: true }, []]);
      await only.end('SIGTERM');
      expect(readdirSync(dataDir)).toEqual(['maps_7000.txt']);
    }
  });
});
