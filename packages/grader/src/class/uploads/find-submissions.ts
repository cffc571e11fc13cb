/**
 * Finds the submissions in the folder of a class: folders, archives and single files, combined into
 * one submission for each student. Some platforms export every attempt; only the last one counts.
 */

import { readdirSync, type Stats, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { NamedSubmission } from '../../grade/student-lookup.js';
import { isSystemName } from '../../program/submission/submission-files.js';
import { archivePattern } from './archive.js';
import { type FileNameInfo, folderNames, parseFileName } from './student-names.js';

/** Files that staff keep beside the submissions. */
const staffPattern = /^\.|\.(ya?ml|csv)$/i;
/** Moodle puts text that was typed into its page into a folder of its own. */
const typedPattern = /_assignsubmission_onlinetext(_|$)/;

/** One submission. */
export interface StudentSubmission extends NamedSubmission {
  /** A name for folders; see {@link folderNames}. */
  readonly folderName: string;
  readonly uploads: readonly Upload[];
  /** Number of other attempts, which do not count. */
  readonly otherAttempts: number;
}

/** An upload with what its name says. */
interface NamedUpload extends Upload, FileNameInfo {
  readonly name: string;
}

/**
 * Finds the submissions, sorted by name.
 *
 * @param except a folder to ignore, such as that of the reports.
 */
export function findSubmissions(folder: string, except: string): StudentSubmission[] {
  const names = readdirSync(folder).toSorted();
  const files = names.flatMap((name): NamedUpload[] => {
    const label = parseFileName(name);
    // A name in a platform's form belongs to a student's file, except for the adapter of such a
    // file.
    const isAdapter = name.endsWith('.yaml') && names.includes(name.slice(0, -'.yaml'.length));
    const isStaffs = staffPattern.test(name) && (label.id === '' || isAdapter);
    const path = join(folder, name);
    if (isStaffs || isSystemName(name) || resolve(path) === resolve(except)) return [];
    return [{ ...label, name, path, kind: kindOf(path) }];
  });
  const groups = Map.groupBy(files, (file) => submissionKeyOf(file, files));
  const students = [...groups.values()].map(([first]) => first?.student ?? '');
  const submissions = [...groups.values()].map((all, index) => {
    const attempts = attemptsIn(all);
    const attempt = attempts.findLast((one) => one.some(mayBeProgram)) ?? attempts.at(-1) ?? [];
    const uploaded = attempt.filter(({ name }) => !typedPattern.test(name));
    const aliases = all.flatMap(({ name }) => aliasesOf(name));
    const student = students[index] as string;
    const isOnly = students.filter((one) => one === student).length === 1;
    return {
      student: isOnly ? student : (aliases[0] ?? student),
      aliases,
      otherAttempts: attempts.length - 1,
      uploads: uploaded.length > 0 ? uploaded : attempt,
    };
  });
  const folders = folderNames(submissions.map(({ student }) => student));
  return submissions
    .map((one) => ({ ...one, folderName: folders.get(one.student) ?? one.student }))
    .toSorted((a, b) => (a.student < b.student ? -1 : 1));
}

function aliasesOf(fileName: string): string[] {
  const name = fileName.normalize('NFC');
  return [name, name.replace(archivePattern, '')];
}

/** A key that all files of one submission share. */
function submissionKeyOf(file: NamedUpload, files: readonly NamedUpload[]): string {
  if (file.canvasNumber > 0) return canvasKeyOf(file, files);
  return file.id === '' ? file.name : `${file.student}_${file.id}`;
}

/** The files by attempt, the last one at the end. */
function attemptsIn(files: readonly NamedUpload[]): (readonly NamedUpload[])[] {
  const times = [...new Set(files.map(({ attempt }) => attempt))].toSorted();
  return times.flatMap((time) => attemptsOf(files.filter(({ attempt }) => attempt === time)));
}

/**
 * Files that are not programs: documents, pictures, tables, videos, and archives of other kinds.
 */
const nonProgramPattern =
  /\.(pdf|docx?|odt|rtf|pages|txt|md|html?|png|jpe?g|gif|mp4|mov|pptx?|xlsx?|csv|log|rar|7z|xz|bz2|gz)$/i;

/** A file or folder of a submission. */
export interface Upload extends Pick<FileNameInfo, 'file' | 'canvasNumber'> {
  readonly path: string;
  /** Its kind; an explanation if it cannot be read, such as a named pipe. */
  readonly kind: 'folder' | 'archive' | 'file' | { readonly odd: string };
}

/** Whether it may be or contain a program. */
export function mayBeProgram({ kind, file }: Pick<Upload, 'kind' | 'file'>): boolean {
  return kind !== 'file' || !nonProgramPattern.test(file);
}

/** What a path leads to. */
function kindOf(path: string): Upload['kind'] {
  try {
    const status = statSync(path);
    if (status.isDirectory()) return 'folder';
    if (!status.isFile()) return { odd: `it is ${oddKindOf(status)}, not a file` };
    return archivePattern.test(path) ? 'archive' : 'file';
  } catch (error) {
    return { odd: `it cannot be read: ${(error as Error).message}` };
  }
}

/** Opening one of these could block or never end. */
function oddKindOf(status: Stats): string {
  if (status.isFIFO()) return 'a named pipe';
  return status.isSocket() ? 'a socket' : 'a device';
}

/** Names of parts of a program, without their endings: no two students are called so. */
const partPattern = /^(seed|peer|node|client|server|main|config|util)(s|node|server|client)?$/;

/** The student's name for a file. Canvas appends `-1` to a file that was submitted again. */
export function originalName(file: string): string {
  return file.replace(/-\d+(?=\.\w+$)/, '');
}

/**
 * Decides which files from Canvas belong to one student, and to which attempt. Their names alone do
 * not tell: `lab_2_1045_kim.zip` looks like a file from Canvas too. Files of two students must
 * never be combined.
 *
 * A key that all files of one submission share. A file that only looks like one from Canvas stays
 * alone, and so does each of several archives, unless one replaces the other.
 */
function canvasKeyOf(file: NamedUpload, files: readonly NamedUpload[]): string {
  const { student, id, name } = file;
  const canvas = files.filter(({ canvasNumber }) => canvasNumber > 0);
  const own = canvas.filter((one) => one.student === student && one.id === id);
  // Canvas has exactly one number for each student.
  if (canvas.some((one) => one.id === id && one.student !== student)) return name;
  const key = `${student}_${id}`;
  const attempts = attemptsOf(own);
  if (isOneProgram(own)) return key;
  // Two students may have one name, but so have `lab_1_…` and `lab_2_…`.
  const hasNamesake = canvas.some((one) => one.student === student && one.id !== id);
  if (hasNamesake && attempts.at(-1)?.filter(mayBeProgram).length !== 1) return name;
  const archives = attempts.at(-1)?.filter(({ kind }) => kind !== 'file') ?? [];
  if (archives.length > 1) return name;
  const isSure = attempts.length > 1 || student.startsWith('anon_') || own.length < canvas.length;
  return isSure ? key : name;
}

/**
 * A student's files by attempt, the last one at the end. A later attempt replaces all programs of
 * the earlier one: `seed-1.py` replaces `seed.py`.
 */
function attemptsOf(files: readonly NamedUpload[]): (readonly NamedUpload[])[] {
  const isRepeated = ({ file }: NamedUpload): boolean => file !== originalName(file);
  const isReplaced = ({ file, canvasNumber }: NamedUpload): boolean =>
    files.some(
      (one) =>
        isRepeated(one) &&
        one.canvasNumber > canvasNumber &&
        originalName(one.file) === originalName(file),
    );
  const last = Math.max(0, ...files.filter(isReplaced).map(({ canvasNumber }) => canvasNumber));
  const earlier = files.filter(({ canvasNumber }) => canvasNumber <= last);
  const later = files.filter(({ canvasNumber }) => canvasNumber > last);
  // A student's own `node.py` and `node-1.py` are usually beside other files.
  const areAttempts =
    last > 0 &&
    earlier.filter(mayBeProgram).every(isReplaced) &&
    later.filter(mayBeProgram).every(isRepeated);
  return areAttempts ? [...attemptsOf(earlier), later] : [files];
}

/** Whether at least two of the files are called like parts of one program. */
function isOneProgram(files: readonly NamedUpload[]): boolean {
  const names = files.map(({ file }) => originalName(file).replace(/\..*$/, '').toLowerCase());
  return new Set(names.filter((name) => partPattern.test(name.replace(/[_-]/g, '')))).size > 1;
}
