/** A class that several machines grade in parts comes to the same folder as on one machine. */
import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClassShard, mergeClass, unfinishedLines } from '@hearsay/grader/class/class-shard';
import type { FoundShards } from '@hearsay/grader/class/shard-file';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import { expect, test } from 'vitest';
import { readShards } from '../../src/read-shards.js';
import { ClassFixture, timeoutMs } from './class-fixture.js';

/** The files in a folder; logs are named after ports, which differ from run to run. */
function filesIn(folder: string): string[] {
  const entries = readdirSync(folder, { recursive: true, withFileTypes: true });
  return entries
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath, entry.name).slice(folder.length).replace(/\d{5}/, '#'))
    .toSorted();
}

test(
  'the merged parts of a class are what one machine writes, and it goes on from there',
  async () => {
    const fixture = new ClassFixture();
    const { method } = await fixture.setup();
    for (const name of ['Ann', 'Bo', 'Cy']) fixture.addSubmission(name);
    writeFileSync(join(fixture.submissions, 'Eve.zip'), 'my dog ate it');
    const decision = 'Eve: { It registers: { points: 4, because: it nearly did } }';
    const setup = await fixture.setup(decision);
    await fixture.grade({ setup });

    const students = findSubmissions(fixture.submissions, '').map(({ student }) => student);
    const folders = [1, 2].map((number) => join(fixture.folder, `part-${number}`));
    for (const [index, out] of folders.entries()) {
      const shard = { number: index + 1, count: 2 };
      await fixture.grade({ setup, out, part: { shard, students } });
      expect(fixture.gradedStudents).toEqual(index === 0 ? ['Ann', 'Cy'] : ['Bo']);
    }
    const shards = readShards(folders.toReversed());
    if (!shards.ok) throw new Error(shards.error);
    const found = shards.value as FoundShards<ClassShard>;
    const out = join(fixture.folder, 'merged');
    expect(await mergeClass(found, out, method)).toMatchObject({ ok: true });
    for (const file of ['marks.csv', 'class.html']) {
      const [whole, merged] = [fixture.out, out].map((one) =>
        readFileSync(join(one, file), 'utf8'),
      );
      expect(merged, file).toBe(whole);
    }
    expect(filesIn(out)).toEqual(filesIn(fixture.out));

    expect(unfinishedLines(found)).toEqual([]);
    const [first] = found;
    const interrupted = first.results.map((one) => ({ ...one, isGraded: false }));
    expect(unfinishedLines([{ ...first, results: interrupted }])).toEqual([
      'part 1 is not finished: 2 submissions not graded yet',
    ]);

    const rows = await fixture.grade({ setup, out });
    expect([fixture.gradedStudents, rows.get('Eve')?.earned]).toEqual([[], 4]);

    // New corrections count without running anything.
    const because = 'the seed was chosen by hand';
    const corrections = new Map([['Bo', new Map([['It registers', { points: 1, because }]])]]);
    const corrected = await mergeClass(found, out, method, corrections);
    expect(corrected.ok && corrected.value.map(({ earned }) => earned)).toEqual([10, 1, 10, 0]);
    expect(readFileSync(join(out, 'reports/Bo/report.html'), 'utf8')).toContain(because);

    const evil = first.results.map((one) => ({ ...one, folderName: '../../class' }));
    expect(await mergeClass([{ ...first, results: evil }], out, method)).toMatchObject({
      ok: false,
    });
    expect(readdirSync(fixture.submissions)).toContain('Ann');

    rmSync(join(folders[1] as string, 'reports'), { recursive: true });
    expect(await mergeClass(found, out, method)).toMatchObject({
      ok: false,
      error: expect.stringContaining('part-2/reports/Bo is missing: copy the whole folder'),
    });
  },
  timeoutMs,
);
