/** A program's own errors and missing parts are in every report, also after a replay. */
import { join } from 'node:path';
import { gradeOf } from '@hearsay/grader/grade/grade';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { gradescopeResults } from '@hearsay/grader/report/gradescope-results';
import { jobSummary } from '@hearsay/grader/report/job-summary';
import { junitXml } from '@hearsay/grader/report/junit';
import { gradePage, runPage } from '@hearsay/grader/report/page';
import { classroomResults } from '@hearsay/grader/report/platform-results';
import { errorGroups, missingLines } from '@hearsay/grader/report/program-faults';
import { programFaultLines } from '@hearsay/grader/report/scenario-lines';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { expect, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { outcome, report } from '../../../grader/test/report/sample-reports.js';
import { adapterSchema } from '../../src/adapters/adapter.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import { runSuite } from '../../src/run/suite-run.js';

const seed = `import signal, socket, sys, threading
thread = threading.Thread(target=lambda: int("<script>"))
thread.start()
thread.join()
for one in (signal.SIGINT, signal.SIGTERM): signal.signal(one, lambda *_: 1 / 0)
server = socket.create_server(("127.0.0.1", int(sys.argv[1])))
threading.Event().wait()
`;

function viewOf(reports: readonly ScenarioReport[], check: string) {
  const items = [{ item: 'It works', points: 1, shownBy: [`one/${check}`] }];
  return gradeView(gradeOf('student-a', { title: 'Tiny', items }, reports));
}

test("a thread's error is counted and shown, and the error at the shutdown is not", async () => {
  const root = folderWith({ 'mine/seed.py': seed });
  const program = { run: 'python3 seed.py {port}', log: 'log-{port}.txt' };
  const steps = [{ start: 'everything' }, { wait: '500ms' }, { expect: 'keeps-running' }];
  const scenario = scenarioSchema.parse({ title: 'One', network: { seeds: 2, peers: 0 }, steps });
  const run = (name: string, earlier?: string) =>
    runSuite({
      adapter: adapterSchema.parse({ name: 'mine', seed: program, peer: program }),
      submission: join(root, 'mine'),
      folder: join(root, name),
      scenarios: [{ id: 'one', scenario }],
      ...{ earlier, rng: 1, isRecorded: true, scored: new Set<string>() },
      ...{ processesMax: undefined, callbacks: {}, signal: new AbortController().signal },
    });
  const { groups } = errorGroups(await run('live'));
  expect(groups).toMatchObject([
    { origin: expect.stringMatching(/^2 times, in seed 1 and seed 2/) },
  ]);
  const reports = await run('again', join(root, 'live'));
  expect([reports[0]?.isReplayed, errorGroups(reports).groups]).toEqual([true, groups]);
  const view = viewOf(reports, 'keeps-running');
  const markup = [gradePage(view), runPage('mine', reports), junitXml('mine', reports)];
  const plain = [
    programFaultLines(reports, terminalStyleOf({}, {})).join('\n'),
    gradescopeResults(view).output,
    classroomResults(view).tests[0]?.message,
    jobSummary(view),
  ];
  for (const text of [...markup, ...plain]) expect(text).toContain('seed.py:2: ValueError');
  expect(markup.join()).not.toContain('<script>');
}, 60_000);

test('the report of a program without gossip says so, unless another scenario saw some', () => {
  const outcomes = [outcome('gossip-count', { verdict: 'unknown' })];
  const silent = report('one', { outcomes, events: [] });
  const page = gradePage(viewOf([silent], 'gossip-count'));
  expect(page).toMatch(/saw no gossip message from.*may not work/s);
  expect(page).not.toMatch(/no fault|No item lost/);
  expect(missingLines([silent, report('two', { outcomes })])).toEqual([]);
  expect(missingLines([{ ...silent, factsLeftOut: 1 }])).toEqual([]);
});

test('the report links to the logs of a scenario whose id has a folder', () => {
  const nested = report('2026/forged', { folder: 'runs/one/2026/forged-again' });
  expect(runPage('mine', [nested])).toContain('href="./2026/forged-again/"');
});
