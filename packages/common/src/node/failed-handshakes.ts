/**
 * Logs why TLS handshakes fail, and remembers it, so that a node does not blame a firewall for
 * connections that do arrive.
 */
import { type Address, formatAddress, type NodeId } from '../address.js';
import { BoundedMap } from '../bounded-map.js';
import type { Limits } from '../limits.js';
import {
  type DialFailure,
  type HandshakeFailure,
  isAdmissionFailure,
  remedyFor,
  slowHandshakeRemedy,
} from '../reasons.js';
import type { RateLimitedLog } from './rate-limited-log.js';
import type { Runtime } from './runtime.js';

/** A single timeout may have been a lost packet. */
const timeoutsBeforeWarning = 2;

/** An incoming handshake that failed longer ago explains nothing. */
const relevantMs = 30_000;

export class FailedHandshakes {
  /** The timeouts at each address since its last dial with another result. */
  private readonly timeouts: BoundedMap<NodeId, number>;
  private lastIncoming: { readonly remedy: string; readonly atMs: number } | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly log: RateLimitedLog,
    limits: Limits,
  ) {
    this.timeouts = new BoundedMap(limits.peersPerListMax);
  }

  /** Why other nodes fail to connect although they reach this node's port, if that is the case. */
  get incomingProblem(): string | undefined {
    const { remedy, atMs = Number.NEGATIVE_INFINITY } = this.lastIncoming ?? {};
    if (this.runtime.monotonicMs() - atMs > relevantMs) return undefined;
    return `connections do arrive at this peer, but they fail, because ${remedy}`;
  }

  /** Whether the last dial to this node has timed out during its handshake. */
  isSlow(id: NodeId): boolean {
    return this.timeouts.get(id) !== undefined;
  }

  /** @param failure undefined if the connection has opened. */
  dialEnded(to: Address, failure?: DialFailure): void {
    if (failure !== undefined && isAdmissionFailure(failure))
      this.log.recordAdmissionFailure(failure, to, 'out');
    const from = formatAddress(to);
    if (failure !== 'handshake-timed-out') return void this.timeouts.delete(from);
    const count = (this.timeouts.get(from) ?? 0) + 1;
    this.timeouts.setNewest(from, count);
    if (count === timeoutsBeforeWarning)
      this.log.write({ event: 'handshake-slow', remedy: slowHandshakeRemedy, from });
  }

  incomingFailed(from: Address, reason: HandshakeFailure): void {
    if (isAdmissionFailure(reason)) this.log.recordAdmissionFailure(reason, from, 'in');
    // Scripts know an expired certificate by this event.
    if (!isAdmissionFailure(reason) || reason === 'certificate-expired')
      this.log.write({ event: 'handshake-failed', reason, from: formatAddress(from) });
    const atMs = this.runtime.monotonicMs();
    // A client hangs up when its time is over. Any port scanner counts as `no-secret`.
    if (reason === 'hung-up' || reason === 'handshake-timed-out')
      this.lastIncoming = { remedy: slowHandshakeRemedy, atMs };
    else if (isAdmissionFailure(reason) && reason !== 'no-secret')
      this.lastIncoming = { remedy: remedyFor(reason), atMs };
  }
}
