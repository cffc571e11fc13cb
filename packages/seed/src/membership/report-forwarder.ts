/**
 * Forwards accepted dead reports to one other seed.
 *
 * The kind of that seed is not known at first, and all known programs accept a plain dead report.
 * So the first one is sent in that form, with the Hearsay tag. A Hearsay seed answers with a line,
 * and then gets `Dead Node Forwarded`. A seed that does not answer is treated as classic: it gets
 * further plain reports, spaced apart. The tag tells a Hearsay seed that answered too late not
 * to forward them. The connection stays open, because classic seeds loop on a closed one.
 */
import { type Address, formatEndpoint } from '@hearsay/common/address';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { SeedAddress } from '@hearsay/common/node/seed-address';
import type { Timer } from '@hearsay/common/node/timers';
import { encode } from '@hearsay/common/protocol/codec';
import type { DeadNodeMessage } from '@hearsay/common/protocol/message';
import type { SeedLimits } from '../limits.js';

export class ReportForwarder implements ConnectionHandler {
  private connection: Connection | undefined;
  private kind: 'unknown' | 'hearsay' | 'classic' = 'unknown';
  private pending: DeadNodeMessage[] = [];
  private readonly sendTimer: Timer;

  constructor(
    private readonly context: NodeContext<SeedLimits>,
    readonly seed: SeedAddress,
  ) {
    this.sendTimer = context.timers.create(() => this.sendNext());
  }

  /** If the seed is down, the report is dropped, since that seed will start with an empty list. */
  forward(report: DeadNodeMessage): void {
    if (this.pending.length >= this.context.limits.forwardedReportsMax) return;
    this.pending.push(report);
    this.seed.locate((address) => this.deliver(address));
  }

  opened(): void {
    const first = this.pending.shift();
    if (first === undefined) return;
    this.send({ ...first, isForwarded: false, isTagged: true });
    this.sendTimer.after(this.context.limits.seedAnswerMs);
  }

  messageReceived(connection: Connection): void {
    if (this.kind === 'hearsay' || !connection.isLineFramed) return;
    this.kind = 'hearsay';
    this.sendNext();
  }

  closed(): void {
    this.seed.failed();
    this.pending = [];
    this.reset();
  }

  private deliver(address: Address | undefined): void {
    const { connections } = this.context;
    // The connection to a seed that has moved may still look open.
    if (this.connection !== undefined && address && !this.seed.isAt(this.connection.remote)) {
      connections.close(this.connection);
      this.reset();
    }
    if (this.connection !== undefined) {
      if (this.kind !== 'unknown' && !this.sendTimer.isSet) this.sendNext();
    } else if (address === undefined) {
      this.pending = [];
    } else {
      this.connection = connections.dial(address, this);
    }
  }

  private reset(): void {
    this.connection = undefined;
    this.kind = 'unknown';
    this.sendTimer.clear();
  }

  private sendNext(): void {
    this.sendTimer.clear();
    if (this.kind === 'unknown') this.kind = 'classic';
    const isClassic = this.kind === 'classic';
    for (let report = this.pending.shift(); report; report = this.pending.shift()) {
      this.send({ ...report, isForwarded: !isClassic, isTagged: isClassic });
      if (isClassic) return this.sendTimer.after(this.context.limits.classicSpacingMs);
    }
  }

  private send(report: DeadNodeMessage): void {
    if (this.connection === undefined) return;
    const message = encode(report);
    // A seed that reads bare messages ignores the line end together with the tag.
    this.context.connections.send(this.connection, message, true);
    const peer = formatEndpoint(report.ip, report.port);
    const seed = this.seed.id;
    this.context.log.writeRequired({ event: 'report-forwarded', peer, seed, message });
  }
}
