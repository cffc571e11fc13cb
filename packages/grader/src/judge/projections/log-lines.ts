/** The log lines of each node, by the event that a template of the adapter found in them. */

import type { LogEventName, NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';
import { PairMap } from './pair-map.js';

export type LoggedLine = RunEventOf<'logged'>;

export class LogLines {
  private readonly lines = new PairMap<LoggedLine[]>(() => []);
  private readonly latestMs = new Map<NodeName, number>();
  private readonly unknownLines = new Map<NodeName, LoggedLine[]>();

  apply(event: RunEvent): void {
    if (event.kind !== 'logged') return;
    if (event.event === 'other') {
      const unknown = this.unknownLines.get(event.node);
      if (unknown === undefined) this.unknownLines.set(event.node, [event]);
      else unknown.push(event);
      return;
    }
    this.lines.getOrCreate(event.node, event.event).push(event);
    this.latestMs.set(event.node, event.atMs);
  }

  /**
   * Whether a node has written a line since a time. If not, a missing line proves nothing: some
   * programs write their log in blocks, or only when they end.
   */
  hasWrittenSince(node: NodeName, ms: number): boolean {
    return (this.latestMs.get(node) ?? Number.NEGATIVE_INFINITY) >= ms;
  }

  of(node: NodeName, eventName: LogEventName): readonly LoggedLine[] {
    return this.lines.get(node, eventName) ?? [];
  }

  /**
   * A line that may say what no known line of a node says, since no template knows it.
   *
   * @param isUsual whether a line is about something else. Its wording then proves nothing: such
   *   lines also stand beside known ones.
   */
  possible(
    node: NodeName,
    isCandidate: (line: LoggedLine) => boolean,
    isUsual: (line: LoggedLine) => boolean,
  ): LoggedLine | undefined {
    const unknown = this.unknownLines.get(node) ?? [];
    const candidates = unknown.filter(isCandidate);
    if (candidates.length === 0) return undefined;
    const usual = new Set(unknown.filter(isUsual).map(wordingOf));
    return candidates.find((line) => !usual.has(wordingOf(line)));
  }

  /** Whether any line of this node was recognized. */
  hasAny(node: NodeName): boolean {
    return this.lines.allFrom(node).size > 0;
  }
}

/** Without numbers, and so without addresses and times. */
function wordingOf({ text }: LoggedLine): string {
  return text.replace(/[\d.:,]+/g, ' ');
}
