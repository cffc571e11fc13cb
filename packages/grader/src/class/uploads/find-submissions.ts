/**
 * Finds the submissions in the folder of a class: folders, archives and single files, combined into
 * one submission for each student. Some platforms export every attempt; only the last one counts.
 */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { isSystemName } from '../../program/submission/submission-files.js';
import { archivePattern } from './archive.js';
import { attemptsOf, canvasKeyOf } from './canvas-files.js';
import { type FileNameInfo, folderNames, parseFileName } from './student-names.js';
import { kindOf, mayBeProgram, type Upload } from './upload.js';

/** Files that staff keep beside the submissions. */
const staffPattern = /^\.|\.(ya?ml|csv)$/i;
/** Moodle puts text that was typed into its page into a folder of its own. */
const typedPattern = /_assignsubmission_onlinetext(_|$)/;

/** One submission. */
export interface StudentSubmission {
  readonly student: string;
  /** A name for folders; see {@link folderNames}. */
  readonly folderName: string;
  /** Folder names that earlier versions used, which took each file for a submission. */
  readonly formerFolders: readonly string[];
  /** Other names that staff may use: those of its files, with and without their extensions. */
  readonly aliases: readonly string[];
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
  const groups = new Map<string, NamedUpload[]>();
  for (const file of files) {
    const key = submissionKeyOf(file, files);
    groups.set(key, [...(groups.get(key) ?? []), file]);
  }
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
      formerNames: [...all.map(({ name }) => name), ...aliases, student, student.normalize('NFD')],
      otherAttempts: attempts.length - 1,
      uploads: uploaded.length > 0 ? uploaded : attempt,
    };
  });
  const folders = folderNames(submissions.map(({ student }) => student));
  const taken = new Set(folders.values());
  return submissions
    .map(({ formerNames, ...one }) => ({
      ...one,
      folderName: folders.get(one.student) ?? one.student,
      formerFolders: formerNames
        .flatMap((name) => [...folderNames([name]).values()])
        .filter((name) => !taken.has(name)),
    }))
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
