/** How long grading takes, with and without confirming failures. */

import { durationText } from '@hearsay/grader/class/duration-estimator';
import { expect, test } from 'vitest';
import { adapterSchema } from '../../src/adapters/adapter.js';
import {
  estimateConfirmationMs,
  estimateDurationMs,
} from '../../src/grading/duration-estimates.js';
import { startIntervalMs } from '../../src/run/capacity-limiter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';

const run = 'p {gossip-seconds} {gossip-count} {liveness-seconds}';
const adapter = adapterSchema.parse({
  name: 'A',
  peer: { run },
  'starts-apart': '0s',
  dialect: {},
});

function scenarioWith(id: string) {
  const steps = [
    { start: 'everything' },
    { wait: '2 liveness' },
    { expect: 'has-neighbors', rule: 'A5', within: '1 liveness' },
    { expect: 'keeps-running', rule: 'A5' },
  ];
  return { id, scenario: scenarioSchema.parse({ title: 'T', network: { peers: 1 }, steps }) };
}

const rubric = {
  title: 'T',
  scenarios: [scenarioWith('one'), scenarioWith('two')],
  items: [
    { item: 'x', points: 1, shownBy: ['one/has-neighbors'] },
    { item: 'advice', points: 0, shownBy: ['two/has-neighbors'] },
  ],
};

test('confirming takes the intervals of the program, without advice', () => {
  const startsMs = 4 * 250;
  expect(estimateDurationMs(adapter, rubric.scenarios, 100)).toBe(startsMs + 3.25 * 800);
  expect(estimateConfirmationMs(adapter, rubric)).toBe(startIntervalMs + startsMs + 3.5 * 13_000);
});

test('a duration is a range', () => {
  expect(durationText(20_000, 600_000)).toBe(
    'takes about 20 s, and up to 11 min if failures in every scenario have to be confirmed',
  );
});
