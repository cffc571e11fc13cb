/** The scenario language: times, nodes, steps and error messages. */
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { formatProblem } from '@hearsay/grader/yaml/problem';
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { expect, test } from 'vitest';
import { scratchFile } from '../../../../test/kit/folders.js';
import { durationMs, parseDuration } from '../../src/adapters/duration.js';
import { unsure } from '../../src/judge/check-helpers.js';
import {
  loadScenario,
  loadScenarios,
  parseScenario,
} from '../../src/run/scenario/load-scenarios.js';
import { nodeNamesOf, parseNodeSelection } from '../../src/run/scenario/node-selection.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { outcomesOf } from '../../src/run/scenario-outcomes.js';

const timing = { gossipMs: 5_000, gossipCount: 10, livenessMs: 13_000, strikes: 3 };

test.each([
  ['500ms', 500],
  ['2m', 120_000],
  ['3 gossip', 15_000],
  ['4 liveness + 2s', 54_000],
  ['1.9 liveness', 24_700],
])('the time "%s" is %d ms in a network with the intervals of the assignment', (text, ms) => {
  const span = parseDuration(text);
  expect(span && durationMs(span, timing)).toBeCloseTo(ms, 6);
});

test.each(['5', 's', '5 s + ', '3 peers', '-1s', ''])('"%s" is not a duration', (text) => {
  expect(parseDuration(text)).toBeUndefined();
});

const nodeCounts = { seeds: 3, peers: 5, guests: 1 };

test.each([
  ['everything', 'seed 1, seed 2, seed 3, peer 1, peer 2, peer 3, peer 4, peer 5'],
  ['seeds', 'seed 1, seed 2, seed 3'],
  ['peers 2-4', 'peer 2, peer 3, peer 4'],
  ['seed 1, peers 4-5, peer 5', 'seed 1, peer 4, peer 5'],
  ['guests', 'guest 1'],
])('"%s" selects %s', (text, names) => {
  expect(nodeNamesOf(parseNodeSelection(text) ?? [], nodeCounts).join(', ')).toBe(names);
});

test.each(['peer', 'peer 0', 'peers 3-2', 'node 1', 'peer 1 2', ''])(
  '"%s" selects no nodes',
  (text) => {
    expect(parseNodeSelection(text)).toBeUndefined();
  },
);

/** The errors of a scenario with these steps, without the file name. */
function problemsOf(steps: string): string[] {
  const file = scratchFile(`title: A test\nsteps:\n${steps}`);
  const loaded = loadScenario(file);
  return loaded.ok ? [] : loaded.error.map((one) => formatProblem(one).slice(file.length + 1));
}

test.each([
  ['a step that does nothing', '  - {}\n', '3:5: write an action in this step'],
  [
    'a step that belongs to the step above',
    '  - kill: peer 1\n  - at: peer 1\n',
    '4:5: remove the dash if `at` belongs to the step above; otherwise add one of say, fetch',
  ],
  [
    'a step that does two things',
    '  - kill: peer 1\n    stop: peer 2\n',
    '4:5: a step has one action',
  ],
  [
    'a modifier of another action',
    '  - kill: peer 1\n    within: 5s\n',
    '4:5: `within` has no effect',
  ],
  [
    'a member to join through in a network with seeds',
    '  - start: peer 1\n    knowing: peer 2\n',
    '4:5: peers join through seeds here',
  ],
  ['a missing node', '  - kill: peer 6\n', '3:5: there is no peer 6'],
  ['probes for a killed node', '  - kill: peer 1\n    probes: 2\n', '4:5: `probes` has no effect'],
  [
    'a rule that it does not show',
    '  - expect: removed\n    rule: A7\n',
    '4:5: write `rule: A12`: `removed` does not test A7',
  ],
  [
    'a deadline for a permanent expectation',
    '  - expect: not-reported\n    rule: A11\n    within: 5s\n',
    '5:5: `not-reported` must hold until the end',
  ],
  ['a time without a unit', '  - wait: 5\n', '3:5: `wait`: add the unit: `5s`'],
  ['a time with a long unit', '  - wait: 5 seconds\n', '3:5: write `5s`'],
  ['a misspelt action', '  - kil: peer 1\n', '3:5: `kil` is not known here; did you mean `kill`?'],
  ['a share above 1', '  - lossy: 5\n', '3:5: `lossy`: write a share between 0 and 1'],
  [
    'a list of more than two groups',
    '  - cut: [seed 1, peer 2, peer 3]\n',
    '3:5: `cut`: write two groups, in quotes if they have commas',
  ],
  [
    'a duplicate expectation',
    '  - expect: listed\n    rule: A2\n  - expect: listed\n    rule: A2\n',
    '5:5: `listed` is already expected',
  ],
])('%s is reported with a fix', (_, steps, beginning) => {
  expect(problemsOf(steps).map((problem) => problem.slice(0, beginning.length))).toEqual([
    beginning,
  ]);
});

test.each([
  ['peer2', 'peer 2'],
  ['Peers 1-3', 'peers 1-3'],
  ['peers 1 and 2', 'peer 1, peer 2'],
  ['seeds 1,2', 'seed 1, seed 2'],
  ['peer', 'peers'],
])('the nodes "%s" are corrected to "%s"', (typed, nodes) => {
  const fix = `\`${typed}\` is no node: write \`${nodes}\``;
  expect(problemsOf(`  - kill: ${typed}\n`)).toEqual([`3:5: ${fix}`]);
});

test('a misspelled expectation is corrected in the error', () => {
  expect(problemsOf('  - expect: remvoed\n    rule: A12\n')[0]).toContain(
    'did you mean `removed`?',
  );
});

test('every scenario has a time limit', () => {
  const read = parseYaml('a.yaml', 'title: a\nsteps: [ { wait: 1s } ]\n', scenarioSchema);
  expect(read.ok && durationMs(read.value.value.limit, timing)).toBeGreaterThan(0);
});

test('mistakes of all kinds are reported together', () => {
  const steps =
    '  - start: seed 5\n  - kil: peer 1\n  - kill: peer 9\n  - expect: removed\n    rule: A3\n';
  expect(problemsOf(steps)).toEqual([
    '3:5: there is no seed 5: the network has 3 seeds',
    '4:5: `kil` is not known here; did you mean `kill`?',
    '5:5: there is no peer 9: the network has 5 peers',
    '7:5: write `rule: A12`: `removed` does not test A3',
  ]);
});

test('a rule is not called missing if its name is misspelt, or if it has a dash', () => {
  expect(problemsOf('  - expect: removed\n    rul: A12\n')).toHaveLength(1);
  expect(problemsOf('  - expect: removed\n  - rule: A12\n')).toHaveLength(1);
});

const start = '  - start: everything\n';
const expectation = '  - expect: keeps-running\n    rule: A8\n';
const textArrives = '  - expect: text-reaches-everyone\n    rule: A8\n';

test.each([
  ['a network that never starts', expectation, '3:5: nothing runs yet: add `- start: everything`'],
  [
    'a guest that was not invited',
    `${start}  - invite: guest 1\n  - send: gossip\n    by: guest 2\n${expectation}`,
    '5:5: add `- invite: guest 2` before this step',
  ],
  [
    'an expected text that is not given',
    `${start}  - say: hello\n${textArrives}`,
    '5:5: add the typed line: `text: hello`',
  ],
  [
    'an expected text that is not typed',
    `${start}  - say: hello\n${textArrives}    text: helo\n`,
    '7:5: no step says this text; did you mean `hello`?',
  ],
])('%s is reported before anything runs', (_, steps, beginning) => {
  expect(problemsOf(steps)).toEqual([expect.stringContaining(beginning)]);
});

test('a scenario may only play steps, or expect a text that the programs send by themselves', () => {
  expect(problemsOf(start)).toEqual([]);
  expect(problemsOf(`${start}${textArrives}    text: GOSSIP3\n`)).toEqual([]);
});

test('all invited guests can send, and any guest can ask for files', () => {
  const sent = `${start}  - invite: guests\n  - send: gossip\n    by: guest 2\n${expectation}`;
  expect(problemsOf(sent)).toEqual([]);
  expect(problemsOf(`${start}  - send: ping\n${expectation}`)).toEqual([]);
});

test.each([
  ['[1-2, 2-9]', '2:35: there is no peer 9: the network has 3 peers'],
  ['[2-2]', '2:30: write two different peers by their numbers, like 1-2'],
  ['[1+2]', '2:30: write two different peers by their numbers, like 1-2'],
  ['[1-2]', '2:22: peer 3 has no neighbor: add a link, or reduce the number of peers'],
  ['[1-2, 2-3], classic: peer 4', '2:41: there is no peer 4: the network has 3 peers'],
  ['[1-2, 2-3], classic: seeds', '2:41: only peers can be classic: write for example `peer 2`'],
  ['[], classic: peer 1', '2:33: `classic` has no effect without `links`: leave it out'],
])('the links %s are rejected with a fix', (links, problem) => {
  const network = `network: { peers: 3, links: ${links} }`;
  const file = scratchFile(`title: A test\n${network}\nsteps: [ { wait: 1s } ]\n`);
  const loaded = loadScenario(file);
  const problems = loaded.ok ? [] : loaded.error.map(formatProblem);
  expect(problems.map((one) => one.slice(file.length + 1))).toEqual([problem]);
});

test('a network with given links has no seeds', () => {
  const { network } = scenarioSchema.parse({
    title: 'A test',
    network: { peers: 2, links: ['1-2'] },
    steps: [{ wait: '1s' }],
  });
  expect(network).toMatchObject({ seeds: 0, peers: 2 });
});

test('all bundled scenarios are valid, and together they cover every testable rule', () => {
  const folder = join(projectFolder, 'scenarios');
  const folders = ['2024', '2026', 'graph'].map((name) => join(folder, name));
  const loaded = loadScenarios([folder, join(folder, 'assignment.yaml'), ...folders]);
  expect(loaded.ok ? [] : loaded.error.map(formatProblem)).toEqual([]);
  const scenarios = loaded.ok ? loaded.value.scenarios : [];
  expect(scenarios.length).toBeGreaterThanOrEqual(20);
  const rules = new Set(
    scenarios.flatMap(({ scenario }) => scenario.steps.map(({ rule }) => rule)),
  );
  for (let rule = 2; rule <= 16; rule += 1) expect(rules).toContain(`A${rule}`);
});

test('every text typed in a graph scenario is also expected to arrive', () => {
  const loaded = loadScenarios([join(projectFolder, 'scenarios/graph')]);
  const scenarios = loaded.ok ? loaded.value.scenarios : [];
  expect(scenarios.length).toBeGreaterThan(0);
  for (const { id, scenario } of scenarios) {
    const typed = scenario.steps.flatMap(({ say }) => say ?? []);
    const awaited = scenario.steps.flatMap(({ text }) => text ?? []);
    expect(awaited, id).toEqual(typed);
  }
});

test('loading a folder selects its quick scenarios and lists the others', () => {
  const folder = join(projectFolder, 'scenarios');
  const loaded = loadScenarios([folder]);
  if (!loaded.ok) throw new Error('the scenarios that ship cannot be read');
  const { scenarios, skippedFiles } = loaded.value;
  const files = readdirSync(folder).filter((name) => name.endsWith('.yaml'));
  expect(scenarios.length + skippedFiles.length).toBe(files.length);
  expect(skippedFiles).toEqual([join(folder, 'assignment.yaml')]);
  expect(loadScenarios([folder, ...skippedFiles])).toMatchObject({ value: { skippedFiles: [] } });
});

test.each([
  ['network: { peers: 4294967296 }', 'start: everything', '`peers`'],
  ['network: { peers: 4294967296, links: [1-2] }', 'start: everything', '`peers`'],
  [
    'network: { peers: 2, links: [1-999999999] }',
    'start: everything',
    'there is no peer 999999999',
  ],
  ['network: { messages: 1e15 }', 'start: everything', '`messages`'],
  [
    'network: { files: [{ name: a, bytes: 1, at: peers 1-999999999 }] }',
    'fetch: a',
    'highest number',
  ],
  ['network: { files: [{ name: a, bytes: 1, at: peer 9 }] }', 'fetch: a', 'there is no peer 9'],
  [
    'network: { peers: 64, files: [{ name: a, bytes: 200000000, at: peers }] }',
    'fetch: a',
    'bytes of files',
  ],
  ['about: x', 'kill: peers 1-999999999', 'the highest number is 128'],
  ['about: x', 'invite: guests 1-999999999', 'the highest number is 128'],
  ['about: x', 'wait: 99999999999m', 'write a time of 1440m'],
  ['limit: 99999999999 liveness', 'start: everything', '1000 intervals at most'],
])('an excessive number is rejected: %s, %s', (line, step, problem) => {
  const loaded = parseScenario('a.yaml', `title: T\n${line}\nsteps: [{ ${step} }]\n`);
  const problems = loaded.ok ? [] : loaded.error.map(formatProblem);
  expect(problems.join('\n')).toContain(problem);
});

test('a named pipe in a scenario folder is reported and does not block', () => {
  const steps = '[{ start: everything }, { expect: keeps-running, rule: A8 }]';
  const folder = dirname(scratchFile(`title: a\nsteps: ${steps}\n`));
  execFileSync('mkfifo', [join(folder, 'pipe.yaml')]);
  const loaded = loadScenarios([folder]);
  expect(loaded.ok ? [] : loaded.error.map(({ fix }) => fix)).toEqual([
    expect.stringContaining('is a named pipe'),
  ]);
});

test('no duration is too long for a timer', () => {
  const longest = parseDuration('1440m + 1000 liveness + 1000 gossip');
  const daily = { ...timing, livenessMs: 86_400_000, gossipMs: 86_400_000 };
  expect(longest && durationMs(longest, daily)).toBeLessThan(2 ** 31);
});

test('an expectation without a rule gets that of its check, if it has one of its own', () => {
  const steps = '[{ start: everything }, { expect: removed }, { expect: keeps-running }]';
  const loaded = parseScenario('a.yaml', `title: A\nsteps: ${steps}\n`);
  if (!loaded.ok) throw new Error(loaded.error[0]?.fix);
  const outcomes = outcomesOf(loaded.value.scenario, () => unsure('it has not run'));
  expect(outcomes.map(({ rule }) => rule)).toEqual(['A12', undefined]);
});
