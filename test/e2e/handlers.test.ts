/** The handlers of a `peer` process, with a peer of the library as the other side. */
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { real } from '../../packages/library/test/nodes.js';
import { cleanUpLater } from '../kit/clean-up.js';
import { scratchFolder } from '../kit/folders.js';
import { commands, Program } from '../kit/programs.js';

async function peerWith(...flags: string[]) {
  const folder = scratchFolder();
  const temporary = join(folder, 'temporary');
  mkdirSync(temporary);
  const other = await real.createPeer({ overlay: 'mesh', name: 'other' });
  const joined = once(other, 'member-join');
  const words = ['--overlay', 'mesh', '--connect', other.address, '--control', 'off', ...flags];
  const variables = { TMPDIR: temporary, HEARSAY_TAG: 'role=web' };
  const peer = new Program([...commands.peer, ...words], { cwd: folder, variables });
  // Unlike SIGKILL, this also ends the handlers.
  cleanUpLater(async () => void (await peer.end()));
  await joined;
  const logged = (pattern: RegExp) => peer.printed(pattern);
  const ask = async (text: string) =>
    (await other.ask(text, { tags: { role: 'web' }, timeout: '30s' })).answers[0];
  return { folder, temporary, other, peer, logged, ask };
}

test('a script gets the bytes of a message, and a query stays text', async () => {
  const { folder, other, logged, ask } = await peerWith(
    ...['--on', 'message:config=cp "$HEARSAY_MESSAGE_FILE" copy'],
    ...['--on', 'query=echo "$HEARSAY_QUERY_TEXT"$HEARSAY_TAG'],
  );
  const bytes = Buffer.alloc(2 ** 20, Buffer.from([0, 255, 10]));
  const result = await other.publish(bytes, { topic: 'config', receipts: true });
  expect(result).toMatchObject({ deliveredTo: 1 });
  await logged(/handler-ended on=message:config /);
  expect(readFileSync(join(folder, 'copy')).equals(bytes)).toBe(true);
  const text = '$(echo no); `echo no`"';
  expect(await ask(text)).toEqual(expect.objectContaining({ text }));
});

test('a handler that hangs or floods is ended, and the asking peer is told why', async () => {
  const hanging = await peerWith('--on', 'query=sleep 600', '--handler-timeout', '100ms');
  expect((await hanging.ask('x'))?.error).toBe('timed out after 0.1 s (--handler-timeout)');
  await hanging.logged(/handler-failed on=query /);
  const flooding = await peerWith('--on', 'query=yes');
  expect((await flooding.ask('x'))?.error).toContain('more than 16384 bytes');
  await flooding.logged(/handler-failed on=query /);
});

test('Ctrl-C ends a running handler and removes its files, but an earlier daemon lives on', async () => {
  const daemon = 'while [ -d temporary ] && [ ! -e go ]; do sleep 0.02; done; echo up && >alive';
  const { folder, temporary, other, peer, logged } = await peerWith(
    ...['--on', `join=(${daemon}) &`],
    ...['--on', 'message=trap ">ended" TERM; sleep 600 & echo running; wait'],
  );
  await logged(/handler-ended on=join /);
  await other.publish('go');
  await logged(/text=running/);
  expect(await peer.end('SIGINT')).toBe(0);
  await logged(/reason="ended with the peer"\n.* stopped reason=SIGINT\n$/s);
  expect(readdirSync(temporary).filter((name) => name.startsWith('hearsay'))).toEqual([]);
  writeFileSync(join(folder, 'go'), '');
  const exist = () => ['ended', 'alive'].map((name) => existsSync(join(folder, name)));
  await expect.poll(exist).toEqual([true, true]);
});

test('a handler can make its own peer leave, and the queued runs still happen', async () => {
  const other = await real.createPeer({ overlay: 'mesh' });
  const joined = once(other, 'member-join');
  const leave = `${commands.hearsay.map((word) => `'${word}'`).join(' ')} leave`;
  const handler = `message=if [ "$HEARSAY_MESSAGE_TEXT" = leave ]; then ${leave}; fi; echo done`;
  const words = ['--overlay', 'mesh', '--connect', other.address, '--on', handler];
  const peer = new Program([...commands.peer, ...words], { cwd: scratchFolder() });
  await joined;
  await Promise.all(['leave', 'later'].map((text) => other.publish(text)));
  expect(await peer.untilExit()).toBe(0);
  expect(peer.stdout.match(/text=done/g)).toHaveLength(2);
  expect(peer.stdout).not.toMatch(/handlers-behind|handler-failed/);
});

test('kill -9 leaves no file of a running handler behind', async () => {
  const handler = 'echo running; while [ -e "$HEARSAY_MESSAGE_FILE" ]; do sleep 0.1; done';
  const { temporary, other, peer, logged } = await peerWith('--on', `message=${handler}`);
  const folders = () => readdirSync(temporary).filter((name) => name.startsWith('hearsay'));
  await other.publish('secret');
  await logged(/text=running/);
  expect(folders()).toHaveLength(1);
  peer.child.kill('SIGKILL');
  await expect.poll(folders).toEqual([]);
});

test('a closing peer lets its script finish a long answer to a request', async () => {
  const script = 'echo running >&2; while [ ! -e go ]; do sleep 0.02; done; cat';
  const { folder, other, peer, logged } = await peerWith('--on', `query=${script}`);
  const text = 'x'.repeat(1_100_000);
  const role = { tags: { role: 'web' } };
  const answer = other.request(role, text, { timeout: '30s' });
  await logged(/text=running/);
  const ended = peer.end('SIGTERM');
  const probe = () => other.request(role, 'q', { timeout: 50 }).catch(({ code }) => code);
  await expect.poll(probe).toBe('MEMBER_UNAVAILABLE');
  writeFileSync(join(folder, 'go'), '');
  expect(JSON.parse((await answer).text).query.text === text).toBe(true);
  expect(await ended).toBe(0);
});
