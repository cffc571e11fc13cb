/** Released logs still open, and today's logs have the released events with their fields. */
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import {
  copyOf,
  currentRelease,
  filesIn,
  read,
  readLines,
  releases,
  reportOf,
  root,
  run,
  studentsOf,
} from './harness.js';
import { eventsOf, linesIn, recordOf } from './log-reader.js';

/** Saves the page of a folder, and gives the values of each list and object in its data. */
async function shownOf(path: string, folder: string): Promise<unknown[][]> {
  const { stdout, stderr } = await run(`lab watch ${path} --out page.html`, folder);
  expect({ stdout, stderr }).toEqual({
    stdout: expect.stringContaining('nothing left out'),
    stderr: '',
  });
  const rowsIn = (value: unknown): unknown[][] => {
    if (typeof value === 'string' && value.startsWith('H4sI'))
      return rowsIn(JSON.parse(gunzipSync(Buffer.from(value, 'base64')).toString()));
    if (typeof value !== 'object' || value === null) return [];
    return [Object.values(value), ...Object.values(value).flatMap(rowsIn)];
  };
  const data = /<script type="application\/json"[^>]*>(.*?)<\/script>/s;
  return rowsIn(JSON.parse(data.exec(read(folder, 'page.html'))?.[1] ?? ''));
}

/** What the page must make of a log event, and the field that names the other node. */
const meanings: Readonly<Record<string, readonly [kind: string, other?: string]>> = {
  'seed-started': ['start'],
  'peer-started': ['start'],
  stopped: ['stop'],
  neighbor: ['link', 'neighbor'],
  'neighbor-lost': ['unlink', 'neighbor'],
  'gossip-made': ['send'],
  'gossip-received': ['receive'],
  strike: ['strike', 'neighbor'],
  listed: ['add', 'peer'],
  removed: ['remove', 'peer'],
};

describe.each(releases)('the log of %s', (release) => {
  const events = eventsOf(release);

  test('its folder opens, with every line of text and JSON at its time and node', async () => {
    const folder = copyOf(release, 'network');
    const rows = await shownOf('logs', folder);
    const lines = linesIn(join(folder, 'logs'));
    const records = lines.map(recordOf);
    expect(records.map(({ event }) => event)).toEqual(
      expect.arrayContaining(Object.keys(meanings)),
    );
    for (const [index, record] of records.entries()) {
      const [kind, other] = meanings[record.event] ?? [];
      const values = [Date.parse(`${record.time}`), record.address, kind, record[other ?? '']];
      const shown = [lines[index], ...values].filter((value) => value !== undefined);
      expect(rows.filter((row) => row.includes(lines[index]))).toContainEqual(
        expect.arrayContaining(shown),
      );
    }
  });

  test('the manual lists each of its events with its fields, and none has become optional', () => {
    const manual = filesIn(root, 'docs').filter((name) => name.endsWith('.md'));
    const rows = manual.flatMap((name) => readLines(root, 'docs', name));
    for (const [event, fields] of events) {
      const cells = rows.filter((row) => row.startsWith(`| \`${event}\` | \``)).join();
      const missing = fields.filter(
        ([name, kind]) =>
          !cells.includes(`\`${name}\``) &&
          !(kind?.endsWith('?') && cells.includes(`\`${name}?\``)),
      );
      expect.soft(missing, event).toEqual([]);
    }
  });
});

test('a simulated run logs the released events, each with its fields', async () => {
  const events = eventsOf(currentRelease);
  const folder = copyOf(currentRelease, 'plans');
  await run('lab sim written.yaml --trace trace', folder);
  const records = linesIn(join(folder, 'trace')).map(recordOf);
  const logged = [...new Set(records.map(({ event }) => event))];
  expect(logged).toEqual(expect.arrayContaining(readLines(folder, 'logged.txt')));
  for (const record of records) {
    const required = events.get(record.event)?.filter(([, kind]) => !kind?.endsWith('?')) ?? [];
    expect(Object.keys(record)).toEqual(expect.arrayContaining(required.map(([name]) => name)));
  }
});

test.each(releases.filter((release) => release !== 'f7b051c'))(
  'events.ndjson of %s opens, with every verdict and event',
  async (release) => {
    const folder = copyOf(
      release,
      `course/runs/class-class/${reportOf(studentsOf(release).faulty)}`,
    );
    const [header, ...events] = readLines(folder, 'events.ndjson').map((line) => JSON.parse(line));
    const rows = await shownOf('.', folder);
    expect(header.verdicts).toHaveLength(4);
    for (const { name, verdict, saw } of header.verdicts)
      expect(rows).toContainEqual(expect.arrayContaining([name, verdict, saw]));
    expect(events.length).toBeGreaterThan(20);
    for (const { atMs, node, kind, place } of events)
      expect(rows).toContainEqual(expect.arrayContaining([atMs, node, kind, place]));
  },
);
