/**
 * What a peer remembers about the messages that it no longer has. They are summed up in spans, so
 * that it can still tell where a stream stood when a neighbor started.
 */

import type { Outline } from '../wire/topic-outline.js';
import { add, type Totals } from '../wire/totals.js';

/** What is known about the messages before a position. */
export interface Past {
  readonly totals: Totals | undefined;
  /** When the last of them was published, and the header of its batch. */
  readonly lastMs: number;
  readonly proof: string | undefined;
  /** Their author may still have them. */
  readonly isPassed?: boolean;
  /** No peer on the way has seen them, so it is only a guess that they are too old to be owed. */
  readonly isGuess?: boolean;
  readonly marks?: readonly Mark[] | undefined;
  /** The topics of the messages from `from` on, none of which was published before `firstMs`. */
  readonly skipped?: { from: number; topics: Outline; firstMs: number } | undefined;
}

/** The border between two spans of a neighbor, and when the messages around it were published. */
export interface Mark {
  readonly next: number;
  readonly lastMs: number;
  readonly nextMs: number;
  readonly totals: Totals;
}

/** Nothing is known about the earlier messages. */
export const unknownPast: Past = { totals: undefined, lastMs: -Infinity, proof: undefined };

/** There are no earlier messages. */
export const emptyPast = (): Past => ({ ...unknownPast, totals: new Map() });

/** The messages from `first` up to the next span. `totals` counts only these. */
export interface Span {
  readonly first: number;
  /** None of them was published before this time. */
  readonly firstMs: number;
  lastMs: number;
  totals: Totals | undefined;
  proof: string | undefined;
}

/** The batches of this many milliseconds share a span at once, which keeps eviction cheap. */
const momentMs = 10;

/** The span to which the next evicted batch belongs. */
export function spanFor(
  spans: Span[],
  first: number,
  atMs: number,
  spansMax: number,
  lastMs = atMs,
): Span {
  if (atMs >= (spans.at(-1)?.firstMs ?? -Infinity) + momentMs)
    addSpan(
      spans,
      { first, firstMs: atMs, lastMs: atMs, totals: new Map(), proof: undefined },
      spansMax,
    );
  const span = spans.at(-1) as Span;
  span.lastMs = Math.max(span.lastMs, atMs, lastMs);
  return span;
}

/** If there are too many spans, this joins the two that are shortest for their age. */
export function addSpan(spans: Span[], span: Span, spansMax: number): void {
  const lastMs = Math.max(span.lastMs, spans.at(-1)?.lastMs ?? -Infinity);
  const { first, firstMs, totals, proof } = span;
  if (spans.push({ first, firstMs, lastMs, totals, proof }) <= spansMax) return;
  let best = 0;
  let lowest = Infinity;
  for (let at = 0; at + 1 < spans.length; at += 1) {
    const endMs = (spans[at + 1] as Span).lastMs;
    const cost = (endMs - (spans[at] as Span).firstMs) / (lastMs - endMs + youngestMs);
    if (cost < lowest) best = at;
    if (cost < lowest) lowest = cost;
  }
  spans.splice(best, 2, joined(spans[best] as Span, spans[best + 1] as Span));
}

/** Each span counts as this much older, so that the last moments do not take all spans. */
const youngestMs = 60_000;

export function joined(early: Span, late: Span): Span {
  const totals = late.totals && early.totals;
  if (totals) for (const [topic, number] of late.totals ?? []) add(totals, topic, number);
  return {
    first: early.first,
    firstMs: early.firstMs,
    lastMs: late.lastMs,
    totals,
    proof: late.proof,
  };
}
