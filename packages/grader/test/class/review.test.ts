/** What `lab review` asks staff, and whose changes its server accepts. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { CorrectionsFile } from '../../src/class/review/corrections-file.js';
import { readQuestions } from '../../src/class/review/questions.js';
import { serveReview } from '../../src/class/review/review-server.js';
import { hostileName, sampleRubric, writeSampleResults } from './sample-results.js';
import { folderWith } from './temporary-folder.js';

async function sampleQuestions() {
  const out = folderWith();
  await writeSampleResults(out);
  const read = await readQuestions(out, sampleRubric);
  if (!read.ok) throw new Error(read.error);
  return { out, ...read.value };
}

test('open and doubtful items are asked, with causes that students share', async () => {
  const { questions, isDraft } = await sampleQuestions();
  const busy = 'Open: the machine was too busy to tell';
  expect(questions.map(({ student, item, cause }) => [student, item.id, cause])).toEqual([
    ['Ann', 'lists', busy],
    ['Bob', 'removes', 'Passed, but doubtful: the first run saw "…"'],
    ['Cho', 'removes', 'Failed in a draft grade: a seed still lists a peer'],
    [hostileName, 'lists', busy],
    [hostileName, 'removes', busy],
    ['Wu Li', 'lists', 'No grade: it has no adapter'],
    ['Wu Li', 'removes', 'No grade: it has no adapter'],
  ]);
  expect(isDraft).toBe(true);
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
  const ask = async (options: object, points = 5, index = 0) => {
    const body = JSON.stringify([{ index, after: { points, because: 'Seen.' } }]);
    const own = { host: hostname, port, path: `/${search}`, method: 'POST', headers: { origin } };
    const all = { ...own, ...options };
    const response = await new Promise<IncomingMessage>((resolve, reject) =>
      request(all, resolve)
        .on('error', reject)
        .end(all.method === 'POST' ? body : undefined),
    );
    return { status: response.statusCode, body: await text(response) };
  };
  return { ask, hostname, path: file.path };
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
