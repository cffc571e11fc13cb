/** The log lines of each node, by the event that a template of the adapter found in them. */

import { PairMap } from '@hearsay/grader/history/pair-map';
import {
  type LoggedEvent,
  type NodeName,
  type RunEvent,
  type RunEventOf,
  unknownLinesMax,
} from '@hearsay/grader/history/run-event';
import { tokensOf, wordingOf } from './text-tokens.js';

export type LoggedLine = RunEventOf<'logged'>;

/** The time until a line is written and the lab has read it. */
export const logDelayMs = 1_000;

export class LogLines {
  private readonly lines = new PairMap<LoggedLine[]>(() => []);
  private readonly latestMs = new Map<NodeName, number>();
  private unknownCount = 0;
  /** The history lacks later lines that no template knows. */
  keptUntilMs = Number.POSITIVE_INFINITY;

  apply(event: RunEvent): void {
    if (event.kind !== 'logged') return;
    this.lines.getOrCreate(event.node, event.event).push(event);
    if (event.event !== 'other') this.latestMs.set(event.node, event.atMs);
    else if (++this.unknownCount === unknownLinesMax) this.keptUntilMs = event.atMs;
  }

  /**
   * Whether a node has written a known line since a time. If not, a missing line proves nothing:
   * some programs write their log in blocks, or only when they end.
   */
  hasWrittenSince(node: NodeName, ms = 0): boolean {
    return (this.latestMs.get(node) ?? Number.NEGATIVE_INFINITY) >= ms;
  }

  of(node: NodeName, eventName: LoggedEvent['event']): readonly LoggedLine[] {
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
    const candidates = this.of(node, 'other').filter(isCandidate);
    if (candidates.length === 0) return undefined;
    const usual = new Set(this.of(node, 'other').filter(isUsual).map(wordsIn));
    return candidates.find((line) => !usual.has(wordsIn(line)));
  }
}

export function wordsIn(line: LoggedLine): string {
  return wordingOf(tokensOf(line));
}
