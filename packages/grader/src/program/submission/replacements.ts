/**
 * Writes values into the sources of a program: the `replace` of its adapter. Only files in the
 * given folder are changed.
 */
import { readFile, realpath, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Adapter } from '../adapters/adapter.js';
import { fillPlaceholders, type PlaceholderValues } from '../adapters/placeholders.js';
import { isInside } from './submission-files.js';

/** `fix` names the file and says what to do. */
export interface NodeFolderError {
  readonly code: 'copy' | 'field' | 'outside' | 'replace';
  readonly fix: string;
}

export function outsideFolderError(path: string): NodeFolderError {
  return {
    code: 'outside',
    fix: `${path} lies outside the folder: name a file of the submission`,
  };
}

/** Whether a path, with links resolved, lies in the folder. */
export async function resolvesInside(folder: string, path: string): Promise<boolean> {
  const real = await realpath(path).catch(() => realpath(dirname(path)).catch(() => undefined));
  return real !== undefined && isInside(folder, real);
}

/** Replaces the texts in a copy of the program. */
export async function replaceAll(
  replacements: Adapter['replace'],
  values: PlaceholderValues,
  folder: string,
): Promise<Result<void, NodeFolderError>> {
  for (const { in: name, find, with: template } of replacements) {
    const path = join(folder, name);
    const replacement = fillPlaceholders(template, values);
    if (!replacement.ok)
      return failure({ code: 'field', fix: `${name}: ${replacement.error.fix}` });
    if (!(await resolvesInside(folder, path))) return failure(outsideFolderError(name));
    // Latin-1 maps every byte to a character, so the rest of the file is unchanged.
    const text = await readFile(path, 'latin1').catch(() => undefined);
    if (text === undefined) {
      return failure({ code: 'replace', fix: `there is no file ${name} to replace text in` });
    }
    const [from, to] = [find, replacement.value].map((one) => Buffer.from(one).toString('latin1'));
    const pieces = splitIgnoringLineEnds(text, from as string);
    if (pieces.length === 1) {
      const fix = `${name} does not contain ${JSON.stringify(find)}: write the exact text`;
      return failure({ code: 'replace', fix });
    }
    await writeFile(path, pieces.join(to), 'latin1');
  }
  return success(undefined);
}

/** Also matches the line ends of Windows. */
function splitIgnoringLineEnds(text: string, separator: string): string[] {
  const pieces = text.split(separator);
  return pieces.length > 1 ? pieces : text.split(separator.replace(/\r?\n/g, '\r\n'));
}
