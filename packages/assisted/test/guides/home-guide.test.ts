/** What a report says about the steps of a scenario, and how to repeat them at home. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import type { RunEvent } from '@hearsay/grader/history/run-event';
import type { Outcome, ScenarioReport } from '@hearsay/grader/run/outcome';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { shellWord } from '@hearsay/runtime/system/command-line';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { eventsOfRun, outcome, report } from '../../../grader/test/report/sample-reports.js';
import type { Adapter } from '../../src/adapters/adapter.js';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { homeGuideFor } from '../../src/guides/home-guide.js';
import { describeSteps, playedStepsFor } from '../../src/guides/played-steps.js';
import { timingOf } from '../../src/run/run-scenario.js';
import { loadScenario } from '../../src/run/scenario/load-scenarios.js';
import { type Scenario, scenarioSchema } from '../../src/run/scenario/scenario.js';

function scenarioNamed(id: string): Scenario {
  const loaded = loadScenario(join(projectFolder, `scenarios/${id}.yaml`));
  if (!loaded.ok) throw new Error(id);
  return loaded.value.scenario;
}

function scenarioOf(network: unknown, ...steps: unknown[]): Scenario {
  return scenarioSchema.parse({ title: 'A test', network, steps });
}

function adapterAt(path: string, more: Partial<Adapter> = {}): Adapter {
  const loaded = loadAdapter(join(projectFolder, path));
  if (!loaded.ok) throw new Error(path);
  return { ...loaded.value, ...more };
}

const reference = adapterAt('packages/lab/reference/adapter.yaml');
const killed = report('killed-peer', { events: eventsOfRun({ killed: 'peer 1' }) });

function stepsTextOf(one: Outcome, scenario: Scenario, played: ScenarioReport): string {
  const { timing } = timingOf(reference, scenario);
  return describeSteps(playedStepsFor([one], scenario, played), scenario, timing);
}

/** The lines of each terminal: `peer 2: python3 …`. */
function linesOf(
  scenario: Scenario,
  adapter: Adapter,
  played: ScenarioReport = report('one', { events: [] }),
): string[] {
  const steps = playedStepsFor([outcome('keeps-running')], scenario, played);
  const guide = homeGuideFor(steps, scenario, adapter, timingOf(adapter, scenario).timing);
  if (!guide.ok) return [guide.error];
  return guide.value.steps.flatMap(({ where, lines, answers = [] }) => [
    ...lines.map((line) => `${where}: ${line}`),
    ...answers.map(({ after, type }) => `${after} → ${type}`),
  ]);
}

test('the steps before a verdict are said in plain words, with the times of the log', () => {
  const scenario = scenarioNamed('killed-peer');
  expect(stepsTextOf(outcome('removed'), scenario, killed)).toBe(
    '3 seeds and 5 peers were started; peer 1 was killed after 5.0 s',
  );
});

test('steps after an expectation was judged are left out, unless it must hold until the end', () => {
  const scenario = scenarioNamed('peer-returns');
  const again: RunEvent = { atMs: 9_000, kind: 'started', node: 'peer 1' };
  const returned = report('peer-returns', { events: [...killed.events, again] });
  const last = outcome('gossip-reaches-everyone');
  expect(stepsTextOf(last, scenario, returned)).toBe(
    '3 seeds and 5 peers were started; peer 1 was killed after 5.0 s; ' +
      'peer 1 was started again after 9.0 s',
  );
  const early = scenarioOf(
    {},
    { start: 'everything' },
    { expect: 'listed' },
    { kill: 'peer 1' },
    { expect: 'removed' },
  );
  expect(stepsTextOf(outcome('listed'), early, killed)).toBe('3 seeds and 5 peers were started');
  expect(stepsTextOf(outcome('not-reported'), early, killed)).toContain('peer 1 was killed');
});

test('steps that a scenario never reached are left out', () => {
  const outcomes = [outcome('removed', { verdict: 'fail', isUnseen: true })];
  const events: RunEvent[] = [{ atMs: 10, kind: 'started', node: 'seed 1' }];
  const ended = report('killed-peer', { events, outcomes });
  const scenario = scenarioNamed('killed-peer');
  expect(stepsTextOf(outcomes[0] as Outcome, scenario, ended)).toBe(
    '3 seeds and 5 peers were started',
  );
});

test('at home each node has a terminal with its command, and a signal finds it by its port', () => {
  const scenario = scenarioOf(
    { seeds: 1, peers: 2 },
    { start: 'everything' },
    { stop: 'peer 2' },
    { continue: 'peer 2' },
  );
  const events: RunEvent[] = [
    { atMs: 100, kind: 'started', node: 'seed 1' },
    { atMs: 900, kind: 'listening', node: 'peer 2' },
    { atMs: 2_000, kind: 'stopped', node: 'peer 2' },
    { atMs: 5_500, kind: 'continued', node: 'peer 2' },
  ];
  expect(
    linesOf(scenario, adapterAt('adapters/asks-for-its-port.yaml'), report('one', { events })),
  ).toEqual([
    "first: printf '%s' 127.0.0.1:5001 > config.txt",
    'seed 1: python3 seed.py',
    'Enter port number → 5001',
    'peer 1: python3 peer.py',
    'Enter port number → 5101',
    'peer 2: python3 peer.py',
    'Enter port number → 5102',
    '1.1 s later: in another terminal: kill -STOP $(lsof -t -iTCP:5102 -sTCP:LISTEN)',
    '3.5 s later: in another terminal: kill -CONT $(lsof -t -iTCP:5102 -sTCP:LISTEN)',
  ]);
});

test('at home a node is started with its neighbors, and typed lines follow', () => {
  const scenario = scenarioOf(
    { peers: 2, links: ['1-2'] },
    { start: 'everything' },
    { say: "it's me", at: 'peer 2' },
  );
  expect(linesOf(scenario, adapterAt('packages/lab/reference-graph/adapter.yaml'))).toEqual([
    'peer 1: python3 node.py 5101 5102 --ip 127.0.0.1 --pause 0.1',
    'peer 2: python3 node.py 5102 5101 --ip 127.0.0.1 --pause 0.1',
    "type at peer 2: it's me",
  ]);
});

test('nodes whose source differs, or that need a key, get folders of their own', () => {
  const scenario = scenarioOf({ seeds: 0, peers: 1 }, { start: 'peer 1' });
  const replace = [{ in: 'peer.py', find: 'PORT = 5000', with: 'PORT = {port}' }];
  const peer = { ...reference.peer, run: 'python3 peer.py' };
  const adapter: Adapter = { ...reference, peer, replace, prepare: 'make key' };
  expect(linesOf(scenario, adapter)).toEqual([
    'peer 1: cp -r . ../peer-1 && cd ../peer-1',
    'peer 1: make key',
    'peer 1: python3 peer.py',
  ]);
  const steps = playedStepsFor([outcome('keeps-running')], scenario, report('one'));
  const guide = homeGuideFor(steps, scenario, adapter, timingOf(adapter, scenario).timing);
  expect(guide.ok && guide.value.changes).toEqual([
    { in: 'peer.py', find: 'PORT = 5000', with: 'PORT = 5101', isPerNode: true },
  ]);
});

test('at home the logs have the names that the program gives them there', () => {
  const scenario = scenarioOf({ seeds: 1, peers: 2 }, { start: 'everything' });
  const logsOf = (adapter: Adapter): string[] => {
    const steps = playedStepsFor([outcome('keeps-running')], scenario, report('one'));
    const guide = homeGuideFor(steps, scenario, adapter, timingOf(adapter, scenario).timing);
    return guide.ok ? [...guide.value.logs].map(([file, nodes]) => `${[...nodes]}: ${file}`) : [];
  };
  expect(logsOf(reference)).toEqual([
    'seed 1: seedlog_5001.txt',
    'peer 1: peerlog_5101.txt',
    'peer 2: peerlog_5102.txt',
  ]);
  const peer = { ...reference.peer, log: ['stdout', 'peer_{port}.log'] };
  expect(logsOf({ ...reference, seed: undefined, peer, 'chooses-ports': true })).toEqual([
    'seed 1,peer 1,peer 2: stdout',
    'seed 1: peer_5001.log',
    'peer 1,peer 2: peer_*.log',
  ]);
});

test.each([
  ['halved', 'it plays a guest among the peers'],
  ['split', 'it interferes with the connections between the nodes'],
  ['union', 'it plays the seeds itself'],
  ['degrees', 'it starts 43 nodes'],
])('the scenario %s takes the lab, since %s', (id, why) => {
  expect(linesOf(scenarioNamed(id), reference)).toEqual([why]);
});

test('two messages arrive in one read if a peer is suspended for two gossip intervals', () => {
  const adapter = adapterAt('adapters/asks-for-its-port.yaml');
  const scenario = scenarioNamed('glued');
  const { gossipMs } = timingOf(adapter, scenario).timing;
  expect(
    linesOf(scenario, adapter)
      .slice(-3)
      .map((line) => line.split(': ')[1]),
  ).toEqual([
    'kill -STOP $(lsof -t -iTCP:5101 -sTCP:LISTEN)',
    `sleep ${Math.ceil(gossipMs / 500) + 1}`,
    'kill -CONT $(lsof -t -iTCP:5101 -sTCP:LISTEN)',
  ]);
});

test('any text is one word of a command line', { tags: 'slow' }, async () => {
  await fc.assert(
    fc.property(fc.string({ unit: 'binary-ascii', maxLength: 20 }), (text) => {
      fc.pre(!text.includes('\0'));
      const printed = execFileSync('sh', ['-c', `printf '[%s]' ${shellWord(text)}`]);
      expect(printed.toString()).toBe(`[${text}]`);
    }),
    { numRuns: 60 },
  );
});
