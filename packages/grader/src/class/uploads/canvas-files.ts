/**
 * Decides which files from Canvas belong to one student, and to which attempt. Their names alone do
 * not tell: `lab_2_1045_kim.zip` looks like a file from Canvas too. Files of two students must
 * never be combined.
 */
import type { FileNameInfo } from './student-names.js';
import { mayBeProgram, type Upload } from './upload.js';

/** A file, and what its name says. */
type CanvasFile = Upload & FileNameInfo & { readonly name: string };

/** Names of parts of a program, without their endings: no two students are called so. */
const partPattern = /^(seed|peer|node|client|server|main|config|util)(s|node|server|client)?$/;

/** The student's name for a file. Canvas appends `-1` to a file that was submitted again. */
export function originalName(file: string): string {
  return file.replace(/-\d+(?=\.\w+$)/, '');
}

/**
 * A key that all files of one submission share. A file that only looks like one from Canvas stays
 * alone, and so does each of several archives, unless one replaces the other.
 */
export function canvasKeyOf(file: CanvasFile, files: readonly CanvasFile[]): string {
  const { student, id, name } = file;
  const canvas = files.filter(({ canvasNumber }) => canvasNumber > 0);
  const own = canvas.filter((one) => one.student === student && one.id === id);
  // Canvas has exactly one number for each student.
  const alike = canvas.filter((one) => one.student === student || one.id === id);
  if (own.length !== alike.length) return name;
  const key = `${student}_${id}`;
  const attempts = attemptsOf(own);
  if (isOneProgram(own)) return key;
  const archives = attempts.at(-1)?.filter(({ kind }) => kind !== 'file') ?? [];
  if (archives.length > 1) return name;
  const isSure = attempts.length > 1 || student.startsWith('anon_') || own.length < canvas.length;
  return isSure ? key : name;
}

/**
 * A student's files by attempt, the last one at the end. A later attempt replaces all programs of
 * the earlier one: `seed-1.py` replaces `seed.py`.
 */
export function attemptsOf<F extends CanvasFile>(files: readonly F[]): (readonly F[])[] {
  const isRepeated = ({ file }: F): boolean => file !== originalName(file);
  const isReplaced = ({ file, canvasNumber }: F): boolean =>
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
function isOneProgram(files: readonly CanvasFile[]): boolean {
  const names = files.map(({ file }) => originalName(file).replace(/\..*$/, '').toLowerCase());
  return new Set(names.filter((name) => partPattern.test(name.replace(/[_-]/g, '')))).size > 1;
}
