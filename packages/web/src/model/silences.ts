/**
 * Concludes when nodes were dead or paused. A killed node writes no last line, and an idle one
 * writes nothing either. So the end of a log counts only if another node has missed an answer.
 */
import type { LineIndex } from './line-index.js';
import type { Span } from './source.js';

/** What a line says about another node. If that is `unreachable`, the writer may be cut off. */
export type Sign = 'alive' | 'silent' | 'unreachable';

interface Observation {
  readonly row: number;
  readonly sign: Sign;
  /** The node was still alive this long before the line; undefined if that is not known. */
  readonly agoMs: number | undefined;
}

/** A shorter pause is a busy machine. */
const pauseMinMs = 1_000;
/** Of each sort; the oldest of a node's observations are dropped. */
const keptMax = 10_000;

export class Silences {
  private readonly observations = new Map<string, Observation[]>();
  private readonly crashes: { lastRow: number; startRow: number }[] = [];
  private readonly pauses: { row: number; durationMs: number }[] = [];

  constructor(private readonly index: LineIndex) {}

  /** A node has started again without a `stop`. */
  addCrash(lastRow: number, startRow: number): void {
    if (this.crashes.length < keptMax) this.crashes.push({ lastRow, startRow });
  }

  addPause(row: number, durationMs: number): void {
    if (durationMs >= pauseMinMs && this.pauses.length < keptMax)
      this.pauses.push({ row, durationMs });
  }

  observe(node: string, row: number, sign: Sign, agoMs = sign === 'alive' ? 0 : undefined): void {
    const all = this.observations.get(node) ?? [];
    if (all.push({ row, sign, agoMs }) > keptMax) all.splice(0, keptMax / 2);
    this.observations.set(node, all);
  }

  /**
   * @param lastRows of the nodes that have not logged a `stop`.
   * @param times of the result. @param aligned times, by which lines of two nodes are compared.
   */
  spans(lastRows: readonly number[], times: Float64Array, aligned: Float64Array): Span[] {
    const ends = [
      ...this.crashes,
      ...lastRows.map((lastRow) => ({ lastRow, startRow: undefined })),
    ];
    const silent = ends.flatMap(({ lastRow, startRow }): Span[] => {
      const node = this.index.nodeAt(lastRow);
      const lastMs = aligned[lastRow] as number;
      const untilMs = aligned[startRow ?? -1] ?? Number.POSITIVE_INFINITY;
      const aliveMs = this.lastAliveMs(node, lastMs, untilMs, aligned);
      if (aliveMs === undefined && startRow === undefined) return [];
      const fromMs = (times[lastRow] as number) + (aliveMs ?? lastMs) - lastMs;
      return [{ kind: 'silent', node, fromMs, toMs: times[startRow ?? -1] }];
    });
    const paused = this.pauses.map(({ row, durationMs }): Span => {
      const toMs = times[row] as number;
      return { kind: 'suspended', node: this.index.nodeAt(row), fromMs: toMs - durationMs, toMs };
    });
    return [...silent, ...paused];
  }

  /** Undefined unless it was found silent after its last sign of life between these times. */
  private lastAliveMs(node: string, fromMs: number, toMs: number, times: Float64Array) {
    const all = (this.observations.get(node) ?? []).map((one) => ({
      ...one,
      by: this.index.nodeAt(one.row),
      atMs: times[one.row] as number,
    }));
    const later = all.filter(({ atMs }) => fromMs < atMs && atMs < toMs);
    const aliveMs = later.reduce(
      (max, { atMs, agoMs }) => (agoMs === undefined ? max : Math.max(max, atMs - agoMs)),
      fromMs,
    );
    const doubts = later.filter(({ sign, atMs }) => sign !== 'alive' && atMs >= aliveMs);
    const countOf = (some: typeof all) => new Set(some.map(({ by }) => by)).size;
    const isSilent =
      doubts.some(({ sign }) => sign === 'silent') || countOf(doubts) > countOf(all) / 2;
    return isSilent ? aliveMs : undefined;
  }
}
