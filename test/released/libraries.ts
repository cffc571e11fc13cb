/** Gives a test the library of a release, so that its peers can join today's. */
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect } from 'vitest';
import { buildModule, isInHistory } from './git-history.js';
import { root } from './harness.js';

export interface Message {
  readonly text: string;
  readonly author: string;
  readonly topic?: string;
}

interface SharedMap extends Iterable<[string, unknown]> {
  get(key: string): unknown;
  set(key: string, value: unknown, options?: object): Promise<void>;
  delete(key: string): Promise<void>;
}

/** The part of a peer that these tests use. */
export interface Peer {
  readonly address: string;
  on(event: 'message', listener: (message: Message) => void): void;
  on(event: 'gap', listener: (gap: object) => void): void;
  on(event: 'warning', listener: (warning: string) => void): void;
  publish(content: string | Uint8Array, options: object): Promise<object>;
  neighbors(): unknown[];
  fetchMembers(): Promise<unknown[]>;
  setTags(tags: object): Promise<object>;
  respond(responder: (query: Message) => string): void;
  ask(text: string, options: object): Promise<{ answers: { text: string }[] }>;
  close(): Promise<void>;

  // e2d085bd lacks these methods.
  request(member: string, text: string, options: object): Promise<{ text: string }>;
  map(name: string): SharedMap;
  owner(key: string): { name: string } | undefined;

  // These came with fcae024f.
  readonly redisUrl: string;
  flush(options: object): Promise<void>;
}

export interface Library {
  createPeer(options: object): Promise<Peer>;
  createSeed(options: object): Promise<Pick<Peer, 'address' | 'close'>>;
}

const require = createRequire(import.meta.url);

export const todaysLibrary: Library = require('hearsay');

/** A node logs these events for what it cannot understand or accept, and for a ban. */
const complaints = ['dropped', 'dropped-more', 'gossip-refused', 'message-refused', 'shut-out'];

/** Give `logger` to a node, and call `expectNoComplaint` when the node has closed. */
export function watchedLog() {
  const records: { event: string }[] = [];
  const log = (_: string, { record }: { record?: { event: string } }) =>
    record && records.push(record);
  const expectNoComplaint = () => {
    expect(records.map(({ event }) => event)).toContain('stopped');
    expect(records.filter(({ event }) => complaints.includes(event))).toEqual([]);
  };
  return { logger: { info: log, warn: log, debug: log }, expectNoComplaint };
}

/** Builds a release before the tests of a file. Only a missing commit lets them be skipped. */
export function releasedLibrary(release: string): Library {
  const folder = mkdtempSync(join(tmpdir(), 'released-'));
  let library: Library;
  beforeAll(async () => {
    if (!isInHistory(root, release)) return;
    library = require(await buildModule(root, release, 'library/index', folder));
  });
  beforeEach(({ skip }) => skip(!library, `Git's history lacks the commit ${release}`));
  afterAll(() => rmSync(folder, { recursive: true }));
  return {
    createPeer: (options) => library.createPeer(options),
    createSeed: (options) => library.createSeed(options),
  };
}
