/** One network through time. It takes the events, and answers the questions of the page. */
import { type ClockSegments, estimateClocks } from './clock-offsets.js';
import { LineIndex, rangeAt } from './line-index.js';
import { LineQueries } from './line-queries.js';
import type { LineTexts } from './line-texts.js';
import { kindCodes, type NetworkEvent } from './network-event.js';
import type { ClockOffset, Mark, NodeInfo, Overview } from './source.js';
import { StateRecorder } from './state-recorder.js';

type Timeline = Pick<Overview, 'startMs' | 'endMs' | 'density'>;

const densityParts = 240;
/** Clocks are estimated again when the logs have grown by this factor. */
const estimateGrowth = 1.1;

export class Recording {
  readonly index = new LineIndex();
  /** What the reader could not read, as sentences. */
  readonly notes = new Set<string>();
  /** Whether the logs may still grow. */
  isGrowing = false;
  private readonly states = new StateRecorder(this.index);
  private clocks: ClockSegments = new Map();
  private estimatedRows = 0;
  /** Counts the estimates that changed aligned times. */
  private estimateNumber = 0;
  /** The last timeline is kept, so that a page that asks again costs no scan of all lines. */
  private scanned: { key: string; timeline: Timeline } | undefined;
  private alignedTimes = new Float64Array(0);

  /**
   * @param labEndMs the length of a run that the lab has recorded. Such a run begins at 0, has one
   * clock, and states each death.
   */
  constructor(
    readonly texts: LineTexts,
    private readonly labEndMs?: number,
  ) {}

  add(event: NetworkEvent): void {
    this.states.apply(event, this.index.add(event));
  }

  get hasLogs(): boolean {
    return this.states.nodes.values().some(({ lastRow }) => lastRow !== undefined);
  }

  queries(isAligned: boolean): LineQueries {
    return new LineQueries(this.index, this.texts, this.times(isAligned));
  }

  /** With the cursor of an earlier overview, only the spans and marks that changed are returned. */
  overview(isAligned: boolean, cursor = ''): Overview {
    this.updateClocks();
    const times = this.times(isAligned);
    const generation = isAligned ? `aligned${this.estimateNumber}` : 'raw';
    const [cursorGeneration, cursorRow] = cursor.split(':');
    const sinceRow = cursorGeneration === generation ? Number(cursorRow) || 0 : 0;
    const nextCursor = `${generation}:${this.index.length}`;
    if (this.scanned?.key !== nextCursor)
      this.scanned = { key: nextCursor, timeline: this.timelineOf(times) };
    const nodes = [...this.states.nodes.values()];
    const running = nodes.filter(({ life }) => life?.kind === 'running');
    const lastRows = running.map(({ lastRow }) => lastRow as number);
    const isOfLogs = this.labEndMs === undefined;
    const notes = [...this.notes];
    if (this.states.isFull) notes.push('There are too many nodes or changes to show them all.');
    return {
      cursor: nextCursor,
      isUpdate: sinceRow > 0,
      isLive: this.isGrowing && (nodes.length === 0 || running.length > 0),
      ...this.scanned.timeline,
      nodes: nodes.map(
        (node): NodeInfo => ({
          name: node.name,
          role: node.role,
          hasLog: node.lastRow !== undefined,
          isVoting: node.started.isVoting === true,
        }),
      ),
      spans: this.spansSince(sinceRow, times),
      marks: this.marksSince(sinceRow, times),
      silences: isOfLogs ? this.states.silences.spans(lastRows, times, this.times(true)) : [],
      clocks: this.clockOffsets(),
      notes,
    };
  }

  times(isAligned: boolean): Float64Array {
    const { times, nodes, length } = this.index;
    if (!isAligned || this.clocks.size === 0) return times;
    if (this.alignedTimes.length === length) return this.alignedTimes;
    this.alignedTimes = times.slice(0, length).map((atMs, row) => {
      const segments = this.clocks.get(nodes[row] as number);
      return segments === undefined ? atMs : atMs - rangeAt(segments, row).aheadMs;
    });
    return this.alignedTimes;
  }

  private updateClocks(): void {
    const { length } = this.index;
    if (this.labEndMs !== undefined || length <= this.estimatedRows * estimateGrowth) return;
    const before = this.clocks;
    this.estimatedRows = length;
    this.clocks = estimateClocks(
      this.index,
      (name) => this.states.nodes.get(name)?.role === 'seed',
    );
    if (before.size + this.clocks.size > 0) this.estimateNumber += 1;
    this.alignedTimes = new Float64Array(0);
  }

  private clockOffsets(): ClockOffset[] {
    return [...this.clocks].map(([node, segments]) => {
      const { aheadMs, errorMs } = segments.reduce((a, b) =>
        Math.abs(b.aheadMs) > Math.abs(a.aheadMs) ? b : a,
      );
      const varies = segments.some((one) => Math.abs(one.aheadMs - aheadMs) > 2 * errorMs);
      return { node: this.index.names[node] as string, aheadMs, errorMs, varies };
    });
  }

  private timelineOf(times: Float64Array): Timeline {
    const { length, kinds, nodes } = this.index;
    let startMs = this.labEndMs === undefined ? Number.POSITIVE_INFINITY : 0;
    let endMs = this.labEndMs ?? Number.NEGATIVE_INFINITY;
    for (let row = 0; row < length; row += 1) {
      // Of the lines without a node, only faults are on the timeline.
      if (nodes[row] === 0 && kinds[row] !== kindCodes.fault) continue;
      const atMs = times[row] as number;
      if (atMs < startMs) startMs = atMs;
      if (atMs > endMs) endMs = atMs;
    }
    if (startMs > endMs) [startMs, endMs] = [0, 0];
    const density = new Uint32Array(densityParts);
    const partsPerMs = densityParts / (endMs - startMs + 1);
    for (let row = 0; row < length; row += 1) {
      if (!this.index.isGossip(row)) continue;
      const part = Math.floor(((times[row] as number) - startMs) * partsPerMs);
      density[part] = (density[part] as number) + 1;
    }
    return { startMs, endMs, density: [...density] };
  }

  private spansSince(sinceRow: number, times: Float64Array): Overview['spans'] {
    return this.states.spans.flatMap(({ fromRow, toRow, changedRow, ...span }, id) => {
      if (changedRow < sinceRow) return [];
      const toMs = toRow === undefined ? undefined : times[toRow];
      return { id, ...span, fromMs: times[fromRow] as number, toMs };
    });
  }

  private marksSince(sinceRow: number, times: Float64Array): Mark[] {
    const lineAt = (row: number) => ({ atMs: times[row] as number, line: this.texts.idOf(row) });
    return this.states.marks
      .filter(({ row }) => row >= sinceRow)
      .map(({ row, heardRow, unansweredMs, ...mark }) => {
        const logged = heardRow === undefined ? undefined : lineAt(heardRow);
        const answeredMs = (times[row] as number) - (unansweredMs ?? Number.POSITIVE_INFINITY);
        return {
          ...mark,
          ...lineAt(row),
          node: this.index.nodeAt(row),
          other: this.index.otherAt(row) || undefined,
          heard: logged !== undefined && answeredMs > logged.atMs ? { atMs: answeredMs } : logged,
        };
      });
  }
}
