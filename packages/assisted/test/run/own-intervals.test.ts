/** The lab shortens an interval only if all that belongs to it shrinks too. */
import { expect, test } from 'vitest';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { atOwnIntervals } from '../../src/run/own-intervals.js';
import { timingOf } from '../../src/run/run-scenario.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';

const scenario = scenarioSchema.parse({ title: 'T', steps: [{ start: 'everything' }] });

function intervalsOf(run: string, replaced: string, timing: object) {
  const replace = replaced === '' ? [] : [{ in: 'a.py', find: '13', with: replaced }];
  const adapter = adapterSchema.parse({ name: 'A', peer: { run }, replace, timing, dialect: {} });
  const { gossipMs, livenessMs } = timingOf(adapter, scenario).timing;
  return [gossipMs, livenessMs];
}

const [gossip, liveness] = ['{gossip-seconds}', '{liveness-seconds}'];

test.each([
  ['all are options', `p ${gossip} {gossip-count} ${liveness}`, '', {}, [400, 800]],
  ['the number of messages stays', `p ${gossip} ${liveness}`, '', {}, [5_000, 800]],
  ['messages have no limit', `p ${gossip}`, '', { 'gossip-count': 0 }, [400, 13_000]],
  [
    'an option has a fixed time-out',
    `p ${liveness}`,
    '',
    { 'reply-timeout': '5s' },
    [5_000, 13_000],
  ],
  ['the source has an unknown time-out', 'p', liveness, {}, [5_000, 13_000]],
  ['the source has a short time-out', 'p', liveness, { 'reply-timeout': '500ms' }, [5_000, 800]],
  ['the source has a long time-out', 'p', liveness, { 'reply-timeout': '5s' }, [5_000, 13_000]],
  ['the program is told its own', `p ${gossip}`, '', { gossip: '3s' }, [3_000, 13_000]],
])('the intervals if %s', (_, run, replaced, timing, intervals) => {
  expect(intervalsOf(run, replaced, timing)).toEqual(intervals);
});

test.each([
  [10, 800],
  [11, 1_600],
  [40, 3_200],
])('%d peers probe every %d ms, so that they do not overload the machine', (peers, ms) => {
  const adapter = adapterSchema.parse({ name: 'A', peer: { run: `p ${liveness}` }, dialect: {} });
  const large = { ...scenario, network: { ...scenario.network, peers } };
  expect(timingOf(adapter, large).timing.livenessMs).toBe(ms);
});

test('with its own intervals, a program still gets the addresses that it needs', () => {
  const texts = ['{port}', '{gossip-seconds}', '{port}, {gossip-seconds}', 'True'];
  const replace = texts.map((text) => ({ in: 'a.py', find: 'x', with: text }));
  const adapter = adapterSchema.parse({ name: 'A', peer: { run: 'p' }, replace, dialect: {} });
  const scenario = scenarioSchema.parse({ title: 'A', steps: [{ start: 'everything' }] });
  const own = atOwnIntervals(adapter, scenario);
  expect(own.scenario.timing).toBe('assignment');
  expect(own.adapter.replace.map((one) => one.with)).toEqual([
    '{port}',
    '{port}, {gossip-seconds}',
    'True',
  ]);
});
