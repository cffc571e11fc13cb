/** The `peer` command as a service runs it, with a peer of the library as the other side. */
import { once } from 'node:events';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { newSecret } from '../../packages/runtime/src/keys/secrets.js';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program, runToEnd } from '../kit/programs.js';

function startPeer(words: readonly string[], variables: Record<string, string> = {}) {
  const folder = scratchFolder();
  const env = { ...process.env, HEARSAY_CONTROL_DIR: join(scratchFolder(), 'c'), ...variables };
  const peer = new Program([...commands.hearsay, 'peer', ...words], { cwd: folder, env });
  return Object.assign(peer, { folder, env });
}

test('a member takes its secret from the environment, hides it, and leaves on SIGTERM', async () => {
  const secret = newSecret();
  const other = await real.createPeer({ profile: 'lan', secret, host: '127.0.0.1' });
  const peer = startPeer(['--connect', other.address, '--name', 'web', '--on', 'query=env'], {
    HEARSAY_PROFILE: 'lan',
    HEARSAY_SECRET: secret,
  });
  await other.ready({ members: 2 });
  const { answers } = await other.ask('variables', { timeout: '30s' });
  const variables = answers.find(({ name }) => name === 'web')?.text;
  expect(variables).toContain(`HEARSAY_QUERY_SIGNER=${other.fingerprint}`);
  const left = once(other, 'member-left');
  peer.child.kill('SIGTERM');
  expect(await left).toMatchObject([{ name: 'web' }]);
  expect(await peer.ended).toBe(0);
  expect(peer.output).toMatch(/peer-started .*closedBy=secret .*profile=lan .*strikesMax=6 /);
  expect(`${variables}${peer.output}`).not.toContain(secret);
  expect(readdirSync(peer.folder)).toEqual([]);
});

test('a secret that a script has failed to fill in does not open the network', async () => {
  const peer = startPeer(['--profile', 'lan'], { HEARSAY_SECRET: '' });
  expect(await peer.ended).toBe(2);
  expect(peer.output).toContain('it holds no secret');
  await expect(real.createPeer({ profile: 'lan', secret: undefined })).rejects.toMatchObject({
    code: 'INVALID_OPTION',
  });
});

test('hearsay forget lets a member of an open TLS network return with a new key', async () => {
  const [port, ownPort] = [await freePort(), await freePort()];
  const peer = startPeer(['--overlay', 'mesh', '--transport', 'tls', '--port', `${port}`]);
  await expect.poll(() => peer.output).toContain('peer-started');
  const options = { overlay: 'mesh', transport: 'tls', connect: [port], port: ownPort } as const;
  const first = await real.createPeer(options);
  // The command's peer learns the key when it connects to the address itself.
  await expect.poll(() => first.stats().neighbors).toBe(1);
  const run = (...words: string[]) => runToEnd([...commands.hearsay, ...words], { env: peer.env });
  await run('members');
  await first.close();
  const second = await real.createPeer(options);
  await expect.poll(() => peer.output).toContain(`hearsay forget ${second.address}`);
  expect(await run('forget', second.address)).toMatchObject({
    exit: 0,
    stdout: `the key at ${second.address} is forgotten\n`,
  });
  await second.ready({ members: 2 });
  expect(await run('forget', '127.0.0.1:9')).toMatchObject({ exit: 1, stdout: '' });
  expect((await run('forget', 'web')).exit).toBe(2);
});
