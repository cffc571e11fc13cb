/** Reads the data file of a seed or a peer, and tells damage from the traces of a crash. */
import { statSync } from 'node:fs';
import type { Lines, ParsedJournal } from '@hearsay/common/node/journal';
import type { LineProblem, Result } from '@hearsay/common/result';
import { numberedLines, savedCountIn, verify } from './files/checksums.js';
import { describeProblem, readJournal } from './files/journal-file.js';
import { endsUncountedHeading } from './migrations/data-file.js';
import { StartError, valueOrThrow } from './start-error.js';

export const otherFolder = 'name another folder with --data-dir';

export interface DataFormat<Data> {
  readonly header: string;
  readonly bytesMax: number;
  /** Matches the names of the files for all ports. */
  readonly namePattern: RegExp;
  /** Whether users may edit the file, so that a wrong checksum or no content stops no start. */
  readonly isEditable: boolean;
  parse(text: Buffer): Result<ParsedJournal<Data>, LineProblem>;
  /** The lines with which the file is written anew. */
  textOf(data: Data): Lines;
  /** Whether the data has all that the other data has. */
  includes(data: Data, other: Data): boolean;
  /** Adds what the node needs for its start. @returns whether that has changed the data. */
  complete?(data: Data): boolean;
  /** Whether the file with this name is known to belong to another node. */
  isOfOtherNode?(name: string): boolean;
  /** The node merges the unused files with such names into its own, and then deletes them. */
  readonly inherits?: { readonly namePattern: RegExp; merge(data: Data, other: Data): void };
  /** What it means for the user if the file is empty, is cut off, or cannot be written. */
  readonly effects: Readonly<Record<'empty' | 'torn' | 'unwritable', string>>;
}

/** A missing file gives empty data. Throws a {@link StartError} or a system error. */
export function loadContent<Data>(path: string, format: DataFormat<Data>) {
  const stats = statSync(path, { throwIfNoEntry: false });
  const found = valueOrThrow(readJournal(path, format.bytesMax, otherFolder), 'INVALID_FILE');
  const { text = Buffer.alloc(0) } = found;
  const saved = savedCountIn(text)?.value;
  const { sums, wrong } = verify(text);
  // A power failure can leave holes in the changes after the last sync.
  const holeLine = saved !== undefined && sums.count >= saved ? wrong?.from : undefined;
  const parsed = format.parse(linesBefore(text, holeLine));
  if (!parsed.ok) throw new StartError('INVALID_FILE', describeProblem(path, parsed.error));
  const { data, tornLine = holeLine } = parsed.value;
  const torn = `${path}:${tornLine}: a crash or a full disk has cut off ${format.effects.torn}`;

  let damage: string | undefined;
  if (wrong !== undefined && holeLine === undefined) {
    damage = `${path}:${wrong.from}: the file is damaged or was edited, up to line ${wrong.to}`;
    const fix = 'restore a copy, move it away, or delete its "# sum" lines to use it as it is';
    if (!format.isEditable) throw new StartError('INVALID_FILE', `${damage}: ${fix}`);
  } else if (sums.count < (saved ?? 0)) {
    const effect = 'confirmed changes may be lost: restore a copy if no other node has them';
    damage = `${path}: the file is damaged, because its end is cut off, and ${effect}`;
  } else if (stats !== undefined && saved === undefined && isBlank(text)) {
    damage = `${path}: the file is empty, so ${format.effects.empty}`;
    if (!format.isEditable) throw new StartError('INVALID_FILE', damage);
  } else if (tornLine !== undefined && (saved === undefined || holeLine !== undefined)) {
    damage = `${torn}; if neither has happened, the file is damaged`;
  }
  const isUtf8WithLineFeeds = text.length === stats?.size && text.includes(0x0a);
  return {
    path,
    stats,
    data,
    isDamaged: damage !== undefined,
    warning: damage ?? (tornLine === undefined ? undefined : torn),
    /** The part of the file to which changes can be appended, if there is one. */
    intact: damage === undefined && isUtf8WithLineFeeds ? linesBefore(text, tornLine) : undefined,
  };
}

function linesBefore(text: Buffer, end: number | undefined): Buffer {
  if (end === undefined) return text;
  for (const { number, at } of numberedLines(text)) if (number === end) return text.subarray(0, at);
  return text;
}

/** Whether a file ends within its heading. */
function isBlank(text: Buffer): boolean {
  return !numberedLines(text).some(({ line }) => /^[^#]/.test(line) || endsUncountedHeading(line));
}
