/**
 * Grades a class with real programs: copies of the reference submission under several names, one of
 * which is broken. A small rubric keeps it short.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { AdaptedProgram } from '@hearsay/assisted/grading/start-problem';
import { createNodeFolder } from '@hearsay/assisted/submission/node-folders';
import { prepareSubmission } from '@hearsay/grader/class/prepared-submission';
import { loadReports } from '@hearsay/grader/class/saved-grading';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import type { RunnableSubmission } from '@hearsay/grader/grade/grading-method';
import { create } from 'tar';
import { expect, test } from 'vitest';
import { referenceFolder } from '../../../assisted/test/selftest/reference/reference-network.js';
import { zipOf } from '../../../grader/test/class/zip.js';
import { ClassFixture, timeoutMs } from './class-fixture.js';

/** The submissions are copies of the reference solution. */
const onlyCopyNote = expect.stringMatching(/^[^·]*lab\/reference\/peer\.py$/);

test(
  'a class is graded one by one; what is done stays done, and corrections count at once',
  async () => {
    const fixture = new ClassFixture();
    const ann = fixture.addSubmission('Ann');
    await create({ cwd: ann, file: join(fixture.submissions, 'Bo_1_2_x.tgz'), gzip: true }, ['.']);
    writeFileSync(
      join(fixture.addSubmission('Aaron'), 'peer.py'),
      'raise SystemExit("no peer today")',
    );
    writeFileSync(join(fixture.submissions, 'Eve.zip'), 'my dog ate it');

    const first = await fixture.grade();
    expect([...first.keys()]).toEqual(['Aaron', 'Ann', 'Bo', 'Eve']);
    // Submissions that do not start come last.
    expect(fixture.gradedStudents).toEqual(['Ann', 'Bo', 'Aaron']);
    expect(first.get('Ann')).toMatchObject({ earned: 10, page: 'reports/Ann/report.html' });
    expect(first.get('Bo')).toMatchObject({ earned: 10, open: 0 });
    expect(first.get('Aaron')).toMatchObject({
      open: 10,
      note: expect.stringMatching(/^not graded: it does not start .*: no peer today .*peer\.py/),
    });
    expect(first.get('Eve')).toMatchObject({ earned: 0, open: 10 });
    expect(readFileSync(join(fixture.out, 'class.html'), 'utf8')).toContain(
      'reports/Bo/report.html',
    );
    const log = join(fixture.out, 'reports/Ann/register/peer-1');
    expect(readdirSync(log).filter((name) => name.endsWith('.py'))).toEqual([]);
    expect(readdirSync(log).filter((name) => name.startsWith('peerlog'))).toHaveLength(1);

    // Corrections are applied without running a submission, even one that never ran.
    const decision = '{ It registers: { points: 4, because: it nearly did } }';
    const setup = await fixture.setup(`Aaron: ${decision}\nEve: ${decision}`);
    const second = await fixture.grade({ setup });
    expect(fixture.gradedStudents).toEqual([]);
    expect([...second.values()].map(({ earned }) => earned)).toEqual([4, 10, 10, 4]);
    const page = readFileSync(join(fixture.out, 'reports/Aaron/report.html'), 'utf8');
    expect(page).toContain('it nearly did');

    // Only submissions that have changed or are requested run again.
    writeFileSync(join(ann, 'notes.txt'), 'new');
    await fixture.grade({ setup });
    expect(fixture.gradedStudents).toEqual(['Ann']);
    const again = await fixture.grade({ setup, mustRunAgain: (student) => student === 'Aaron' });
    expect(fixture.gradedStudents).toEqual(['Aaron']);
    expect(again.get('Aaron')?.earned).toBe(4);
  },
  timeoutMs,
);

test(
  'after a corrected adapter, a submission is judged from its recording unless it must run again',
  async () => {
    const fixture = new ClassFixture();
    const adapter = join(fixture.addSubmission('Ann'), 'adapter.yaml');
    const staffAdapter = join(fixture.submissions, 'Ann.yaml');
    const lastRun = async () => (await loadReports(join(fixture.out, 'reports/Ann')))[0];
    await fixture.grade();
    const first = await lastRun();

    writeFileSync(staffAdapter, readFileSync(adapter, 'utf8').replace('Made gossip', 'Made'));
    expect((await fixture.grade()).get('Ann')?.earned).toBe(10);
    expect(fixture.gradedStudents).toEqual(['Ann']);
    expect(await lastRun()).toMatchObject({ isReplayed: true, beganWallMs: first?.beganWallMs });
    expect(existsSync(join(fixture.out, 'reports/Ann/register/peer-1'))).toBe(true);

    await fixture.grade({ mustRunAgain: () => true });
    expect((await lastRun())?.beganWallMs).toBeGreaterThan(first?.beganWallMs ?? Infinity);
  },
  timeoutMs,
);

test(
  'an interruption leaves what is done, and the next run goes on behind it',
  async () => {
    const fixture = new ClassFixture();
    for (const name of ['Ann', 'Bo', 'Cy']) fixture.addSubmission(name);
    const interruption = new AbortController();
    const rows = await fixture.grade({
      signal: interruption.signal,
      progress: {
        onPrepared: () => {},
        onAllPrepared: () => {},
        onProgress: ({ student }) => student === 'Bo' && interruption.abort(),
        onConfirming: () => {},
        onGraded: ({ student }) => fixture.gradedStudents.push(student),
      },
    });
    expect(fixture.gradedStudents).toEqual(['Ann']);
    expect([...rows.values()].map(({ note }) => note)).toEqual([
      ...[onlyCopyNote, 'not graded yet', 'not graded yet'],
    ]);
    expect(readdirSync(join(fixture.out, 'running'))).toEqual([]);
    expect(existsSync(join(fixture.out, 'reports/Bo/report.html'))).toBe(false);
    expect(fixture.table.match(/not graded yet/g)).toHaveLength(2);

    // This folder would be left if the lab had ended while grading Bo, so Bo comes last.
    mkdirSync(join(fixture.out, 'running/Bo'));
    await fixture.grade();
    expect(fixture.gradedStudents).toEqual(['Cy', 'Bo']);
    expect(fixture.table).not.toContain('not graded yet');

    // Folders of the first version have no judge hash, and can still be read.
    const file = join(fixture.out, 'reports/Ann/memory.json');
    const { judge, ...memory } = JSON.parse(readFileSync(file, 'utf8'));
    expect(judge).toMatch(/^[0-9a-f]{64}$/);
    writeFileSync(file, JSON.stringify(memory));
    expect((await fixture.grade()).get('Ann')?.earned).toBe(10);
    expect(fixture.gradedStudents).toEqual([]);
  },
  timeoutMs,
);

test(
  'a draft says so, and is replaced when the class is graded for good',
  async () => {
    const fixture = new ClassFixture();
    fixture.addSubmission('Ann');
    const draft = await fixture.grade({ isDraft: true });
    expect(draft.get('Ann')?.note).toContain('draft: failures are not confirmed');
    await fixture.grade({ isDraft: true });
    expect(fixture.gradedStudents).toEqual([]);
    const final = await fixture.grade();
    expect([fixture.gradedStudents, final.get('Ann')?.note]).toEqual([['Ann'], onlyCopyNote]);
  },
  timeoutMs,
);

test(
  'a corrected adapter counts from the next submission on, and a new one in the same run',
  async () => {
    const fixture = new ClassFixture();
    for (const name of ['Ann', 'Bo', 'Cy']) {
      rmSync(join(fixture.addSubmission(name), 'adapter.yaml'));
    }
    const right = readFileSync(join(referenceFolder, 'adapter.yaml'), 'utf8');
    const adapterFile = join(fixture.folder, 'ours.yaml');
    writeFileSync(adapterFile, right.replace('seed.py', 'sede.py'));
    writeFileSync(join(fixture.submissions, 'Cy.yaml'), 'name: not finished yet');
    const setup = await fixture.setup('', adapterFile);
    const rows = await fixture.grade({
      setup,
      progress: {
        onPrepared: () => {},
        onAllPrepared: () => {},
        onProgress: () => {},
        onConfirming: () => {},
        onGraded: ({ student }) => {
          fixture.gradedStudents.push(student);
          if (student === 'Ann') writeFileSync(adapterFile, right);
          if (student === 'Bo') writeFileSync(join(fixture.submissions, 'Cy.yaml'), right);
        },
      },
    });
    expect(fixture.gradedStudents).toEqual(['Ann', 'Bo', 'Cy']);
    expect([...rows.values()].map(({ earned }) => earned)).toEqual([0, 10, 10]);
    expect((await fixture.grade({ setup })).get('Ann')?.earned).toBe(10);
    expect(fixture.gradedStudents).toEqual(['Ann']);
  },
  timeoutMs,
);

test('old logs in a submission are no evidence, whatever their names', async () => {
  const old = 'All peers together: 10.0.0.7:6002\n';
  const fixture = new ClassFixture();
  const archive = zipOf(
    ['peer.py', 'peerlog_6001.txt', 'outputfile.txt', 'logs/a.log'].map((path) => ({
      path: `p2p/${path}`,
      text: old,
    })),
  );
  writeFileSync(join(fixture.submissions, 'Kim.zip'), archive);
  const logs = '[ "peerlog_{port}.txt", "output*.txt", "logs/*.log" ]';
  const adapter = `name: A\npeer: { run: python3 peer.py, log: ${logs} }\n`;
  writeFileSync(join(fixture.submissions, 'Kim.yaml'), adapter);
  const { submissions, out } = fixture;
  const options = { folder: submissions, out, method: (await fixture.setup()).method };
  const [found] = findSubmissions(submissions, out);
  const prepared = found && (await prepareSubmission(found, options));
  if (!prepared?.runnable.ok) throw new Error('it cannot be run');
  const folder = join(fixture.folder, 'node');
  await createNodeFolder({
    ...(prepared.runnable.value as RunnableSubmission<AdaptedProgram>),
    folder,
    values: { ip: '127.0.0.1', port: '6001' },
    seeds: [],
  });
  const textOf = (name: string) => readFileSync(join(folder, name), 'utf8');
  expect(textOf('peer.py')).toBe(old);
  expect(['peerlog_6001.txt', 'outputfile.txt', 'logs/a.log'].map(textOf)).toEqual(['', '', '']);
});

test('the row of a submission without a grade names the number of attempts', async () => {
  const fixture = new ClassFixture();
  for (const day of ['01', '02']) {
    writeFileSync(join(fixture.submissions, `PA1_kim_attempt_2026-12-${day}_essay.pdf`), 'x');
  }
  expect((await fixture.grade()).get('kim')?.note).toContain('· 1 other attempt not graded');
});
