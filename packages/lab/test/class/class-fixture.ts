/** A class of real programs that are copies of the reference submission, and a small rubric. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type ClassOptions, gradeClass } from '@hearsay/grader/class/grade-class';
import type { ClassRow } from '@hearsay/grader/class/marks-table';
import { findSubmissions } from '@hearsay/grader/class/uploads/find-submissions';
import type { GradingSetup } from '@hearsay/grader/report/grading-setup';
import { folderWith } from '../../../../test/kit/folders.js';
import { referenceFolder } from '../../../assisted/test/selftest/reference/reference-network.js';
import { loadGradingSetup } from '../../src/commands/grading-setup.js';
import { classUpgradeFor } from '../../src/migrations/class-upgrade.js';

const scenario = `title: A peer registers
network: { seeds: 1, peers: 2, messages: 1 }
steps:
  - start: everything
  - expect: registers-with-majority
    rule: A3
    within: 20s
`;
const rubric = `title: Tiny
scenarios: .
items:
  - item: It registers
    points: 10
    shown-by: [register/registers-with-majority]
`;

/** Some real networks take a few seconds, and much longer on a busy machine. */
export const timeoutMs = 120_000;

/** A class that is graded by a small rubric with real programs. */
export class ClassFixture {
  readonly folder = folderWith({ 'register.yaml': scenario, 'rubric.yaml': rubric });
  readonly submissions = join(this.folder, 'class');
  readonly out = join(this.folder, 'out');
  /** Students whose submissions were run, in this order. */
  gradedStudents: string[] = [];

  constructor() {
    mkdirSync(this.submissions);
  }

  /** Submits the reference submission. */
  addSubmission(name: string): string {
    const folder = join(this.submissions, name);
    cpSync(referenceFolder, folder, { recursive: true });
    return folder;
  }

  setup(corrections = '', adapter?: string): Promise<GradingSetup> {
    const file = join(this.folder, 'corrections.yaml');
    if (corrections !== '') writeFileSync(file, corrections);
    const submissions = findSubmissions(this.submissions, this.out);
    const given = corrections === '' ? undefined : file;
    const correctable = { submissions, areAll: true };
    const rubric = join(this.folder, 'rubric.yaml');
    return loadGradingSetup({ rubric, corrections: given, adapter }, correctable);
  }

  async grade(options: Partial<ClassOptions> = {}): Promise<Map<string, ClassRow>> {
    this.gradedStudents = [];
    const setup = await this.setup();
    const rows = await gradeClass({
      folder: this.submissions,
      out: this.out,
      title: 'class',
      setup,
      upgrade: await classUpgradeFor((options.setup ?? setup).rubric),
      processesMax: undefined,
      rng: 1,
      isDraft: false,
      mustRunAgain: () => false,
      signal: new AbortController().signal,
      progress: {
        onPrepared: () => {},
        onAllPrepared: () => {},
        onProgress: () => {},
        onConfirming: () => {},
        onGraded: ({ student }) => this.gradedStudents.push(student),
      },
      ...options,
    });
    return new Map(rows.map((row) => [row.student, row]));
  }

  get table(): string {
    return readFileSync(join(this.out, 'marks.csv'), 'utf8');
  }
}
