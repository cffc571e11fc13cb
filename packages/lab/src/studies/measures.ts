/** Figures that several studies measure. */
import { meanOf } from '@hearsay/common/averages';
import type { MessageMetrics } from '@hearsay/simulator/metrics-collector';
import type { Row, StudyRun } from './study.js';

/** The messages sent first within a period of virtual time, in ms. */
export function messagesBetween(
  messages: readonly MessageMetrics[],
  fromMs: number,
  toMs = Number.POSITIVE_INFINITY,
): MessageMetrics[] {
  return messages.filter(({ madeAtMs }) => madeAtMs >= fromMs && madeAtMs < toMs);
}

/** The share of possible deliveries that were made within a time; null if there are none. */
export function coverage(messages: readonly MessageMetrics[], withinMs: number): number | null {
  const possible = messages.reduce((sum, { expectedReceivers }) => sum + expectedReceivers, 0);
  const made = messages.reduce(
    (sum, { delaysMs }) => sum + delaysMs.filter((ms) => ms <= withinMs).length,
    0,
  );
  return possible === 0 ? null : round(made / possible, 6);
}

/** The mean time in ms until the last peer had a message. */
export function lastDeliveryMs(messages: readonly MessageMetrics[]): number {
  return meanOf(messages.map(({ delaysMs }) => delaysMs.at(-1) ?? 0));
}

/** How fast dead peers were removed, and how often a live one was taken for dead per hour. */
export function detectionOf({ outcome, metrics }: StudyRun, forMs: number): Row {
  const peerHours = (outcome.livingPeers * forMs) / 3_600_000;
  const { median } = outcome.detectionMs;
  return {
    detectionS: median === null ? null : median / 1_000,
    falseRemovals: round(outcome.falseRemovals / peerHours, 3),
    falseReports: round(metrics.falseReports / peerHours, 3),
  };
}

export function round(number: number, decimals: number): number {
  return Number(number.toFixed(decimals));
}
