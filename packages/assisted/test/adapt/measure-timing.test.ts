/** The intervals and the number of messages that a draft states. */
import { expect, test } from 'vitest';
import { learnMessages } from '../../src/adapt/learn-messages.js';
import { measureReadiness, measureTiming } from '../../src/adapt/measure-timing.js';
import { type Notation, notations, type Talk, talkIn } from './notations.js';

const plain = notations['lines with fractions of seconds'] as Notation;
const timingOf = (talk: Talk) => measureTiming(learnMessages(talk), talk);

function withoutRounds(talk: Talk, isLeftOut: (round: number) => boolean): Talk {
  const pieces = talk.pieces.filter(
    ({ text }, index) => talk.kinds[index] !== 'gossip' || !isLeftOut(Number(/\d+$/m.exec(text))),
  );
  return { ...talk, pieces };
}

test("delays on the way do not count if the messages have their senders' times", () => {
  const talk = talkIn(plain);
  const pieces = talk.pieces.map((piece) => ({ ...piece, atMs: 1.4 * piece.atMs }));
  expect(timingOf({ ...talk, pieces, killedAtMs: 1.4 * talk.killedAtMs })).toEqual({
    gossip: '4s',
  });
});

test('the shorter pauses count if the machine was busy for a part of the run', () => {
  const talk = talkIn({ ...plain, ask: () => 'PING', answer: () => 'PONG' });
  const pieces = talk.pieces.map((piece) => ({
    ...piece,
    atMs: piece.atMs + (piece.atMs > 38_000 ? 5_000 : 0),
  }));
  expect(timingOf({ ...talk, pieces }).liveness).toBeUndefined();
});

test('peers that stop early have a count of their own', () => {
  expect(timingOf(withoutRounds(talkIn(plain), (round) => round > 5))['gossip-count']).toBe(5);
});

test('no count is stated while the peers may make more messages', () => {
  const talk = withoutRounds(talkIn(plain), (round) => round > 8);
  expect(timingOf(talk)['gossip-count']).toBeUndefined();
});

test('a wait before peers talk to each other is measured, and a prompt start needs no key', () => {
  const talk = talkIn(plain);
  const readinessAfter = (waitMs: number) => {
    const pieces = talk.pieces
      .map((one) =>
        `${one.from}${one.to}`.includes('seed') ? one : { ...one, atMs: one.atMs + waitMs },
      )
      .sort((a, b) => a.atMs - b.atMs);
    return measureReadiness(learnMessages(talk), { ...talk, pieces });
  };
  expect(readinessAfter(0)).toEqual({});
  expect(readinessAfter(20_000)).toEqual({ 'ready-after': '20s' });
});
