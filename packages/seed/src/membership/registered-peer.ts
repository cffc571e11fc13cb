/** What a seed knows about one peer that has registered, and the connections over which it did. */
import { type Address, formatAddress, type NodeId } from '@hearsay/common/address';
import { Backoff } from '@hearsay/common/backoff';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import type { Timer } from '@hearsay/common/node/timers';
import {
  type DeadNodeMessage,
  endsWithTag,
  type WireFormat,
} from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { SeedLimits } from '../limits.js';
import type { PeerKind } from '../voting-message.js';

/** A dead report against one peer, or against all peers at an IP. */
export interface Accusation {
  readonly reporter: string;
  readonly from: string;
  readonly report: DeadNodeMessage;
  /** Whether a Hearsay node has left out the port, although several peers share the IP. */
  readonly isAmbiguous?: boolean;
  isPassedOn: boolean;
}

export class RegisteredPeer {
  readonly id: NodeId;
  kind: PeerKind = 'classic';
  /** The key that has answered at the address. It is undefined before that, and without TLS. */
  fingerprint: Fingerprint | undefined;
  isListed = false;
  /** Whether the peer has registered with the Hearsay tag. */
  isTagged = false;
  /** The format of the probes that this peer gets, if it is not the seed's own. */
  probeFormat: WireFormat | undefined;
  /** Whether the peer registered with an earlier run of the seed, so that it has no connection. */
  isRestored = false;
  /** The open connections, oldest first, each with the text of its registration. */
  readonly connections = new Map<Connection, string>();
  /** Limits the `registered` records about this peer. */
  readonly logBudget: TokenBucket;
  /** The monotonic time of the peer's last answer. */
  answeredAtMs = Number.NEGATIVE_INFINITY;
  /** Periodic probes in a row that the peer has not answered. */
  missedProbes = 0;
  /** Reports that wait for the result of a probe. */
  accusations: Accusation[] = [];
  readonly probeTimer: Timer;
  readonly dialBackPauses: Backoff;
  dialBackUntilMs = 0;

  constructor(
    private readonly context: NodeContext<SeedLimits>,
    readonly address: Address,
    onProbeDue: () => void,
  ) {
    const { limits, timers } = context;
    this.id = formatAddress(address);
    this.logBudget = new TokenBucket(
      limits.connectionsPerPeerMax,
      limits.registeredRecordsPerSecondMax,
    );
    this.probeTimer = timers.create(onProbeDue);
    this.dialBackPauses = new Backoff(limits.dialBackPauseMs, limits.dialBackPauseMsMax);
  }

  /** Whether the key may belong to this peer. */
  matchesKey(fingerprint: Fingerprint | undefined): boolean {
    return this.fingerprint === undefined || this.fingerprint === fingerprint;
  }

  /**
   * Adds a connection, and closes the second-oldest if there are too many. The oldest may be that
   * of the peer itself, because anyone can announce its address later. The newest may be that of
   * the restarted peer.
   */
  attach(connection: Connection, message: string): void {
    const { connections, limits, log } = this.context;
    this.connections.set(connection, message);
    this.isTagged ||= endsWithTag(message);
    if (this.isListed) connections.retain(connection);
    const [, secondOldest] = this.connections.keys();
    if (secondOldest === undefined || this.connections.size <= limits.connectionsPerPeerMax) return;
    log.write({ event: 'evicted', bound: 'linksPerPeerMax', from: secondOldest.from });
    this.close(secondOldest);
  }

  close(connection: Connection): void {
    this.connections.delete(connection);
    this.context.connections.close(connection);
  }

  /** Refuses a registration that was made with another key than the one at the peer's address. */
  rejectKey(connection: Connection, message: string): void {
    this.context.log.writeRequired({
      event: 'register-refused',
      peer: this.id,
      reason: 'a different key answers there',
      message,
      fingerprint: connection.fingerprint ?? '-',
      answeredBy: this.fingerprint ?? '-',
      from: connection.from,
    });
    this.close(connection);
  }

  /** Stores the key that has answered, and refuses the registrations that used another one. */
  setKey(fingerprint: Fingerprint | undefined): void {
    this.fingerprint = fingerprint;
    for (const [connection, message] of this.connections) {
      if (!this.matchesKey(connection.fingerprint)) this.rejectKey(connection, message);
    }
  }
}
