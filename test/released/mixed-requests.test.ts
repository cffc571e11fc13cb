/** Beside a release, today's longer requests and answers give a clear error, or the old result. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { patiently } from './harness.js';
import {
  type Library,
  type Peer,
  releasedLibrary,
  todaysLibrary,
  watchedLog,
} from './libraries.js';

interface Member extends Omit<Peer, 'request' | 'respond'> {
  request(
    to: unknown,
    content: unknown,
    options: object,
  ): Promise<{ text: string; error?: string }>;
  respond(responder: (query: { text: string }) => unknown): void;
}

const role = { tags: { role: 'worker' } };
const slowly = { timeout: '30s' };

async function start(library: Library, options: object): Promise<Member> {
  const { logger, expectNoComplaint } = watchedLog();
  onTestFinished(expectNoComplaint);
  const lan = { profile: 'lan', host: '127.0.0.1', logEvents: 'all', logger };
  const peer = await library.createPeer({ ...lan, ...options });
  onTestFinished(() => peer.close());
  return peer as Member;
}

describe.each([
  ['0.1.2', releasedLibrary('29134f90')],
  ['0.3.0', releasedLibrary('edbd10c8')],
])('a peer of %s', (_, library) => {
  async function pair() {
    const old = await start(library, { name: 'old', ...role });
    const today = await start(todaysLibrary, { name: 'today', connect: [old.address] });
    for (const peer of [old, today])
      await expect
        .poll(() => peer.fetchMembers(), patiently)
        .toMatchObject(Array(2).fill({ version: expect.any(String) }));
    return { old, today };
  }

  test('answers for its role, and is sent no request that is too long for it', async () => {
    const { old, today } = await pair();
    old.respond(({ text }) => `${text.length}`);
    expect(await today.request(role, 'x'.repeat(16_384), slowly)).toMatchObject({ text: '16384' });
    const refused = { code: 'TEXT_TOO_LONG', unconfirmed: false };
    for (const target of [role, 'old'])
      await expect(today.request(target, 'x'.repeat(16_385), slowly)).rejects.toMatchObject(
        refused,
      );
  });

  test('gets the beginning of a long answer, and an error for bytes', async () => {
    const { old, today } = await pair();
    today.respond(({ text }) => (text === 'bytes' ? Uint8Array.of(1) : 'x'.repeat(100_000)));
    const error = expect.any(String);
    expect(await old.request('today', 'long', slowly)).toMatchObject({
      text: 'x'.repeat(16_384),
      error,
    });
    expect(await old.request('today', 'bytes', slowly)).toMatchObject({ text: '', error });
  });

  test('gets its answer from a closing peer, and the former error for a later request', async () => {
    const { old, today } = await pair();
    const [started, finished] = [Promise.withResolvers<void>(), Promise.withResolvers<string>()];
    today.respond(() => {
      started.resolve();
      return finished.promise;
    });
    const first = old.request('today', 'first', slowly);
    await started.promise;
    const closed = today.close();
    const late = old.request('today', 'late', slowly).catch(({ code }) => code);
    // This round trip follows the late request on its connection.
    old.respond(() => 'here');
    await today.request('old', 'ping', slowly);
    finished.resolve('saved');
    expect([(await first).text, await late]).toEqual(['saved', 'MEMBER_UNAVAILABLE']);
    await closed;
  });
});
