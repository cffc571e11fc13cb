/** Delivery figures that several studies use. */
import type { MessageMetrics } from '@hearsay/simulator/metrics-collector';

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

export function round(number: number, decimals: number): number {
  return Number(number.toFixed(decimals));
}
