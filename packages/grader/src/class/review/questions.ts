/**
 * Finds what staff has to decide in the results of a class: the open items, and those whose verdict
 * is doubtful. It also offers the confirmed failures. It reads the results of any version.
 */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { parse } from 'csv-parse/sync';
import type { Corrections } from '../../grade/corrections.js';
import {
  type Correction,
  type GradedItem,
  gradeOf,
  type ItemOutcome,
  isInapplicable,
} from '../../grade/grade.js';
import { formatPoints } from '../../grade/points.js';
import { isNamed, type Rubric, wasNamed } from '../../grade/rubric.js';
import { normalizeName } from '../../grade/student-lookup.js';
import { readProject } from '../../program/submission/project-text.js';
import { truncate } from '../../report/event-text.js';
import { errorGroups } from '../../report/program-faults.js';
import { copyWarningsOf, logsPathOf, type ScenarioReport } from '../../run/outcome.js';
import { classFiles } from '../class-overview.js';
import { platformFacts } from '../hand-in-facts.js';
import { HandInRecord } from '../hand-in-record.js';
import { allOpenNote, type ClassRow } from '../marks-table.js';
import { loadReports, readSavedGrading } from '../saved-grading.js';
import type { StudentSubmission } from '../uploads/find-submissions.js';
import { handInHash } from '../uploads/hand-in-hash.js';
import { type SourceLine, sourceSearch } from './source-lines.js';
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
  const table = join(out, classFiles.table);
  const marks = attempt<Record<string, string>[]>(() =>
    parse(readFileSync(table), { bom: true, columns: true }),
  );
  if (marks?.[0]?.student === undefined)
    return failure(`${table} is damaged or has no student: grade the class again`);
  const titles = Object.keys(marks[0]).flatMap((one) => /^(.*) \([\d.]+\)$/s.exec(one)?.[1] ?? []);
  const strange = titles.find(
    (title) => !rubric.items.some((item) => isNamed(item, title) || wasNamed(item, title)),
  );
  if (strange !== undefined) {
    const fix = 'name the rubric of this class with --rubric, or grade it again';
    return failure(`the rubric "${rubric.title}" lacks the item "${strange}": ${fix}`);
  }
  const stored = storedGradings(join(out, 'reports'));
  const students = marks.map(
    ({ student = '' }) => stored.get(normalizeName(student))?.row.student ?? student,
  );
  const corrections = correctionsOf(students);
  const record = new HandInRecord(out);
  const facts = platformFacts(submissions, out);
  const questions: Question[] = [];
  let isDraft = false;
  for (const [index, student] of students.entries()) {
    const listed = marks[index] ?? {};
    const saved = stored.get(normalizeName(student));
    const found = saved && isInTable(saved.row, listed) ? saved : undefined;
    const { items = [], note: whyUngraded } = found?.row ?? {};
    const reports = found ? await loadReports(found.folder).catch(() => undefined) : [];
    if (reports === undefined) {
      return failure(`${found?.folder} is damaged: grade this student again with --again`);
    }
    const isUnjudged = items.every(({ open, isCorrected }) => open > 0 || isCorrected);
    const copies = copyWarningsOf(reports);
    const isReason = ![allOpenNote, ...copies].some((other) => whyUngraded?.startsWith(other));
    const isCourse = rubric.course !== undefined;
    const why =
      found === undefined ? listed.note : !isCourse && isUnjudged && isReason && whyUngraded;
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
    for (const name of deductionNames(corrections.get(student), outdated, late, rubric)) {
      const item = { item: name, points: grade.possible, earned: 0, shownBy: [], outcomes: [] };
      questions.push({
        ...subject,
        item: { ...item, verdict: 'unknown' },
        cause: outdated.includes(name) ? outdatedCause : 'Late, as the platform says',
        doubts: late ? [`The platform says: ${late}`] : [],
        isDeduction: true,
      });
    }
    onProgress?.(index + 1, marks.length);
    isDraft ||= found?.isDraft === true;
  }
  return success({ students, questions, isDraft, record });
}

/** The report of an earlier hand-in stays in its folder until the new one has a grade. */
function isInTable({ items }: ClassRow, listed: Readonly<Record<string, string>>): boolean {
  const judged = items.filter(({ open, isCorrected }) => open === 0 && !isCorrected);
  return judged.every(({ item, points }) => listed[`${item} (${formatPoints(points)})`] !== '');
}

/** The deductions to ask for: one for a late hand-in, and those made for an earlier hand-in. */
function deductionNames(
  own: ReadonlyMap<string, Correction> = new Map(),
  outdated: readonly string[],
  late: string | undefined,
  { items }: Rubric,
): Set<string> {
  const made = [...own].flatMap(([name, { isDeduction }]) => (isDeduction ? name : []));
  const usual = items.some((item) => isNamed(item, 'late')) ? 'late hand-in' : 'late';
  const forLateness = late && (made.find((name) => /\blate/i.test(name)) ?? usual);
  return new Set([
    ...made.filter((name) => outdated.includes(name)),
    ...(forLateness ? [forLateness] : []),
  ]);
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

/** The saved grades by the names of their students. */
function storedGradings(reports: string) {
  const folders = existsSync(reports) ? readdirSync(reports) : [];
  return new Map(
    folders.flatMap((name) => {
      const folder = join(reports, name);
      const graded = readSavedGrading(folder)?.graded;
      return graded ? [[normalizeName(graded.row.student), { ...graded, folder }] as const] : [];
    }),
  );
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
