/** Judges when a program sends its lines, and which times it writes into them. */
import type { Conversation } from './conversation.js';
import { timestamp } from './messages.js';
import type { Line } from './played-node.js';
import type { Entry } from './transcript.js';

type Moment = Pick<Line, 'atMs' | 'idleMs'>;

/** A program may look at its timers only every 50 ms, and the tester's clock has steps too. */
const timerErrorMs = 65;
/** A TIME may have only one decimal, and the clocks of two languages may differ a little. */
const timeErrorMs = 150;

function limitMs(dueMs: number): number {
  return 1.1 * dueMs + timerErrorMs;
}

function timeIn({ text }: Entry): string {
  return /\d{9,}(\.\d+)?/.exec(text)?.[0] ?? '';
}

function writtenMs(line: Entry): number {
  return 1_000 * Number(timeIn(line));
}

export class Timing {
  constructor(private readonly tester: Conversation) {}

  now(): Moment {
    return { atMs: performance.now(), idleMs: this.tester.clock.nowMs };
  }

  /**
   * Demands that at least half of the lines have come in time after their causes. If they are late
   * only in real time, the machine may be at fault, and the stage can be repeated.
   */
  checkWaits(waits: readonly (readonly [Moment, Line])[], dueMs: number, saw: string): void {
    const lateBy = (clock: keyof Moment) =>
      waits.filter(([cause, line]) => line[clock] - cause[clock] > limitMs(dueMs))[
        Math.floor(waits.length / 2)
      ]?.[1];
    if (lateBy('idleMs')) this.tester.failForCertain(saw, lateBy('idleMs'));
    this.tester.check(!lateBy('atMs'), saw, lateBy('atMs'));
  }

  /** Demands that the lines are usually no more than an interval apart. */
  checkPace(lines: readonly Line[], intervalMs: number, saw: string): void {
    const waits = lines.slice(1).map((line, index) => [lines[index] as Line, line] as const);
    // A busy machine slows the idle clock, and a repetition has longer intervals. The fault is
    // certain if each line is late by its own TIME, and the program has rested for too long.
    const isAlwaysLate = waits.every(([a, b]) => writtenMs(b) - writtenMs(a) > limitMs(intervalMs));
    const afterRest = waits.find(([a, b]) => b.idleMs - a.idleMs > 1.2 * intervalMs)?.[1];
    if (isAlwaysLate && afterRest) this.tester.failForCertain(saw, afterRest);
    this.checkWaits(waits, intervalMs, saw);
  }

  /** Demands that the first TIME in a line lies between the line's cause and its arrival. */
  checkTime(line: Entry & Pick<Line, 'wallMs'>, causeWallMs: number): void {
    const timeMs = writtenMs(line);
    const isNow = timeMs > causeWallMs - timeErrorMs && timeMs < line.wallMs + timeErrorMs;
    this.tester.check(isNow, `TIME must be the current time, ${timestamp(line.wallMs)}`, line);
  }

  /** Many languages print a whole second without decimals, so one such line proves nothing. */
  checkDecimals(lines: readonly Entry[]): void {
    const hasDecimals = lines.some((line) => /\.\d{1,9}$/.test(timeIn(line)));
    this.tester.check(hasDecimals, 'a TIME has one to nine decimals', lines.at(-1));
  }
}
