/**
 * Checks how long a subscriber waits for the message of an author that still runs. The time counts
 * from the call of `publish`, so a publisher that is held up without need is found too.
 */
import { Fifo } from '@hearsay/common/fifo';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Judging } from './judging.js';
import type { UnmetProperty } from './properties.js';
import type { SequenceChecker } from './sequence-checker.js';
import type { Publication, Sink, User } from './user.js';

/** The manual's bound on a route that has recovered from its last fault. */
const healthyDelayMs = 3_000;
/**
 * The manual's bound after the end of a fault. A subscriber may take 8 seconds to try another
 * source, and 5 more to ask for the age of a late message.
 */
const recoveryDelayMs = 15_000;
/** A relay may take this long to announce a stream that its neighbor does not yet get from it. */
const relayMs = 1_000;
const checkMs = 500;

export class DelayMonitor {
  /** The run reports these in the end, since a message that never arrives is a loss instead. */
  readonly overdue: UnmetProperty[] = [];
  /** The messages that each sink has lacked for longer than the first bound, by their author. */
  private readonly late = new WeakMap<Sink, Map<User, Fifo<Publication>>>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Judging,
    private readonly sequences: SequenceChecker,
  ) {}

  published(message: Publication): void {
    this.cluster.simulator.clock.after(healthyDelayMs, () => {
      for (const { sinks } of this.sequences.users)
        for (const sink of sinks) if (this.awaits(sink, message)) this.addLate(sink, message);
    });
  }

  private awaits(sink: Sink, message: Publication): boolean {
    const areRunning = sink.user.station.stays && message.author.station.stays;
    return areRunning && this.sequences.lacks(sink, message);
  }

  private addLate(sink: Sink, message: Publication): void {
    const byAuthor = this.late.getOrInsertComputed(sink, () => new Map());
    const queue = byAuthor.getOrInsertComputed(message.author, () => new Fifo());
    queue.push(message);
    if (queue.length === 1) this.watch(sink, queue);
  }

  /** Messages arrive in order, so only the oldest of an author is watched. */
  private watch(sink: Sink, queue: Fifo<Publication>): void {
    const { simulator } = this.cluster;
    while (queue.length > 0 && !this.awaits(sink, queue.at(0) as Publication)) queue.shift();
    const message = queue.at(0);
    if (message === undefined) return;
    const { calledMs, author } = message;
    const relaysMs = (sinceMs: number) =>
      relayMs *
      (this.checker.routes.relayCount(author.station, sink.user.station, sinceMs) ?? Infinity);
    const isHealthyDue = simulator.nowMs >= calledMs + healthyDelayMs + relaysMs(calledMs);
    if (isHealthyDue && this.isLate(sink, message, calledMs, calledMs - recoveryDelayMs))
      return this.fail(sink, message, 'although nothing has hindered it');
    const calmMs = simulator.nowMs - recoveryDelayMs - relaysMs(simulator.nowMs - recoveryDelayMs);
    const isRecoveryDue = calledMs <= calmMs && relaysMs(calmMs) < Infinity;
    if (isRecoveryDue && this.isLate(sink, message, calmMs, calmMs))
      return this.fail(sink, message, `although its route has been sound since ${calmMs} ms`);
    simulator.clock.after(checkMs, () => this.watch(sink, queue));
  }

  /**
   * @param dueSinceMs the time from which the bound has counted.
   * @param calmMs a fault on the route after this time makes the bound void.
   */
  private isLate({ user }: Sink, message: Publication, dueSinceMs: number, calmMs: number) {
    const { routes, excuses } = this.checker;
    const { station: author } = message.author;
    const route = routes.between(author, user.station, dueSinceMs);
    if (routes.isHindered(route, calmMs)) return false;
    const hasLiar = route.some(({ isLiar }) => isLiar);
    return !excuses.accept(hasLiar ? 'delayed-by-liar' : this.sequences.mayBeLate(message, calmMs));
  }

  private fail({ user, name }: Sink, message: Publication, why: string): void {
    const { calledMs, author } = message;
    const waitedMs = this.cluster.simulator.nowMs - calledMs;
    const wait = `waits from ${calledMs} ms on for over ${waitedMs} ms`;
    const found = `${name} ${wait} for ${message.name}, ${why}`;
    this.overdue.push({ property: 'arrives-in-time', members: [user.peer, author.peer], found });
  }
}
