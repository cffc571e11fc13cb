/** What `lab review` asks staff, and whose changes its server accepts. */

import { existsSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { folderWith } from '../../../../test/kit/folders.js';
import { CorrectionsFile } from '../../src/class/review/corrections-file.js';
import { readQuestions } from '../../src/class/review/questions.js';
import { serveReview } from '../../src/class/review/review-server.js';
import { sourceSearch } from '../../src/class/review/source-lines.js';
import { hostileName, sampleRubric, writeSampleResults } from './sample-results.js';

async function sampleQuestions() {
  const out = folderWith();
  await writeSampleResults(out);
  const read = await readQuestions(out, sampleRubric);
  if (!read.ok) throw new Error(read.error);
  return { out, ...read.value };
}

test('open, doubtful and failed items are asked, with causes that students share', async () => {
  const { questions, isDraft } = await sampleQuestions();
  const busy = 'Open: the machine was too busy to tell';
  expect(questions.map(({ student, item, cause }) => [student, item.id, cause])).toEqual([
    ['Ann', 'lists', busy],
    ['Ann', 'removes', 'Failed: a seed still lists a peer'],
    ['Bob', 'removes', 'Passed, but doubtful: the first run saw "…"'],
    ['Cho', 'removes', 'Failed in a draft grade: a seed still lists a peer'],
    [hostileName, 'lists', busy],
    [hostileName, 'removes', busy],
    ['Wu Li', 'lists', 'No grade: it has no adapter'],
    ['Wu Li', 'removes', 'No grade: it has no adapter'],
  ]);
  expect(isDraft).toBe(true);
});

test('the report of an earlier hand-in is not shown while the new one has no grade', async () => {
  const { out } = await sampleQuestions();
  const table = join(out, 'marks.csv');
  writeFileSync(table, readFileSync(table, 'utf8').replace(/^Bob,.*/m, 'Bob,,,,8,0,no compiler'));
  const read = await readQuestions(out, sampleRubric);
  const asked = read.ok ? read.value.questions.filter(({ student }) => student === 'Bob') : [];
  expect(asked).toMatchObject(Array(2).fill({ cause: 'No grade: no compiler', folder: undefined }));
});

test('another rubric and damaged results are errors with a remedy', async () => {
  const { out } = await sampleQuestions();
  const errorOf = async (rubric = sampleRubric) => {
    const read = await readQuestions(out, rubric);
    return read.ok || read.error;
  };
  expect(await errorOf({ ...sampleRubric, items: sampleRubric.items.slice(1) })).toMatch(
    /lacks the item "Seeds list their peers": name the rubric of this class with --rubric/,
  );
  writeFileSync(join(out, 'reports/Bob/reports.jsonl.gz'), 'cut');
  expect(await errorOf()).toMatch(/Bob is damaged: grade this student again/);
  writeFileSync(join(out, 'marks.csv'), 'name;points\nAnn;3\n');
  expect(await errorOf()).toMatch(/marks.csv is damaged/);
});

async function startServer(name = 'corrections.yaml') {
  const { out, students, questions } = await sampleQuestions();
  const file = new CorrectionsFile(join(out, name), sampleRubric, students);
  const server = await serveReview(questions, file, { title: 'class', command: 'update' }, 0);
  onTestFinished(server.close);
  const { hostname, port, origin, search } = new URL(server.url);
  const ask = async (options: object, points = 5, index = 0, because = 'Seen.') => {
    const body = JSON.stringify([{ index, after: { points, because } }]);
    const own = { host: hostname, port, path: `/${search}`, method: 'POST', headers: { origin } };
    const all = { ...own, ...options };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(all, resolve)
        .on('error', reject)
        .end(all.method === 'POST' ? body : undefined),
    );
    return { status: response.statusCode, body: await text(response) };
  };
  return { ask, hostname, out, path: file.path };
}

test('only a request with the token, from the own origin and for the own host counts', async () => {
  const { ask, hostname, path } = await startServer();
  expect(hostname).toBe('127.0.0.1');
  for (const options of [
    { path: '/' },
    { path: '/', method: 'GET' },
    { path: `/?token=${'0'.repeat(32)}` },
    { method: 'PUT' },
    { headers: {} },
    { headers: { origin: 'http://127.0.0.1:1' } },
    { headers: { origin: 'http://other.example', host: 'other.example' } },
  ]) {
    expect((await ask(options)).status, JSON.stringify(options)).toBe(403);
  }
  expect(existsSync(path)).toBe(false);
  expect((await ask({})).status).toBe(200);
  expect(readFileSync(path, 'utf8')).toBe('Ann:\n  lists:\n    points: 5\n    because: "Seen."\n');
});

test('a decision that cannot be saved is answered with the reason', async () => {
  const { ask } = await startServer('missing/corrections.yaml');
  expect((await ask({}, 6)).body).toContain('is worth 5 points at most');
  expect((await ask({}, 5)).body).toContain('cannot be changed: ENOENT');
  expect([(await ask({}, -1)).status, (await ask({}, 1, 99)).status]).toEqual([400, 400]);
});

test('a request or a reason that is too large is refused, and the server goes on', async () => {
  const { ask, path } = await startServer();
  expect((await ask({}, 5, 0, 'x'.repeat(3e6))).status).toBe(413);
  expect((await ask({}, 5, 0, 'x'.repeat(2e4))).body).toContain('shorten the reason');
  expect(existsSync(path)).toBe(false);
  await ask({});
  expect(existsSync(path)).toBe(true);
});

test("the links lead to a student's report and logs, and no path leaves their folder", async () => {
  const { ask, out } = await startServer();
  const folder = join(out, 'reports/Ann');
  mkdirSync(join(folder, 'one/seed-1'), { recursive: true });
  writeFileSync(join(folder, 'one/seed-1/log.txt'), 'the log');
  writeFileSync(join(folder, 'report.html'), 'the report');
  symlinkSync(join(out, 'marks.csv'), join(folder, 'one/link'));
  const get = (path: string) => ask({ method: 'GET', path });
  const links = (await ask({ method: 'GET' })).body.match(/\/reports\/\w+\/Ann\/[^"]*/g) ?? [];
  const answers = await Promise.all([...new Set(links)].map(get));
  expect(answers.map(({ body }) => body)).toEqual([
    expect.stringContaining('./seed-1/'),
    'the log',
    'the report',
  ]);
  for (const rest of ['link', '../../../marks.csv', '..%2f..%2f..%2fmarks.csv', '%', '%00'])
    expect((await get(links[0] + rest)).status, rest).toBe(404);
  expect((await get(`/reports/${'0'.repeat(32)}/Ann/report.html`)).status).toBe(403);
});

test.each([
  'log(f"Received gossip {message} from {sender}")',
  'printf("Received gossip %s from %-5d\\n", message, port);',
  'out.println("Received gossip " + message + " from " + sender);',
])('the source line of a logged text is found: %s', (code) => {
  const others = '# "Received gossip"\nlog(f"Received {n} lists")\nline.split(":")';
  const files = new Map([
    ['peer', `${others}\n  ${code}`],
    ['README.md', code],
  ]);
  expect(sourceSearch(files)(['[12:00] Received gossip 1:a from 6001'])).toEqual([
    { place: 'peer:4', code },
  ]);
});
