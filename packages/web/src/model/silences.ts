/**
 * Concludes when nodes were dead or paused. A killed node writes no last line, and an idle one
 * writes nothing either. So the end of a log counts only if another node has missed an answer.
 */
import type { LineIndex } from './line-index.js';
import type { Span } from './source.js';

/** What another node has logged about a node. */
interface Observation {
  readonly row: number;
  readonly isDoubt: boolean;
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

  addDoubt(node: string, row: number, agoMs: number | undefined): void {
    this.observe(node, { row, isDoubt: true, agoMs });
  }

  addAnswer(node: string, row: number): void {
    this.observe(node, { row, isDoubt: false, agoMs: 0 });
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

  /** Undefined if no doubt came after the last sign of life between these times. */
  private lastAliveMs(node: string, fromMs: number, toMs: number, times: Float64Array) {
    let aliveMs = fromMs;
    let doubtMs: number | undefined;
    const later = (this.observations.get(node) ?? [])
      .map((one) => ({ ...one, atMs: times[one.row] as number }))
      .filter(({ atMs }) => fromMs < atMs && atMs < toMs)
      .sort((a, b) => a.atMs - b.atMs);
    for (const { atMs, isDoubt, agoMs } of later) {
      // A lost connection dates a death only the first time; the next are retries.
      const isRetry = isDoubt && agoMs === 0 && doubtMs !== undefined;
      if (agoMs !== undefined && !isRetry) aliveMs = Math.max(aliveMs, atMs - agoMs);
      doubtMs = isDoubt ? atMs : undefined;
    }
    return doubtMs === undefined ? undefined : aliveMs;
  }

  private observe(node: string, observation: Observation): void {
    const all = this.observations.get(node) ?? [];
    if (all.push(observation) > keptMax) all.splice(0, keptMax / 2);
    this.observations.set(node, all);
  }
}
