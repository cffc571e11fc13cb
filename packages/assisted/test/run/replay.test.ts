/** Real runs of the reference solution are recorded once, and judged again in many ways. */
import { appendFileSync, cpSync, existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import type { ScenarioReport } from '@hearsay/grader/run/outcome';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { beforeAll, expect, test } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import type { Adapter } from '../../src/adapters/adapter.js';
import { loadAdapter } from '../../src/adapters/load-adapter.js';
import { loadRecording, type Recording, recordingFile } from '../../src/run/recording.js';
import { replayScenario } from '../../src/run/replay.js';
import { scenarioSchema } from '../../src/run/scenario/scenario.js';
import type { Wait } from '../../src/run/step-runner.js';
import { runSuite, type SuiteRun } from '../../src/run/suite-run.js';
import { outcomeOf } from './scenario-runner.js';

const root = scratchFolder();
const submission = join(root, 'submission');
const loaded = loadAdapter(join(projectFolder, 'packages/lab/reference/adapter.yaml'));
if (!loaded.ok) throw new Error('the reference has no adapter');
const adapter = loaded.value;

function scenarioOf(id: string, ...steps: object[]) {
  const start = [{ start: 'everything' }, { 'wait-for': 'has-neighbors', within: '20s' }];
  const network = { seeds: 1, peers: 3 };
  return {
    id,
    scenario: scenarioSchema.parse({ title: id, network, steps: [...start, ...steps] }),
  };
}

const plain = scenarioOf(
  'plain',
  { wait: '3 gossip' },
  { expect: 'once-per-link' },
  { expect: 'receipts-logged', within: '20s' },
  { kill: 'peer 1' },
  { expect: 'reports-dead', within: '20s' },
);
const withGuest = scenarioOf('guest', { invite: 'guest 1' }, { expect: 'listed', about: 'peer 1' });

let runs = 0;
function grade(more: Partial<SuiteRun> = {}): Promise<ScenarioReport[]> {
  runs += 1;
  return runSuite({
    ...{ adapter, submission, scenarios: [plain, withGuest], rng: 1, isRecorded: true },
    ...{ processesMax: undefined, callbacks: {}, signal: new AbortController().signal },
    folder: join(root, `run-${runs}`),
    scored: new Set(),
    ...more,
  });
}

const earlier = join(root, 'run-1');
let live: ScenarioReport[];
let recording: Recording;
let guestRecording: Recording;

beforeAll(async () => {
  cpSync(join(projectFolder, 'packages/lab/reference'), submission, { recursive: true });
  live = await grade();
  recording = (await loadRecording(recordingFile(earlier, 'plain'))) as Recording;
  guestRecording = (await loadRecording(recordingFile(earlier, 'guest'))) as Recording;
});

function replay(recorded: Recording, change: Partial<Adapter> = {}) {
  return replayScenario(recorded, { ...recorded, adapter: { ...adapter, ...change }, folder: '' });
}

const withFormat = (formats: Partial<Adapter['dialect']>) => ({
  dialect: { ...adapter.dialect, ...formats },
});

test('a replay with the same adapter has the verdicts, messages and log lines of the run', () => {
  const replayed = replay(recording);
  if (!replayed.ok) throw new Error(replayed.error);
  const [run] = live as [ScenarioReport];
  const verdictsOf = ({ outcomes }: ScenarioReport) => outcomes.map(({ verdict }) => verdict);
  expect(verdictsOf(replayed.value)).toEqual(['pass', 'pass', 'pass']);
  expect(verdictsOf(run)).toEqual(['pass', 'pass', 'pass']);
  const untimed = ({ events }: ScenarioReport) => events.map((event) => ({ ...event, atMs: 0 }));
  expect(untimed(replayed.value).slice(0, 100)).toEqual(untimed(run).slice(0, 100));
});

test('a corrected template reads the recorded lines', () => {
  const peer = { ...adapter.lines.peer, union: [], lost: ['Union of the lists: {peer}'] };
  const replayed = replay(recording, { lines: { ...adapter.lines, peer } });
  const lostIn = (events: ScenarioReport['events']) =>
    events.filter((event) => event.kind === 'logged' && event.event === 'lost');
  expect(lostIn(live[0]?.events ?? [])).toEqual([]);
  expect(lostIn(replayed.ok ? replayed.value.events : []).length).toBeGreaterThan(0);
});

test('a scenario runs again if it went on before a check would pass now', () => {
  const isReport = (input: Recording['inputs'][number]) =>
    'text' in input && /Dead Node|Removed/.test(input.text);
  const inputs = recording.inputs.filter((input) => !isReport(input));
  expect(replay({ ...recording, inputs })).toEqual({
    ok: false,
    error: 'the run did not wait long enough for `reports-dead`',
  });
});

test('a scenario runs again if the program would start differently', () => {
  const peer = { ...adapter.peer, run: `${adapter.peer.run} --verbose` };
  expect(replay(recording, { peer })).toMatchObject({ error: 'the program starts differently' });
});

test('a scenario runs again if its runtime was too old, and has been updated since', () => {
  const history = { ...recording.history, oldRuntime: 'The program asks for a newer Go.' };
  expect(replay({ ...recording, history })).toMatchObject({ error: 'the runtime has changed' });
});

test('a scenario runs again if it waited in vain for what passes now, and a verdict is open', () => {
  const [awaited, ...others] = recording.waits as [Wait, ...Wait[]];
  const waits = [{ ...awaited, hasPassed: false }, ...others];
  // No messages have been sent at the very beginning.
  const early = waits.map((wait) => (wait.isAtEnd ? { ...wait, judgedMs: 0 } : wait));
  expect(replay({ ...recording, waits }).ok).toBe(true);
  expect(replay({ ...recording, waits: early })).toMatchObject({
    error: 'the run waited too long for `has-neighbors`',
  });
});

test('a run that ended early counts only with the same adapter, and a failed start never', () => {
  const endedWith = (verdict: 'fail' | 'unknown'): Recording => {
    const outcomes = recording.report.outcomes.map((one) => ({ ...one, verdict, isUnseen: true }));
    return { ...recording, waits: [], report: { ...recording.report, outcomes } };
  };
  const corrected = withFormat({ refused: ['No, thank you'] });
  expect(replay(endedWith('unknown')).ok).toBe(true);
  expect(replay(endedWith('unknown'), corrected)).toMatchObject({ error: 'the run ended early' });
  expect(replay(endedWith('fail'))).toMatchObject({ error: 'the program did not start' });
});

test('a corrected message format needs a new run if the proxy could not see or read it all', () => {
  const corrected = withFormat({ refused: ['No, thank you'] });
  const history = { ...recording.history, wireComplete: false };
  const datagram = { atMs: 0, kind: 'said', connection: 0, from: 'peer 1', to: 'peer 2' } as const;
  const inputs = [{ ...datagram, text: '?', message: { kind: 'other' } } as const];
  for (const part of [{ history }, { inputs: [...inputs, ...recording.inputs] }]) {
    const replayed = replay({ ...recording, ...part }, corrected);
    expect(replayed).toMatchObject({ error: 'the grader speaks differently' });
  }
});

test("a corrected registration needs a new run only if the lab's client has asked a seed", () => {
  const corrected = withFormat({ register: [...(adapter.dialect.register ?? []), 'Hi {port}'] });
  const others = recording.inputs.filter((one) => one.kind !== 'piece' || one.from !== 'lab');
  const ends = { connection: 999, from: 'lab', to: 'seed 1', isFromDialer: true };
  const asked = [...others, { atMs: 1e9, kind: 'piece', ...ends, text: '' } as const];
  expect(replay({ ...recording, inputs: others }, corrected).ok).toBe(true);
  expect(replay({ ...recording, inputs: asked }, corrected)).toMatchObject({
    error: 'the grader speaks differently',
  });
});

test('a corrected message format needs a new run only where a guest has spoken', () => {
  const corrected = withFormat({ refused: ['No, thank you'] });
  expect(replay(recording, corrected).ok).toBe(true);
  expect(replay(guestRecording).ok).toBe(true);
  expect(replay(guestRecording, corrected)).toMatchObject({
    error: 'the grader speaks differently',
  });
});

test('a suite takes over recordings and logs, and runs only a changed scenario', async () => {
  const changed = scenarioOf('guest', { expect: 'has-neighbors' });
  const [first, second] = await grade({ earlier, scenarios: [plain, changed] });
  expect([first?.isReplayed, second?.isReplayed]).toEqual([true, undefined]);
  expect(outcomeOf(first as ScenarioReport, 'reports-dead').verdict).toBe('pass');
  expect(first?.folder).toBe(join(root, 'run-2/plain'));
  expect(existsSync(join(root, 'run-2/plain/peer-1'))).toBe(true);
  expect(await loadRecording(recordingFile(join(root, 'run-2'), 'plain'))).toEqual(recording);
}, 120_000);

test('a changed submission runs again', async () => {
  appendFileSync(join(submission, 'peer.py'), '# One more line.\n');
  const [report] = await grade({ earlier, scenarios: [withGuest] });
  expect(report).toMatchObject({ id: 'guest' });
  expect(report?.isReplayed).toBeUndefined();
}, 120_000);

test('a damaged recording, or one of another version, counts as missing', async () => {
  const file = join(root, 'other.json.gz');
  for (const bytes of [Buffer.from('half'), gzipSync('{"version":2}'), gzipSync('null')]) {
    writeFileSync(file, bytes);
    expect(await loadRecording(file)).toBeUndefined();
  }
});
