/**
 * Finds what staff has to decide in the results of a class: the open items, those whose verdict
 * is doubtful, late hand-ins, and decisions about earlier hand-ins. It also offers the confirmed
 * failures. It reads the results of any version.
 */

import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Corrections } from '../../grade/corrections.js';
import { type GradedItem, gradeOf, type ItemOutcome, isInapplicable } from '../../grade/grade.js';
import type { Rubric } from '../../grade/rubric.js';
import { readProject } from '../../program/submission/project-text.js';
import { truncate } from '../../report/event-text.js';
import { errorGroups } from '../../report/program-faults.js';
import { copyWarningsOf, logsPathOf, type ScenarioReport } from '../../run/outcome.js';
import { platformFacts } from '../hand-in-facts.js';
import { HandInRecord } from '../hand-in-record.js';
import { allOpenNote } from '../marks-table.js';
import { loadReports } from '../saved-grading.js';
import type { StudentSubmission } from '../uploads/find-submissions.js';
import { handInHash } from '../uploads/hand-in-hash.js';
import { deductionItems } from './deductions.js';
import { type SourceLine, sourceSearch } from './source-lines.js';
import { readStoredClass } from './stored-class.js';
import { type WrittenAnswer, writtenAnswer } from './written-answer.js';

/** An item of one student that staff should decide. */
export interface Question {
  readonly student: string;
  /** With the lab's own verdict, before any correction. */
  readonly item: GradedItem;
  /** Why staff is asked, in words that other students' questions can share. */
  readonly cause: string;
  /** What the outcomes of the item do not say: a doubt, why there are none, or what to mark. */
  readonly doubts: readonly string[];
  /** The folder of the student's report, if there is one. */
  readonly folder: string | undefined;
  /** What the student has handed in, by the names that the page shows. */
  readonly handIn: readonly { readonly name: string; readonly path: string }[];
  /** The outcomes that the question is about. */
  readonly findings: readonly Finding[];
  /** Whether a ruling for the course would decide the item. */
  readonly takesRuling: boolean;
  /** The hash of the hand-in, to which a decision is tied. */
  readonly handInHash?: string | undefined;
  /** What the student has written for an item that staff marks. */
  readonly answer?: WrittenAnswer;
  /** Whether the question is how many points to deduct. Its item then stands for the total. */
  readonly isDeduction?: true;
}

export interface Finding extends ItemOutcome {
  /** The path from the report to the scenario's folder. */
  readonly logs: string;
  /** The errors that the program printed in the scenario. */
  readonly errors: readonly string[];
  /** The lines that have the words of the evidence; undefined if the submission was not found. */
  readonly source: readonly SourceLine[] | undefined;
}

/** How the cause of a failure begins that stands unless staff overrules it. */
export const confirmedCause = 'Failed: ';

/** How the cause begins if the submission has no grade. */
export const noGradeCause = 'No grade: ';

export interface ClassQuestions {
  readonly students: readonly string[];
  readonly questions: readonly Question[];
  /** Whether there are draft grades. */
  readonly isDraft: boolean;
  readonly record: HandInRecord;
}

/** The cause of a question whose correction was made for an earlier hand-in. */
const outdatedCause = 'Handed in again after your decision';

/** @param out the folder of the results. */
export async function readQuestions(
  out: string,
  rubric: Rubric,
  submissions: readonly StudentSubmission[] = [],
  onProgress?: (done: number, all: number) => void,
  correctionsOf: (students: readonly string[]) => Corrections = () => new Map(),
): Promise<Result<ClassQuestions, string>> {
  const stored = readStoredClass(out, rubric);
  if (!stored.ok) return stored;
  const students = stored.value.map(({ student }) => student);
  const corrections = correctionsOf(students);
  const record = new HandInRecord(out);
  const facts = platformFacts(submissions, out);
  const questions: Question[] = [];
  let isDraft = false;
  for (const [index, { student, note, found }] of stored.value.entries()) {
    const { items = [], note: whyUngraded } = found?.row ?? {};
    const reports = found ? await loadReports(found.folder).catch(() => undefined) : [];
    if (reports === undefined) {
      return failure(`${found?.folder} is damaged: grade this student again with --again`);
    }
    const isUnjudged = items.every(({ open, isCorrected }) => open > 0 || isCorrected);
    const copies = copyWarningsOf(reports);
    const isReason = ![allOpenNote, ...copies].some((other) => whyUngraded?.startsWith(other));
    // A course stores no report without a grade.
    const isCourse = rubric.course !== undefined;
    const why = found === undefined ? note : !isCourse && isUnjudged && isReason && whyUngraded;
    const grade = gradeOf(student, rubric, reports, undefined, why ? [why] : []);
    const submission = submissions.find((one) => one.student === student);
    const search = found && searchOf(join(out, 'submissions', basename(found.folder)), submission);
    const subject = {
      student,
      folder: found?.folder,
      handIn: handInOf(out, submission, found?.folder),
      handInHash:
        record.handInOf(student) ?? (submission && (await handInHash(submission.uploads))),
      findings: [],
      takesRuling: false,
    };
    const outdated = record.outdatedOf(student, corrections);
    for (const item of grade.items.filter(({ points }) => points > 0)) {
      const reopened = outdated.includes(item.item) && outdatedCause;
      if (item.isMarkedByStaff) {
        const { items: tasks = [] } = rubric.course ?? {};
        const about = tasks.find(({ id }) => id === item.id)?.about;
        const answer = writtenAnswer(
          item.id,
          tasks,
          subject.handIn.map(({ path }) => path),
        );
        const cause = reopened || `To mark: ${item.item}`;
        questions.push({ ...subject, item, cause, doubts: about ? [about] : [], answer });
        continue;
      }
      const doubts = why
        ? [why]
        : [...item.outcomes.flatMap((one) => doubtsOf(one, reports)), ...copies];
      const cause =
        reopened || (why ? noGradeCause + generalized(why) : causeOf(item, doubts, found?.isDraft));
      if (!cause) continue;
      const findings = findingsOf(item, reports, search);
      const takesRuling = !why && isInapplicable(item);
      questions.push({ ...subject, item, cause, doubts, findings, takesRuling });
    }
    const { late } = facts.get(student) ?? {};
    const own = corrections.get(student);
    for (const item of deductionItems(rubric, late !== undefined, own, outdated)) {
      const cause = outdated.includes(item.item) ? outdatedCause : 'Late, as the platform says';
      const doubts = late ? [`The platform says: ${late}`] : [];
      questions.push({ ...subject, item, cause, doubts, isDeduction: true });
    }
    onProgress?.(index + 1, students.length);
    isDraft ||= found?.isDraft === true;
  }
  return success({ students, questions, isDraft, record });
}

/** The uploads are listed too, since a written report may lie beside the program's archive. */
function handInOf(out: string, submission?: StudentSubmission, reportFolder = '') {
  const { folderName = basename(reportFolder), uploads = [] } = submission ?? {};
  const unpacked = join(out, 'submissions', folderName);
  return [
    ...(folderName && existsSync(unpacked) ? [{ name: 'unpacked files', path: unpacked }] : []),
    ...uploads.flatMap(({ path, kind }) =>
      typeof kind === 'string' ? { name: basename(path), path } : [],
    ),
  ];
}

/** An archive was unpacked beside the reports, but a folder was graded where it is. */
function searchOf(unpacked: string, submission: StudentSubmission | undefined) {
  const uploaded = submission?.uploads.find(({ kind }) => kind === 'folder')?.path;
  const folder = existsSync(unpacked) ? unpacked : uploaded;
  return folder === undefined ? undefined : sourceSearch(readProject(folder));
}

function findingsOf(
  { outcomes }: GradedItem,
  reports: readonly ScenarioReport[],
  search: ReturnType<typeof searchOf>,
): Finding[] {
  const unmet = outcomes.filter(({ verdict }) => verdict !== 'pass');
  return (unmet.length > 0 ? unmet : outcomes).map((outcome) => {
    const own = reports.filter(({ id }) => id === outcome.scenario);
    const texts = outcome.evidence.flatMap((event) => ('text' in event ? event.text : []));
    const errors = errorGroups(own).groups.map(({ head }) => head);
    return {
      ...outcome,
      logs: own[0] ? logsPathOf(own[0]) : '',
      errors,
      source: search?.([...texts, ...(outcome.conversation?.slice(-1) ?? [])]),
    };
  });
}

/** A note that begins with the name of an expectation is about a failure that did not count. */
function doubtsOf({ scenario, name }: ItemOutcome, reports: readonly ScenarioReport[]) {
  const { notes = [] } = reports.find(({ id }) => id === scenario) ?? {};
  return notes.filter((note) => note.startsWith(`\`${name}\` costs no points`));
}

/** Undefined if the item has passed without a doubt. */
function causeOf(item: GradedItem, doubts: readonly string[], isDraft = false) {
  const { verdict, outcomes } = item;
  const alike = outcomes.filter((outcome) => outcome.verdict === verdict);
  const first = alike.find(({ isNotApplicable }) => !isNotApplicable) ?? alike[0];
  const saw = generalized(first?.saw ?? 'the scenario did not run');
  if (verdict === 'unknown') return `${isInapplicable(item) ? 'Not applicable' : 'Open'}: ${saw}`;
  if (verdict === 'fail' && isDraft) return `Failed in a draft grade: ${saw}`;
  const [doubt] = doubts;
  if (verdict === 'fail' && doubt === undefined) return confirmedCause + saw;
  const word = verdict === 'pass' ? 'Passed' : 'Failed';
  return (
    doubt && `${word}, but doubtful: ${generalized(doubt.replace(/^`\S+` costs no points: /, ''))}`
  );
}

const causeCharactersMax = 110;

/** The clause of a sentence that names its cause, without what differs between students. */
function generalized(sentence: string): string {
  const clauses = sentence
    .replace(/^not graded: /, '')
    .replace(/"[^"]*"|“[^”]*”/g, '"…"')
    .replace(/ \([^()]*\)/g, '')
    .replace(/\b(peer|seed|guest) \d+(?:(?:,| and) \1 \d+)*(?: and \d+ more)?/g, 'a $1')
    .replace(/\d+(?:[.:]\d+)*/g, 'N')
    .split(/; | · |\n/);
  const cause = clauses.find((clause) => /too busy|the adapter/.test(clause)) ?? clauses[0] ?? '';
  return truncate(cause.split(': ')[0] ?? '', causeCharactersMax);
}
