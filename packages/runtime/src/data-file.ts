/** Opens the file that a seed or a peer keeps in its `--data-dir`. */
import type { ParsedJournal } from '@hearsay/common/node/journal';
import type { LineProblem, Result } from '@hearsay/common/result';
import { describeProblem, JournalFile, readJournal } from './files/journal-file.js';
import { describeError } from './files/system-error.js';
import { StartError, valueOrThrow } from './start-error.js';

export interface DataFile<Data> {
  readonly path: string;
  readonly data: Data;
  readonly file: JournalFile;
}

interface DataFormat<Data> {
  readonly header: string;
  readonly bytesMax: number;
  parse(text: Buffer): Result<ParsedJournal<Data>, LineProblem>;
  /** The lines with which the file is written anew. */
  textOf(data: Data): string;
  /** What it means for the user if the file is empty, is cut off, or cannot be written. */
  readonly effects: Readonly<Record<'empty' | 'torn' | 'unwritable', string>>;
}

/** Throws a {@link StartError}. */
export function openDataFile<Data>(
  path: string,
  warn: (line: string) => void,
  { header, bytesMax, parse, textOf, effects }: DataFormat<Data>,
): DataFile<Data> {
  const alternative = 'name another folder with --data-dir';
  try {
    const found = valueOrThrow(readJournal(path, bytesMax, alternative), 'INVALID_FILE');
    const parsed = parse(found.text ?? Buffer.alloc(0));
    if (!parsed.ok) throw new StartError('INVALID_FILE', describeProblem(path, parsed.error));
    const { data, tornLine } = parsed.value;
    if (found.text?.length === 0) warn(`${path}: the file is empty, so ${effects.empty}`);
    const file = new JournalFile(found.path, header, textOf(data), (error) => {
      const problem = `${error}: ${effects.unwritable} until the file can be written`;
      warn(`${path}: ${error === undefined ? 'it can be written again' : problem}`);
    });
    if (tornLine !== undefined)
      warn(`${path}:${tornLine}: a crash or a full disk has cut off ${effects.torn}`);
    return { path, data, file };
  } catch (error) {
    if (error instanceof StartError) throw error;
    const line = `${path}: ${describeError(error)}: change that, or ${alternative}`;
    throw new StartError('INVALID_FILE', line);
  }
}
