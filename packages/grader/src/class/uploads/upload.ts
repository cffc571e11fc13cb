/** A file or folder that a student has submitted, as it is in the folder of the class. */
import { type Stats, statSync } from 'node:fs';
import { archivePattern } from './archive.js';
import type { FileNameInfo } from './student-names.js';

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
export function kindOf(path: string): Upload['kind'] {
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
