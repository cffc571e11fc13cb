/**
 * The deliveries to one process. A running process gets each at once. For a suspended one (SIGSTOP)
 * they wait in order, as in a kernel; a slow process needs time for each; after its death they are
 * dropped.
 */
import { Fifo } from '@hearsay/common/fifo';
import type { VirtualClock } from './virtual-clock.js';

export class ProcessInbox {
  private waiting = new Fifo<() => void>();
  private state: 'running' | 'suspended' | 'dead' = 'running';
  /** Milliseconds that the process needs per delivery. */
  private paceMs = 0;
  /** The simulator's time until which the process is busy. */
  private busyUntilMs = 0;
  private isDrainScheduled = false;

  /** @param onIdle called when the process has handled everything that waited. */
  constructor(
    private readonly clock: VirtualClock,
    private readonly onIdle: () => void = () => {},
  ) {}

  /** Whether the process would handle a delivery at once. */
  get isIdle(): boolean {
    return this.state === 'running' && this.waiting.length === 0 && !this.isBusy;
  }

  /**
   * Whether a caller may deliver directly, without `receive`. This is the most frequent case, and a
   * cheap check: if deliveries wait for a running process, a drain is scheduled.
   */
  get canDeliverNow(): boolean {
    return this.paceMs === 0 && this.state === 'running' && !this.isDrainScheduled && !this.isBusy;
  }

  get isDead(): boolean {
    return this.state === 'dead';
  }

  /** Delivers now or, if the process cannot handle it yet, later and in order. */
  receive(delivery: () => void): void {
    if (this.state === 'dead') return;
    if (this.isIdle) return this.deliver(delivery);
    this.waiting.push(delivery);
    this.scheduleDrain();
  }

  suspend(): void {
    if (this.state === 'running') this.state = 'suspended';
  }

  /** Resumes the process; the waiting deliveries follow as an event of the present time. */
  resume(): void {
    if (this.state !== 'suspended') return;
    this.state = 'running';
    this.scheduleDrain();
  }

  /** Sets the milliseconds per delivery; 0 for none. */
  setPace(paceMs: number): void {
    this.paceMs = paceMs;
  }

  /** Drops all waiting deliveries, and those to come. */
  kill(): void {
    this.state = 'dead';
    this.waiting = new Fifo();
  }

  private get isBusy(): boolean {
    return this.clock.nowMs < this.busyUntilMs;
  }

  private deliver(delivery: () => void): void {
    delivery();
    if (this.paceMs === 0) return;
    this.busyUntilMs = this.clock.nowMs + this.paceMs;
    this.scheduleDrain();
  }

  private scheduleDrain(): void {
    if (this.isDrainScheduled || this.state !== 'running') return;
    this.isDrainScheduled = true;
    this.clock.at(this.busyUntilMs, () => this.drain());
  }

  private drain(): void {
    this.isDrainScheduled = false;
    while (this.state === 'running' && !this.isBusy) {
      const delivery = this.waiting.at(0);
      if (delivery === undefined) break;
      this.deliver(delivery);
      this.waiting.shift();
    }
    if (this.isIdle) this.onIdle();
    else this.scheduleDrain();
  }
}
