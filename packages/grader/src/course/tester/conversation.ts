/**
 * Records what is said in a stage, and lets the stage wait for events and judge them. A wait ends
 * as soon as its event has come, so only a failure costs the whole patience.
 */

import { hasProcessTable } from '../../program/sandbox/process-table.js';
import type { Rule } from '../../run/verdict.js';
import { IdleClock } from './idle-clock.js';
import { type Demand, type Entry, StageFailure } from './transcript.js';

/** The contract gives a program one second to act on a line. */
const patienceMs = hasProcessTable ? 1_250 : 1_500;
/** By this much, a line may be late if the contract makes the program wait before it. */
const graceMs = 750;
/** After this idle time, a program has read what was sent. Without /proc, that is only likely. */
const settleMs = hasProcessTable ? 25 : 80;
const entriesMax = 20_000;

type Falsy = undefined | null | false | 0 | '';

export abstract class Conversation {
  readonly clock = new IdleClock(() => this.processIds());
  readonly entries: Entry[] = [];
  demand: Demand = { rule: undefined, hint: 'Read "Start" in the contract.', watched: [] };
  /** When the program last turned to a new node. Each such step gets the whole patience. */
  progressMs = 0;
  /** A wait that outlasts its stage shows a forgotten `await`. */
  waitCount = 0;
  /** Whether the stage has failed at a check that a delay in the kernel can decide. */
  isCloseCall = false;
  /** Each throws if the stage has to end. They run during every wait, and at the end. */
  protected guards: (() => void)[] = [];

  constructor(private readonly signal: AbortSignal) {}

  protected abstract processIds(): number[];

  /** Names the rule and the hint for the checks that follow. */
  rule(rule: Rule | undefined, hint: string, ...watched: { name: string }[]): void {
    this.demand = { rule, hint, watched: watched.map(({ name }) => name) };
  }

  /** Returns false if the transcript is full. */
  record(entry: Entry): boolean {
    this.clock.noteEvent();
    return this.entries.length < entriesMax && this.entries.push(entry) > 0;
  }

  fail(saw: string, marked?: Entry): never {
    throw new StageFailure(saw, this.demand, marked);
  }

  /** Fails for a fault that no delay can explain. A repetition could only hide it. */
  failForCertain(saw: string, marked?: Entry): never {
    throw new StageFailure(saw, this.demand, marked, true);
  }

  check(condition: unknown, otherwise: string, marked?: Entry): void {
    if (!condition) this.fail(otherwise, marked);
  }

  /** Fails the stage as soon as `find` returns a line, from now until the program is stopped. */
  never(find: () => Entry | Falsy, saw: string, { isCertain = false, isCloseCall = false } = {}) {
    const { demand } = this;
    this.guards.push(() => {
      const found = find();
      if (!found) return;
      this.isCloseCall ||= isCloseCall;
      throw new StageFailure(saw, demand, found, isCertain);
    });
  }

  /** Runs a stage's callback. If it throws, the stage's current wait throws instead. */
  contain(callback: () => void): void {
    try {
      callback();
    } catch (error) {
      this.guards.push(() => {
        throw error;
      });
    }
  }

  /** Waits until `find` returns something. Resolves to undefined if it does not. */
  async happens<T>(find: () => T | Falsy, withinMs = patienceMs): Promise<T | undefined> {
    const beganMs = this.clock.nowMs;
    this.waitCount += 1;
    try {
      for (;;) {
        this.runGuards();
        const found = find();
        if (found) return found;
        if (this.clock.nowMs >= Math.max(beganMs, this.progressMs) + withinMs) return undefined;
        await this.clock.changed();
      }
    } finally {
      this.waitCount -= 1;
    }
  }

  /**
   * The same, but the stage fails if nothing is found.
   *
   * @param dueMs the time that the contract makes the program wait first.
   */
  async until<T>(find: () => T | Falsy, otherwise: string, missing?: Entry, dueMs = 0): Promise<T> {
    const withinMs = Math.max(patienceMs, dueMs + graceMs);
    return (await this.happens(find, withinMs)) ?? this.fail(otherwise, missing);
  }

  /** Repeats an attempt, with growing pauses, until it succeeds or the patience ends. */
  async retry<T>(attempt: () => Promise<T | Falsy>, withinMs = patienceMs): Promise<T | undefined> {
    const beganMs = this.clock.nowMs;
    for (;;) {
      const found = await attempt();
      const spentMs = this.clock.nowMs - beganMs;
      if (found || spentMs >= withinMs) return found || undefined;
      await this.idle(Math.min(1 + spentMs / 2, withinMs - spentMs));
    }
  }

  /** Waits until the program has had nothing to do for some time. */
  async idle(durationMs = settleMs): Promise<void> {
    await this.happens(() => false, durationMs);
  }

  protected runGuards(): void {
    this.signal.throwIfAborted();
    for (const guard of this.guards) guard();
    this.check(this.entries.length < entriesMax, 'your program sends lines without end');
  }
}
