/** The steps of a scenario, without a real network. */

import { assignmentTiming } from '@hearsay/grader/history/run-history';
import type { Outcome } from '@hearsay/grader/run/outcome';
import { expect, test } from 'vitest';
import { outcome } from '../../../grader/test/report/sample-reports.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { knownLogEvents } from '../../src/adapters/log-reader.js';
import { EventRecorder } from '../../src/run/event-recorder.js';
import { withoutBlame } from '../../src/run/run-scenario.js';
import { StepError, scenarioSchema } from '../../src/run/scenario/scenario.js';
import type { ScenarioNetwork } from '../../src/run/scenario-network.js';
import { StepRunner } from '../../src/run/step-runner.js';

const timing = assignmentTiming;

function recorderOfOnePeer(): EventRecorder {
  const logs = knownLogEvents(adapterSchema.parse({ name: 'A', peer: { run: 'p' }, dialect: {} }));
  const nodes = [{ name: 'peer 1', role: 'peer', isGuest: false }] as const;
  return new EventRecorder({
    nodes,
    timing,
    expectedTiming: timing,
    logs,
    mayPing: false,
    canRefuse: true,
  });
}

test('if the lab cannot ask the seeds for their lists, the other expectations are judged', async () => {
  const recorder = recorderOfOnePeer();
  const network = {
    wireComplete: true,
    start: async () => {
      recorder.add({ kind: 'started', node: 'peer 1' });
      recorder.add({ kind: 'listening', node: 'peer 1' });
    },
    askSeeds: () => Promise.reject(new StepError('lab', 'no request is known')),
  } as unknown as ScenarioNetwork;
  const scenario = scenarioSchema.parse({
    title: 'A peer runs',
    network: { seeds: 0, peers: 1 },
    steps: [
      { start: 'everything' },
      { expect: 'listed', within: '0s' },
      { expect: 'keeps-running', rule: 'A2' },
    ],
  });
  const counts = scenario.network;
  const { signal } = new AbortController();
  const results = await new StepRunner(scenario, timing, counts, recorder, network, signal).run();
  expect(results.outcomes.map(({ verdict }) => verdict)).toEqual(['unknown', 'pass']);
  expect(results.notes).toEqual(['no request is known']);
});

test('the lab reads the events of a long step while that step runs', async () => {
  const recorder = recorderOfOnePeer();
  const send = () =>
    new Promise((resolve) => {
      recorder.add({ kind: 'started', node: 'peer 1' });
      Object.defineProperty(recorder.events[0], 'node', {
        get() {
          resolve(true);
          return 'peer 1';
        },
      });
    });
  const network = { wireComplete: true, guests: { send } } as unknown as ScenarioNetwork;
  const scenario = scenarioSchema.parse({
    title: 'A step ends once its event has been read',
    network: { seeds: 0, peers: 1 },
    limit: '20s',
    steps: [{ send: 'flood' }, { expect: 'keeps-running', rule: 'A2' }],
  });
  const { signal } = new AbortController();
  const runner = new StepRunner(scenario, timing, scenario.network, recorder, network, signal);
  expect(await runner.run()).toMatchObject({ wasCutShort: false });
});

test('no failure and no silence counts after a guest could not answer, and a repetition would not help', () => {
  const quiet = outcome('living-stay-listed');
  const outcomes = [outcome('listed'), outcome('removed', { verdict: 'fail' }), quiet];
  const verdictsOf = (all: readonly Outcome[]) => all.map(({ verdict }) => verdict);
  const results = { outcomes, notes: [], wasCutShort: false };
  const judged = withoutBlame(results, undefined, 'it is mute');
  expect(verdictsOf(judged.outcomes)).toEqual(['pass', 'unknown', 'unknown']);
  expect(judged).toMatchObject({ notes: ['no failure counts: it is mute'], wasCutShort: false });
  const lacking = withoutBlame(results, 'no memory', undefined);
  expect(lacking.wasCutShort).toBe(true);
  expect(withoutBlame(results, undefined, undefined)).toBe(results);
});
