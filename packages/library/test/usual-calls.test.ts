/**
 * The call without further options is the right one for a service.
 *
 * @module-tag core
 */
import { expect, test } from 'vitest';
import type { LogDetails, OwnerOptions, PeerOptions } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { textsOf } from './nodes.js';

test.each<[PeerOptions, boolean, string]>([
  [{}, false, 'lan'],
  [{ seeds: [] }, false, 'lan'],
  [{ connect: [7000] }, true, 'lan'],
  [{ overlay: 'mesh' }, true, 'lan'],
  [{ seeds: ['127.0.0.1:5001'] }, true, 'course'],
  [{ config: 'config.txt' }, true, 'course'],
  [{}, true, 'course'],
  [{ profile: 'course', noSeeds: true }, false, 'course'],
])('a peer with %j (beside a seed: %s) has the profile %s', async (options, hasSeed, profile) => {
  await using network = createNetwork();
  if (hasSeed) await network.createSeed();
  const records: LogDetails['record'][] = [];
  const log = (_: string, { record }: LogDetails) => records.push(record);
  await network.createPeer({ ...options, logger: { info: log, warn: log } });
  const started = records.find((one) => one?.event === 'peer-started');
  expect(started && (started.profile ?? 'course')).toBe(profile);
});

test.each<[PeerOptions, string[]]>([
  [{}, ['typed']],
  [{ profile: 'course', overlay: 'mesh', topics: ['orders'] }, ['typed']],
  [{ profile: 'course', overlay: 'mesh' }, ['', '', 'typed']],
])('a program with %j gets these texts of a peer that gossips: %j', async (options, expected) => {
  await using network = createNetwork();
  const reader = await network.createPeer(options);
  const texts = textsOf(reader);
  const gossiper = { profile: 'course', gossipInterval: '1s', gossipCount: 2 } as const;
  const visitor = await network.createPeer({ ...gossiper, connect: [reader.address] });
  await network.run('5s');
  await visitor.publish('typed');
  await network.run('1s');
  expect(texts).toEqual(expected);
});

test('an owner needs tags, of which none means all members', async () => {
  await using network = createNetwork();
  const peer = await network.createPeer();
  await peer.ready();
  for (const options of [undefined, {}, { quorum: 1 }] as OwnerOptions[]) {
    expect(() => peer.owner('job', options)).toThrow(/^tags: .* With \{ tags: \{\} \}, any member/);
    expect(() => peer.watchOwner('job', () => {}, options)).toThrow(/^tags: /);
  }
  expect(peer.owner('job', { tags: {} })?.address).toBe(peer.address);
});
