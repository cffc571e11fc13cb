/** Finds the files in a hand-in that an item of staff is about, such as ANSWER.md. */

import { basename, join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import type { Course } from '../../grade/course-file.js';
import { filesBelow, isFile } from '../../program/submission/program-folder.js';
import { textOf } from '../../program/submission/project-text.js';
import { originalName } from '../uploads/find-submissions.js';
import { parseFileName } from '../uploads/student-names.js';

export interface WrittenFile {
  readonly name: string;
  /** The part of the hand-in that has it, and its path there. That is empty for a single file. */
  readonly part: string;
  readonly path: string;
  /** It is empty for a document such as a PDF. */
  readonly text: string;
}

export interface WrittenAnswer {
  /** The files that the item asks for, if it names any. */
  readonly expected: readonly string[];
  readonly files: readonly WrittenFile[];
}

const namedFilePattern = /[\p{L}\p{N}_-]+\.(?:md|txt|pdf|docx?|odt)\b/giu;
const textPattern = /^[^.]+$|\.(md|markdown|txt|text|rst|tex)$/i;
const documentPattern = /\.(pdf|docx?|odt|rtf|pages|html?)$/i;
/** The handout asks for this file. */
const usualFile = 'ANSWER.md';
const filesMax = 3;

/** Students also hand in `answers.txt`, or `ANSWER.md.txt` from an editor that hides endings. */
function stemOf(name: string): string {
  return originalName(name)
    .toLowerCase()
    .replace(/s?(\..*)?$/, '');
}

/** @param parts the paths of the hand-in's folders and files. */
export function writtenAnswer(
  id: string | undefined,
  items: NonNullable<Course['items']>,
  parts: readonly string[],
): WrittenAnswer {
  const textsOf = (item?: (typeof items)[number]) => `${item?.id} ${item?.title} ${item?.about}`;
  const own = textsOf(items.find((item) => item.id === id));
  const isQuestion = (texts: string) => /A15|answer|question/i.test(texts);
  const expected = own.match(namedFilePattern) ?? (isQuestion(own) ? [usualFile] : []);
  const isUsualFree = !items.map(textsOf).some(isQuestion);
  const stems = [...expected, id ?? [], isUsualFree ? usualFile : []].flat().map(stemOf);
  const files = parts.flatMap((part) => {
    const paths = isFile(part) ? [''] : filesBelow(part);
    return paths.flatMap((path): WrittenFile[] => {
      const name = path === '' ? parseFileName(basename(part)).file : basename(path);
      if (!stems.includes(stemOf(name))) return [];
      if (documentPattern.test(name)) return [{ name, part, path, text: '' }];
      if (!textPattern.test(name)) return [];
      const [parent, file] = path ? [part, path] : [join(part, '..'), basename(part)];
      return [{ name, part, path, text: attempt(() => textOf(parent, file)) ?? '' }];
    });
  });
  // An upload may have been copied among the unpacked files.
  const distinct = Map.groupBy(files, ({ name, text }) => text || stemOf(name));
  return {
    expected,
    files: [...distinct.values()].flatMap(([first]) => first ?? []).slice(0, filesMax),
  };
}
