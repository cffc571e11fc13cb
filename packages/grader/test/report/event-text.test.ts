/** Events as lines of text. */
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { RunEvent } from '../../src/history/run-event.js';
import { selectEvents } from '../../src/report/event-selection.js';
import { formatEvent } from '../../src/report/event-text.js';
import { eventsOfRun, hostileTexts, outcome, report } from './sample-reports.js';

const deadNodeReport: RunEvent = {
  atMs: 12_340,
  kind: 'said',
  connection: 17,
  from: 'peer 2',
  to: 'seed 1',
  message: { kind: 'dead-node', dead: 'peer 3', by: 'peer 1', lacks: undefined },
  text: 'Dead Node:127.0.0.1:9003:17.5:…',
};

const receipt: RunEvent = {
  ...{ atMs: 900, kind: 'logged', node: 'peer 2', event: 'received', from: 'peer 4' },
  ...{ file: 'peer-2/peerlog.txt', line: 41, text: 'Received x' },
};

test.each<[string, RunEvent]>([
  [
    '12.3 s  peer 2 → seed 1 (connection 17): Dead Node:127.0.0.1:9003:17.5:… (peer 3)',
    deadNodeReport,
  ],
  ['peer-2/peerlog.txt:41: Received x (from peer 4)', receipt],
  [
    'peer-2/peerlog.txt:41: x (from 127.0.0.1)',
    { ...receipt, from: '127.0.0.1)', text: 'x (from 127.0.0.1)' },
  ],
  [
    '5.0 s  the grader killed peer 3',
    { atMs: 5_000, kind: 'ended', node: 'peer 3', asked: true, how: 'SIGKILL' },
  ],
  [
    '5.0 s  peer 3 ended by itself (exit code 1)',
    { atMs: 5_000, kind: 'ended', node: 'peer 3', asked: false, how: 'exit code 1' },
  ],
])('an event reads: %s', (line, event) => {
  expect(formatEvent(event)).toBe(line);
});

test('an event is one line without hidden characters, whatever a program sends', async () => {
  await fc.assert(
    fc.property(hostileTexts, (text) => {
      const line = formatEvent({ ...deadNodeReport, text });
      expect(line).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u202a-\u202e\u2066-\u2069]/u);
      expect(escapeControlCharacters(line)).toBe(line);
    }),
  );
});

test('of very many events an even sample is shown, and all that verdicts rest on', {
  tags: 'slow',
}, () => {
  const events = eventsOfRun({ killed: 'peer 2', gossipMs: 5 });
  const evidence = events.filter(({ kind }) => kind === 'said').slice(20_000, 20_005);
  const flooded = report('flood', { events, outcomes: [outcome('stays-calm', { evidence })] });
  const selection = selectEvents(flooded, 500);
  expect(selection.events).toHaveLength(505);
  const played = events.filter(({ atMs }) => atMs <= flooded.tookMs);
  expect(selection.leftOut).toBe(played.length - 505);
  expect(selection.events).toEqual(expect.arrayContaining(evidence));
  const times = selection.events.map(({ atMs }) => atMs);
  expect(times).toEqual([...times].sort((a, b) => a - b));
  expect(times.at(-1)).toBeGreaterThan(14_000);
});

test('processes that end after a scenario are not part of it', () => {
  const over: RunEvent = {
    atMs: 14_300,
    kind: 'ended',
    node: 'seed 1',
    asked: true,
    how: 'SIGTERM',
  };
  const events = [...eventsOfRun({}), over];
  expect(selectEvents(report('gossip', { events }), 1_000_000).events).not.toContain(over);
});
