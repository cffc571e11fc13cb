/**
 * Slows messages down for the eye. A real hop takes about a millisecond. Here each hop takes the
 * same longer time, and begins when the hop before it has ended. Times are of the user's clock.
 */
import type { Spread } from './spread.js';

export const hopMs = 450;
/** One message in a large network has more hops at once. Then an even sample of them is drawn. */
export const dotsMax = 150;
/** Messages fly together only while they have about this many hops in total. */
const readableHops = 50;
export const flightsMax = 10;

export interface Dot {
  readonly from: string;
  readonly to: string;
  /** How much of the link it has passed, from 0 to 1. */
  readonly share: number;
  /** The same for all dots of one message. */
  readonly flight: number;
}

export class Flights {
  private flights: { spread: Spread; startMs: number; endMs: number; flight: number }[] = [];
  private launched = 0;

  launch(spread: Spread, startMs: number): void {
    const endMs = startMs + hopMs * Math.max(...spread.hops.map(({ depth }) => depth));
    this.flights.push({ spread, startMs, endMs, flight: this.launched++ });
  }

  clear(): void {
    this.flights = [];
  }

  /** The number of messages that may start at this time, in a network of this size. */
  roomAt(nowMs: number, peers: number): number {
    const allowed = Math.min(flightsMax, Math.max(1, Math.floor(readableHops / peers)));
    return Math.max(0, allowed - this.flights.filter(({ endMs }) => endMs > nowMs).length);
  }

  /** Returns undefined when all messages have arrived. */
  dotsAt(nowMs: number): Dot[] | undefined {
    this.flights = this.flights.filter(({ endMs }) => endMs > nowMs);
    if (this.flights.length === 0) return undefined;
    const dots = this.flights.flatMap(({ spread, startMs, flight }) => {
      const passed = (nowMs - startMs) / hopMs;
      return spread.hops.flatMap(({ node, parent }) =>
        parent?.depth === Math.floor(passed)
          ? { from: parent.node, to: node, share: passed % 1, flight }
          : [],
      );
    });
    const stride = Math.ceil(dots.length / dotsMax);
    return dots.filter((_, index) => index % stride === 0);
  }
}
