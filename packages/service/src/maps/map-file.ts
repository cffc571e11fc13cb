/**
 * The format of a peer's data file (`--data-dir`). It begins with one delta that has all lasting
 * entries, and grows by further deltas. A delta counts only with its `end` line, so a crash never
 * leaves half of one. That line is `["end",HORIZON]`, and wire/map-delta.ts has the others. Lines
 * that begin with `#` hold a running checksum, the number of saved changes, and the file's ID.
 */
import { sumOf } from '@hearsay/common/averages';
import { formatProblem, type Journal, type ParsedJournal } from '@hearsay/common/node/journal';
import { failure, type LineProblem, type Result, success } from '@hearsay/common/result';
import type { ServiceLimits } from '../limits.js';
import { type Delta, DeltaReader, linesIn, linesOf } from '../wire/map-delta.js';
import { Replica } from './replica.js';

export interface MapStore {
  readonly data: Replica;
  readonly file: Journal;
}

export const mapFileHeader = `# Hearsay peer data, format 1
# Do not edit this. To change an entry, use "hearsay map".
`;

const idPattern = /^# ID ([0-9a-f]{32})$/;
const endPattern = /^\["end",(\d{1,16})\]$/;
const damaged = 'the file is damaged; restore a copy, or move it away to get the maps from others';

export function deltaText({ parts, horizon = 0 }: Delta, head = ''): Buffer {
  const lasting = parts.filter(({ writer }) => writer.holder === undefined);
  const end = `["end",${horizon}]\n`;
  const bytes = Buffer.allocUnsafe(
    head.length + sumOf(linesOf(lasting), Buffer.byteLength) + end.length,
  );
  let at = bytes.write(head);
  for (const line of linesOf(lasting)) at += bytes.write(line, at);
  bytes.write(end, at);
  return bytes;
}

export function replicaText(replica: Replica): Buffer {
  const idLine = replica.fileId === undefined ? '' : `# ID ${replica.fileId}\n`;
  return deltaText(replica.deltaAfter(new Map()), idLine);
}

/** Never throws. */
export function parseMapFile(
  bytes: Buffer,
  limits: ServiceLimits,
): Result<ParsedJournal<Replica>, LineProblem> {
  const data = new Replica(limits);
  let reader = new DeltaReader();
  let number = 0;
  let hasDelta = false;
  let tornLine: number | undefined;
  let problem: LineProblem | undefined;
  for (const whole of linesIn(bytes)) {
    number += 1;
    const line = whole.trim();
    const place = { line: number, text: line.slice(0, limits.quotedCharactersMax) };
    const fix = number === 1 ? formatProblem(line, 'peer', 1) : undefined;
    if (fix !== undefined) return failure({ ...place, fix });
    data.fileId ??= idPattern.exec(line)?.[1];
    if (line === '' || line.startsWith('#')) continue;
    const [, horizon] = endPattern.exec(line) ?? [];
    if (horizon === undefined) {
      tornLine ??= number;
      if (!reader.add(line)) problem ??= { ...place, fix: damaged };
      continue;
    }
    if (problem !== undefined) return failure(problem);
    data.merge({ parts: reader.parts, horizon: Number(horizon) });
    reader = new DeltaReader();
    hasDelta = true;
    tornLine = undefined;
  }
  // No crash can cut off the first delta, since the file gets its name only when that is written.
  if (hasDelta || number === 0) return success({ data, tornLine });
  return failure(problem ?? { line: number + 1, text: '', fix: damaged });
}
