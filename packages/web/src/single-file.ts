/**
 * Writes the page with its data as one file. If not all lines fit, it keeps the evidence of
 * verdicts, then notable lines, then whole messages, and says what it left out.
 */
import { gzipSync } from 'node:zlib';
import { failure, type Result, success } from '@hearsay/common/result';
import { noMessage } from './model/line-index.js';
import { type EventKind, eventKinds, isNotable } from './model/network-event.js';
import type { PackedLine, PackedRun } from './model/packed-run.js';
import type { Overview } from './model/source.js';
import { pageDocument } from './page-document.js';
import type { Run } from './read/events-file.js';

export interface SingleFile {
  readonly html: string;
  /** Sentences; the page shows them too. */
  readonly leftOut: readonly string[];
}

/** What mail servers accept. */
const fileBytesMax = 10_000_000;
/** About what fits, and what a browser unpacks in a second or two. */
const linesMax = 250_000;
/** Spans and marks take a quarter of the room of a line. */
const factsPerLine = 4;

export function singleFile(
  title: string,
  runs: readonly Run[],
  bytesMax = fileBytesMax,
): Result<SingleFile, string> {
  const longest = Math.max(0, ...runs.map(({ recording }) => recording.index.length));
  for (let limit = Math.min(linesMax, longest); ;) {
    const packed = runs.map((run) => packRun(run, limit));
    const { html } = pageDocument({
      title,
      runs,
      packedRuns: packed.map(({ run }) => gzipSync(JSON.stringify(run)).toString('base64')),
    });
    const bytes = Buffer.byteLength(html);
    if (bytes <= bytesMax) {
      const leftOut = packed.flatMap(({ leftOut }, index) =>
        leftOut.map((text) => (runs.length > 1 ? `${runs[index]?.id}: ${text}` : text)),
      );
      return success({ html, leftOut });
    }
    if (limit === 0)
      return failure('the verdicts alone are too large for one file: watch one scenario');
    limit = Math.floor(limit * Math.min(0.8, (0.9 * bytesMax) / bytes));
  }
}

function packRun(run: Run, limit: number): { run: PackedRun; leftOut: string[] } {
  const { recording } = run;
  const { index, texts } = recording;
  const whole = recording.overview(false);
  const { rows, leftOut } = chooseRows(run, limit);
  const factsMax = factsPerLine * Math.max(limit, 1_000);
  const isShortened = whole.spans.length + whole.marks.length > factsMax;
  if (isShortened) leftOut.push('The file ends before the logs do: they have too many changes.');
  const finish = (overview: Overview): Overview => ({
    ...(isShortened ? shorten(overview, factsMax) : overview),
    isLive: false,
    notes: [...overview.notes, ...leftOut],
  });
  const alignedTimes = recording.times(true);
  const lines = rows.map((row): PackedLine => {
    const { id, place, text, note = '' } = texts.read(row);
    const atMs = index.times[row] as number;
    return [
      atMs,
      atMs - (alignedTimes[row] as number),
      eventKinds[index.kinds[row] as number] as EventKind,
      index.nodeAt(row),
      index.otherAt(row),
      index.messages[row] as number,
      id,
      place === id ? '' : place,
      text,
      note,
    ];
  });
  // Then the lines of one message are near each other, and compress to a third.
  lines.sort(([aMs, aAheadMs], [bMs, bAheadMs]) => aMs - aAheadMs - (bMs - bAheadMs));
  const aligned = whole.clocks.length > 0 ? finish(recording.overview(true)) : undefined;
  return { run: { raw: finish(whole), aligned, lines }, leftOut };
}

/** Samples each sort of line evenly. A message is kept with all its receipts, or not at all. */
function chooseRows({ recording, verdicts }: Run, limit: number) {
  const { index, texts } = recording;
  const evidence = new Set(verdicts.flatMap((one) => one.evidence.map((id) => texts.rowOf(id))));
  const citedMessages = new Set([...evidence].map((row) => index.messages[row ?? -1]));
  const sortNamed = (name: string) => ({ name, total: 0, share: 1, seen: 0, kept: 0 });
  const notable = sortNamed('notable lines');
  const gossip = sortNamed('lines about gossip');
  const other = sortNamed('other lines');
  const sortOf = (row: number) =>
    isNotable(index.kinds[row] as number)
      ? notable
      : index.messages[row] === noMessage
        ? other
        : gossip;
  for (let row = 0; row < index.length; row += 1) sortOf(row).total += 1;
  let room = limit;
  for (const sort of [notable, gossip, other]) {
    // Notable lines leave half of the room for gossip, if it needs that.
    const own = sort === notable ? room - Math.min(gossip.total, room / 2) : room;
    sort.share = sort.total <= own ? 1 : own / sort.total;
    room = Math.max(0, room - Math.min(sort.total, own));
  }
  const rows: number[] = [];
  for (let row = 0; row < index.length; row += 1) {
    const sort = sortOf(row);
    const message = index.messages[row] as number;
    sort.seen += 1;
    const number = sort === gossip ? message + 1 : sort.seen;
    const isSampled = Math.floor(number * sort.share) > Math.floor((number - 1) * sort.share);
    if (!isSampled && !evidence.has(row) && !(sort === gossip && citedMessages.has(message)))
      continue;
    rows.push(row);
    sort.kept += 1;
  }
  const format = (count: number) => count.toLocaleString('en-US');
  const parts = [notable, gossip, other]
    .filter(({ kept, total }) => kept < total)
    .map(({ name, kept, total }) => `${format(total - kept)} of ${format(total)} ${name}`);
  const whole =
    gossip.kept < gossip.total ? ' Each message that remains has all its receipts.' : '';
  return { rows, leftOut: parts.length === 0 ? [] : [`Left out: ${parts.join(', ')}.${whole}`] };
}

/** The first part of the time, with at most this many spans and marks. */
function shorten(overview: Overview, factsMax: number): Overview {
  const { spans, marks, density, startMs } = overview;
  const times = [...spans.map(({ fromMs }) => fromMs), ...marks.map(({ atMs }) => atMs)];
  const endMs = times.sort((a, b) => a - b)[factsMax] as number;
  const share = (endMs - startMs) / (overview.endMs - startMs + 1);
  return {
    ...overview,
    endMs,
    spans: spans.filter(({ fromMs }) => fromMs < endMs),
    marks: marks.filter(({ atMs }) => atMs < endMs),
    density: density.slice(0, Math.ceil(density.length * share)),
  };
}
