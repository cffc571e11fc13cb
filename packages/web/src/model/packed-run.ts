/** The data inside a self-contained page, and the answers that come from it. */
import { LineIndex } from './line-index.js';
import { LineQueries } from './line-queries.js';
import { MemoryTexts } from './line-texts.js';
import type { EventKind } from './network-event.js';
import type { Catalog, Overview, RunQuery, Source } from './source.js';

export interface PageData extends Catalog {
  /** A {@link PackedRun} for each run, as JSON in gzip and Base64. Undefined: ask the server. */
  readonly packedRuns?: readonly string[];
}

export interface PackedRun {
  readonly raw: Overview;
  /** Undefined if the clocks agree. */
  readonly aligned: Overview | undefined;
  readonly lines: readonly PackedLine[];
}

export type PackedLine = readonly [
  atMs: number,
  aheadMs: number,
  kind: EventKind,
  node: string,
  other: string,
  /** Negative for none. */
  message: number,
  id: string,
  /** Empty if it is the ID. */
  place: string,
  text: string,
  /** Empty for none. */
  note: string,
];

/** Unpacks a run when it is first asked for. */
export function packedSource({ runs, packedRuns = [] }: PageData): Source {
  const opened = new Map<string, ReturnType<typeof unpack>>();
  const open = async ({ run, isAligned }: RunQuery) => {
    const packed = packedRuns[runs.findIndex(({ id }) => id === run)] as string;
    if (!opened.has(run)) opened.set(run, unpack(packed));
    const { raw, aligned } = await (opened.get(run) as ReturnType<typeof unpack>);
    return isAligned ? aligned : raw;
  };
  return {
    overview: async (query) => (await open(query)).overview,
    lines: async (query) => (await open(query)).queries.around(query),
    line: async (query) => (await open(query)).queries.select(query.line),
    messages: async (query) => (await open(query)).queries.messages(query),
  };
}

async function unpack(base64: string) {
  const bytes = Uint8Array.from(atob(base64), (character) => character.charCodeAt(0));
  const json = new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'));
  const { raw, aligned = raw, lines } = (await new Response(json).json()) as PackedRun;
  const index = new LineIndex();
  const texts = new MemoryTexts();
  for (const [atMs, , kind, node, other, message, id, place, text, note] of lines) {
    index.add({ atMs, kind, node, other, message: message < 0 ? undefined : message });
    texts.add({ id, place: place || id, text, note: note || undefined });
  }
  const alignedTimes = lines.map(([atMs, aheadMs]) => atMs - aheadMs);
  return {
    raw: { overview: raw, queries: new LineQueries(index, texts, index.times) },
    aligned: { overview: aligned, queries: new LineQueries(index, texts, alignedTimes) },
  };
}
