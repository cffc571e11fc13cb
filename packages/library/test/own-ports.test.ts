/** The error for a port or a file that this process itself has, as after the reload of a module. */
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { createRequire } from 'node:module';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import { system } from '@hearsay/runtime/system/system';
import { describe, expect, onTestFinished, test } from 'vitest';
import { root, scratchFolder } from '../../../test/kit/folders.js';
import { freePort } from '../../../test/kit/ports.js';
import { Program } from '../../../test/kit/programs.js';
import type * as hearsay from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { real } from './nodes.js';

const otherCopy: typeof hearsay = createRequire(import.meta.url)(join(root, 'dist/library'));
const local = { profile: 'lan', host: '127.0.0.1' } as const;
const listening = (port: number, ip: string) =>
  `require('node:net').createServer().listen(${port}, '${ip}', () => console.log('listening'))`;

async function expectUser(start: Promise<unknown>, user: 'this process' | 'another program') {
  const error = await start.then(
    () => expect.unreachable(),
    (thrown: hearsay.ListenError) => thrown,
  );
  expect(error.code).toBe('ADDRESS_IN_USE');
  expect(error.message.match(/this process|another program/g)).toEqual([user]);
}

describe.for(system.hasProc ? [true, false] : [false])('with /proc: %s', (hasProc) => {
  const useSystem = () => {
    const original = { ...system };
    Object.assign(system, { hasProc });
    onTestFinished(() => void Object.assign(system, original));
  };

  test.for(['port', 'http', 'redis'])(
    'a `%s` that another copy of the library has is blamed on this process',
    async (name) => {
      useSystem();
      const options = { ...local, [name]: await freePort() };
      const former = await otherCopy.createPeer(options);
      onTestFinished(() => former.close());
      await expectUser(real.createPeer(options), 'this process');
      await former.close();
      await real.createPeer(options);
    },
  );

  test('the port of a seed is blamed on this process', async () => {
    useSystem();
    const seeds = [`127.0.0.1:${await freePort()}`];
    await real.createSeed({ seeds });
    await expectUser(real.createSeed({ seeds }), 'this process');
  });

  test('a datagram port is blamed on this process', async () => {
    useSystem();
    const port = await freePort();
    const socket = createSocket('udp4').bind(port, '127.0.0.1');
    onTestFinished(() => void socket.close());
    await once(socket, 'listening');
    await expectUser(real.createPeer({ ...local, port, transport: 'udp' }), 'this process');
  });

  test('a server in another thread is blamed on this process', async () => {
    useSystem();
    const port = await freePort();
    const worker = new Worker(listening(port, '127.0.0.1'), { eval: true, stdout: true });
    onTestFinished(async () => void (await worker.terminate()));
    await once(worker.stdout, 'data');
    await expectUser(real.createPeer({ ...local, port }), 'this process');
  });

  test('another program is blamed although this process has the same port at another IP', async () => {
    useSystem();
    const port = await freePort();
    await new Program([process.execPath, '-e', listening(port, '127.0.0.1')]).printed();
    const server = createServer().listen(port, '::1');
    onTestFinished(() => void server.close());
    // A machine without IPv6 tests only the first half.
    await once(server, 'listening').catch(() => {});
    await expectUser(real.createPeer({ ...local, port }), 'another program');
    await expectUser(real.createPeer({ ...local, http: port }), 'another program');
  });
});

test('a simulated port is blamed on this process', async () => {
  const network = createNetwork();
  onTestFinished(() => network.close());
  await network.createPeer({ ...local, port: 7000 });
  await expectUser(network.createPeer({ ...local, port: 7000 }), 'this process');
});

test.for(['knownPeers', 'dataDir'])(
  'the `%s` of another copy of the library is refused until its peer closes',
  async (name) => {
    const [port, path] = [await freePort(), join(scratchFolder(), 'data')];
    const options = { ...local, transport: 'tls', port, [name]: path } as const;
    const former = await otherCopy.createPeer(options);
    onTestFinished(() => former.close());
    await expect(real.createPeer(options)).rejects.toMatchObject({
      code: 'INVALID_FILE',
      message: expect.stringContaining('this process'),
    });
    await former.close();
    await real.createPeer(options);
  },
);
