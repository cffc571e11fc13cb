/** What a service hears from its peer: the operator's log, and warnings with the true cause. */
import { randomBytes } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LogRecord } from '@hearsay/common/log/records';
import { expect, onTestFinished, test, vi } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { connectPeer, type LogDetails } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { warningOf } from '../src/warnings.js';
import { portOf, real, warningsOf } from './nodes.js';

/** Without a host, the first peer of a closed network listens on the machine's network. */
const local = { profile: 'lan', host: '127.0.0.1' } as const;
const newSecret = () => randomBytes(32).toString('hex');

test('with the profile lan, the logger and the file get member changes, and nothing while idle', async () => {
  const [network, logDir] = [createNetwork(), scratchFolder()];
  const events: string[] = [];
  const note = (_: string, { record }: LogDetails) =>
    events.push(`${record?.change ?? record?.event}`);
  const logger = { info: note, warn: note, debug: () => events.push('debug') };
  const first = await network.createPeer({ profile: 'lan', logger, logDir });
  const options = { profile: 'lan', connect: [first.address] } as const;
  const [second, third] = [await network.createPeer(options), await network.createPeer(options)];
  await second.publish('private');
  await network.run('5m');
  expect(events).toEqual(['peer-started', 'join', 'join']);
  await second.close();
  network.crash(third);
  await network.run('5m');
  await first.close();
  expect(events.slice(3)).toEqual(['left', 'suspect', 'dead', 'stopped']);
  const file = readFileSync(join(logDir, readdirSync(logDir)[0] as string), 'utf8');
  expect(file.trim().split('\n')).toHaveLength(events.length);
});

test('a peer with another secret is told so, is not ready, and is counted by the other side', async () => {
  const member = await real.createPeer({ ...local, secret: [newSecret(), newSecret()] });
  const ofMember = warningsOf(member);
  const options = { profile: 'lan', secret: newSecret(), connect: [member.address] } as const;
  const stranger = await real.createPeer(options);
  const warnings = warningsOf(stranger);
  await real.runUntil(() => warnings.length === 2 && ofMember.length > 0);
  for (const text of [...warnings, ...ofMember]) expect(text).toContain('has another secret');
  expect(ofMember).toHaveLength(1);
  expect(member.stats().connectionsRefused).toBeGreaterThan(0);
  await expect(stranger.ready({ timeout: 1 })).rejects.toThrow('(other-secret)');
});

test('every refused connection is counted, although only one a minute is logged', async () => {
  const network = createNetwork();
  const member = await network.createPeer({ profile: 'lan', network: 'shop' });
  const warnings = warningsOf(member);
  await network.createPeer({ profile: 'lan', network: 'blog', connect: [member.address] });
  await network.run('50s');
  expect(warnings).toEqual([expect.stringContaining('another `network`')]);
  expect(member.stats().connectionsRefused).toBeGreaterThan(2);
});

test('a peer that returns with a new key is told so, and joins after forget', async () => {
  const network = createNetwork();
  const options = { profile: 'lan', transport: 'tls' } as const;
  const first = await network.createPeer(options);
  const ofFirst = warningsOf(first);
  const restart = () => network.createPeer({ ...options, port: 7000, connect: [first.address] });
  const before = await restart();
  await network.run('2s');
  await before.close();
  const after = await restart();
  const warnings = warningsOf(after);
  await network.run('2s');
  expect(ofFirst).toEqual([expect.stringContaining("call forget('127.0.0.1:7000')")]);
  expect(warnings).toHaveLength(2);
  for (const text of warnings) expect(text).toContain("knows another key at this peer's address");
  expect(await first.forget(after.address)).toEqual({ address: after.address, wasKnown: true });
  await after.ready({ members: 2, timeout: '10s' });
  await expect(first.forget('web')).rejects.toMatchObject({ code: 'INVALID_OPTION' });
});

test('forget also works through the control socket', async () => {
  vi.stubEnv('HEARSAY_CONTROL_DIR', scratchFolder());
  onTestFinished(() => void vi.unstubAllEnvs());
  const peer = await real.createPeer({ ...local, transport: 'tls', control: 'on' });
  await using client = await connectPeer({ peer: portOf(peer) });
  expect(await client.forget('127.0.0.1:9')).toEqual({ address: '127.0.0.1:9', wasKnown: false });
});

test.each<[LogRecord, string]>([
  [
    { event: 'name-unresolved', name: 'web', reason: 'ENOTFOUND', remedy: 'check the name' },
    'web does not resolve (ENOTFOUND): check the name',
  ],
  [
    { event: 'address-lost', ip: '10.0.0.5', remedy: 'restart' },
    'this machine no longer has the IP 10.0.0.5: restart',
  ],
  [{ event: 'trust-ended', connections: 2 }, 'this node has closed 2 connections'],
  [
    { event: 'unreachable', advertised: '10.0.0.5:7000', seeds: [], remedy: 'open the port' },
    'other members cannot reach 10.0.0.5:7000: open the port',
  ],
])('a program is warned of %o', (record, text) => {
  expect(warningOf(record, () => '')?.text).toContain(text);
});
