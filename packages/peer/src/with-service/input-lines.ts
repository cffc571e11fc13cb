/**
 * The lines that a program writes to `--stdin`. It can write faster than the network reads, so each
 * text waits as a call of `publish` does, and the next line waits for it.
 */

import type { Connection } from '@hearsay/common/node/connections';
import type { Agent } from '@hearsay/service/agent';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import type { MessagingService } from '@hearsay/service/service';
import { parseCommand } from '../console/command-parser.js';
import { noNeighborsText } from '../console/peer-console.js';
import type { Peer } from '../peer.js';

/** No event tells when the rate or a connection has room again. */
const retryMs = 10;

export class InputLines {
  private readonly fullSinceMs = new WeakMap<Connection, number>();

  constructor(private readonly peer: Peer & { agent: Agent; service: MessagingService }) {}

  /** @param next is called when the peer can take another line. */
  enter(line: string, next: () => void): void {
    const { peer } = this;
    const command = parseCommand(line);
    const type = () => {
      peer.lineEntered(line);
      next();
    };
    if (command.kind !== 'gossip') type();
    else if (peer.context.settings.streamsInput) this.publish(command.text, next);
    else peer.agent.flow.whenTextFits(() => this.whenGossipFits(type));
  }

  private publish(text: string, next: () => void): void {
    const { agent, context } = this.peer;
    agent.publish(text, { waitsForTurn: true, receipts: false }, (result) => {
      if (!result.ok) context.runtime.print([`not sent: ${result.error.message}`]);
      else if (result.value.sentTo === 0) context.runtime.print([noNeighborsText]);
      next();
    });
  }

  /** The assignment's gossip is in no stream, so a neighbor loses what it cannot take at once. */
  private whenGossipFits(done: () => void): void {
    const { agent, context, service, neighbors } = this.peer;
    const nowMs = context.runtime.monotonicMs();
    const isEarly = (service.rate.allowanceFor(true)?.bucket.readyAtMs(nowMs) ?? nowMs) > nowMs;
    const full = [...neighbors.list()].filter(({ connection }) =>
      this.isAwaited(connection, nowMs),
    );
    if (!agent.life.takesWork || (!isEarly && full.length === 0)) return done();
    agent.until(
      () => false,
      retryMs,
      () => this.whenGossipFits(done),
    );
  }

  private isAwaited(connection: Connection | undefined, nowMs: number): boolean {
    if (connection === undefined) return false;
    if (connection.isFull)
      return nowMs < this.fullSinceMs.getOrInsert(connection, nowMs) + SERVICE_LIMITS.stuckMs;
    this.fullSinceMs.delete(connection);
    return false;
  }
}
