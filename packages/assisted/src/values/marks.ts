/**
 * Finds the values that the lab knows in a text: addresses of nodes, times, and numbers. What is
 * left is the program's own wording, the same in all messages of a kind.
 */
import type { Address } from '@hearsay/common/address';
import type { NodeName } from '@hearsay/grader/history/run-event';
import { compactTime } from '../adapters/template.js';

export interface Mark {
  /** `clock`: a time as people write it; `time`: seconds or more since the epoch. */
  readonly kind: 'words' | 'ip' | 'port' | 'time' | 'clock' | 'number' | 'hash';
  readonly text: string;
  /** Of a port. */
  readonly node?: NodeName;
}

/** What the lab knows about the run. */
export interface KnownValues {
  readonly nodes: ReadonlyMap<NodeName, Address>;
  /** Milliseconds since the epoch, when the text was written or soon after, if that is known. */
  readonly wallMs?: number;
}

const timeOfDay =
  String.raw`\d\d?(?::\d\d?:\d\d?|(?:(?<joint>[.-])\d\d\k<joint>|->\d\d[:.])\d\d)` +
  String.raw`(?:[.,]\d{1,9})?(?: ?[AaPp][Mm])?`;
const date = String.raw`(?:\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]\d{4})`;
/** As C's `asctime` and Java's `Date` write it. */
const namedDate =
  String.raw`(?:[A-Z][a-z]{2},? )?(?:Jan|Feb|Ma[ry]|Apr|Ju[nl]|Aug|Sep|Oct|Nov|Dec) [ \d]\d ` +
  String.raw`\d\d:\d\d:\d\d(?: [A-Z]{3,4}(?= \d{4}))?(?: 20\d\d(?!\d))?`;
const uuid = String.raw`[\da-f]{8}(?:-[\da-f]{4}){3}-[\da-f]{12}`;
const clock = `${compactTime}|(?:${date}[T ,_-]{1,2})?${timeOfDay}`;
const valuePattern = new RegExp(
  [
    `(?<named>${namedDate})`,
    String.raw`(?<![\w.])(?<clock>${clock})(?![\d.]*\d)`,
    String.raw`(?<![\w.])(?<ip>localhost|\d{1,3}(?:\.\d{1,3}){3})(?![\w.]*\w\.?\d)`,
    String.raw`(?<!\w)(?<hash>${uuid}|(?=[\da-f]*\d)(?=[\da-f]*[a-f])[\da-f]{8,128})(?!\w)`,
    String.raw`(?<![\d.])(?<number>(?:(?<=[\s[(])-)?\d+(?:\.\d+)?)(?!\.?\d)`,
    // No digit is ever taken for wording, whatever values have run together.
    String.raw`\d+(?:\.\d+)*`,
  ].join('|'),
  'g',
);

const secondsPerQuarter = 900;
/** Programs and the lab may read the clock a little apart. */
const secondsApartMax = 120;
const dayMs = 86_400_000;

export function isTime({ kind }: Mark): boolean {
  return kind === 'time' || kind === 'clock';
}

export function marksIn(text: string, known: KnownValues): Mark[] {
  const ports = new Map(known.nodes.entries().map(([node, { port }]) => [String(port), node]));
  const marks: Mark[] = [];
  let from = 0;
  for (const match of text.matchAll(valuePattern)) {
    const [value] = match;
    const found = marksFor(value, match.groups ?? {}, ports, known.wallMs);
    if (match.index > from) marks.push({ kind: 'words', text: text.slice(from, match.index) });
    marks.push(...found);
    from = match.index + value.length;
  }
  if (from < text.length) marks.push({ kind: 'words', text: text.slice(from) });
  return marks;
}

function marksFor(
  text: string,
  groups: Readonly<Record<string, string | undefined>>,
  ports: ReadonlyMap<string, NodeName>,
  wallMs: number | undefined,
): Mark[] {
  if (groups.named !== undefined) return [{ kind: 'clock', text }];
  if (groups.hash !== undefined) return [{ kind: 'hash', text }];
  if (groups.ip !== undefined) return [{ kind: 'ip', text }];
  if (groups.clock !== undefined) return [{ kind: isNow(text, wallMs) ? 'clock' : 'number', text }];
  const node = ports.get(text);
  if (node !== undefined) return [{ kind: 'port', text, node }];
  if (isEpoch(text, wallMs)) return [{ kind: 'time', text }];
  // A port may touch its IP, or a count, as in messages that are numbered 600101, 600102, …
  for (const [digits, node] of ports) {
    const [before = '', after] = text.split(digits);
    const port = { kind: 'port', text: digits, node } as const;
    if (before === '' && /^\d{1,6}$/.test(after ?? ''))
      return [port, { kind: 'number', text: after ?? '' }];
    if (after === '' && /^\d+(?:\.\d{1,3}){3}$/.test(before))
      return [{ kind: 'ip', text: before }, port];
  }
  return [{ kind: 'number', text }];
}

/** The program's time zone may differ by quarters of an hour. */
function isNow(text: string, wallMs: number | undefined): boolean {
  if (wallMs === undefined) return true;
  const [, minutes, seconds] =
    /\d(?:[:.-]|->)(\d\d?)[:.-](\d\d?)(?:[.,]\d+)?(?: ?[AaPp][Mm])?$/.exec(text) ??
    /(\d\d)(\d\d)(?:\.\d+)?$/.exec(text) ??
    [];
  const read = Number(minutes) * 60 + Number(seconds);
  const now = (wallMs / 1_000) % 3_600;
  const apart = Math.abs(read - now) % secondsPerQuarter;
  return Math.min(apart, secondsPerQuarter - apart) <= secondsApartMax;
}

/** In seconds, or in thousandths, millionths or billionths of them. */
function isEpoch(number: string, wallMs: number | undefined): boolean {
  if (wallMs === undefined) return /^(?:1[5-9]|2\d)\d{8}(?:\d{3}){0,3}(?:\.|$)/.test(number);
  const value = Number(number);
  return [1e-3, 1, 1e3, 1e6].some((perMs) => Math.abs(value / perMs - wallMs) < dayMs);
}
