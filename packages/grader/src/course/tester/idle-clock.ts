/**
 * The clock by which the tester waits. It runs while the programs under test have nothing to do,
 * and almost stands still while they compute or wait for a processor. A busy machine therefore
 * makes a stage slower, but does not change its verdict. Only Linux shows the state of threads;
 * elsewhere, the clock leaves out only the delays of the tester itself.
 */
import { EventEmitter, once } from 'node:events';
import { isRunnable, readProcess } from '../../program/sandbox/process-table.js';

const tickMs = 10;
/** A longer pause of the tester may have been one of the whole machine. */
const creditMsMax = 200;
/** Busy time counts a little, so that every wait ends. */
const busyShare = 0.1;
/** A process that computes so long without a rest is spinning, and no longer stops the clock. */
const spinningCpuSeconds = { starting: 5, running: 0.4 };

export class IdleClock {
  nowMs = 0;
  /** The longest delay of the tester itself. */
  lagMs = 0;
  /** The longest time for which the programs or the tester could not react. */
  delayMs = 0;
  isStarting = false;
  /** The processor time that each busy process had used when it became busy. */
  private readonly busySince = new Map<number, number>();
  private busyMs = 0;
  /** The ticks since a program was last busy, or anything was said. */
  private quietTicks = 0;
  /** The part of the last tick that has not counted, because the tester was late. */
  private withheldMs = 0;
  private lastTickMs = performance.now();
  private readonly events = new EventEmitter().setMaxListeners(0);
  private readonly timer = setInterval(() => this.tick(), tickMs);

  constructor(private readonly processIds: () => number[]) {}

  /** Resolves at the next tick or `wake`. */
  async changed(): Promise<void> {
    await once(this.events, 'change');
  }

  wake(): void {
    this.events.emit('change');
  }

  noteEvent(): void {
    this.quietTicks = 0;
    this.wake();
  }

  /** Call this after work that has delayed no reply, such as a program's start. */
  forgetDelays(): void {
    this.busySince.clear();
    [this.busyMs, this.delayMs, this.lagMs] = [0, 0, 0];
  }

  stop(): void {
    clearInterval(this.timer);
  }

  private isWorking(pid: number): boolean {
    if (!isRunnable(pid)) {
      this.busySince.delete(pid);
      return false;
    }
    const seconds = readProcess(pid)?.cpuSeconds ?? 0;
    const since = this.busySince.getOrInsert(pid, seconds);
    return seconds - since < spinningCpuSeconds[this.isStarting ? 'starting' : 'running'];
  }

  private tick(): void {
    const elapsedMs = performance.now() - this.lastTickMs;
    this.lastTickMs += elapsedMs;
    const isBusy = this.processIds().filter((pid) => this.isWorking(pid)).length > 0;
    const countedMs = Math.min(elapsedMs, 2 * tickMs);
    this.nowMs += countedMs * (isBusy ? busyShare : 1);
    this.quietTicks = isBusy ? 0 : this.quietTicks + 1;
    // If all was quiet before and after a late tick, the programs did not wait for the tester.
    if (this.quietTicks > 2) this.nowMs += this.withheldMs;
    this.withheldMs = Math.min(elapsedMs - countedMs, creditMsMax);
    this.lagMs = Math.max(this.lagMs, elapsedMs);
    this.delayMs = Math.max(this.delayMs, this.busyMs + elapsedMs);
    this.busyMs = isBusy ? this.busyMs + elapsedMs : 0;
    // What the programs have sent meanwhile is read first.
    setImmediate(() => this.wake());
  }
}
