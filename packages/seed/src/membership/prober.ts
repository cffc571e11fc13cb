/**
 * Probes peers at their addresses, `probesMax` at a time. The order protects reports from floods of
 * registrations: some places are reserved for the newest unlisted peers; then come reported peers,
 * other listed peers, other unlisted peers, and last those that timed out before.
 *
 * An honest newcomer gets its turn during a flood by registering again, which makes it the newest.
 * But a peer whose probe has timed out once must wait until the flood ends.
 */
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { NodeContext } from '@hearsay/common/node/base-node';
import {
  isTimeout,
  OneShotRequest,
  type OneShotRequestOutcome,
} from '@hearsay/common/node/one-shot-request';
import { decode, encode } from '@hearsay/common/protocol/codec';
import { formatTimestamp, nameIn } from '@hearsay/common/protocol/message';
import type { SeedLimits } from '../limits.js';
import type { SeedSettings } from '../settings.js';
import type { RegisteredPeer } from './registered-peer.js';

/** The outcome is `unknown` if the seed had no resources for the probe, or was paused. */
export type ProbeOutcome = 'alive' | 'refused' | 'silent' | 'unknown';

export type ProbeTarget = Readonly<
  Pick<RegisteredPeer, 'address' | 'kind' | 'isListed' | 'accusations' | 'answeredAtMs'> &
    Partial<Pick<RegisteredPeer, 'probeFormat'>>
>;

/** @param fingerprint the key that answered, with TLS. */
type ProbeCallback<T> = (peer: T, outcome: ProbeOutcome, fingerprint?: Fingerprint) => void;

export class Prober<T extends ProbeTarget> {
  private readonly running = new Map<T, OneShotRequest>();
  private readonly pending = new Set<T>();
  private readonly timedOut = new Set<T>();
  private readonly accused = new Set<T>();
  private readonly listed = new Set<T>();
  private readonly newcomers = new LifoQueue<T>();
  private readonly silent = new Set<T>();

  /** @param isAccused whether a listed peer gets the timeout that follows a report. */
  constructor(
    private readonly context: NodeContext<SeedLimits> & { readonly settings: SeedSettings },
    private readonly onOutcome: ProbeCallback<T>,
    private readonly isAccused: (peer: T) => boolean = () => true,
  ) {}

  /** A queued peer may move to another queue, if it was reported meanwhile. */
  probe(peer: T): void {
    if (this.running.has(peer) || this.accused.has(peer) || this.silent.has(peer)) return;
    this.pending.add(peer);
    this.leaveQueues(peer);
    this.queueOf(peer).add(peer);
    this.startPending();
  }

  isPending(peer: T): boolean {
    return this.pending.has(peer);
  }

  cancel(peer: T): void {
    this.running.get(peer)?.cancel();
    this.running.delete(peer);
    this.pending.delete(peer);
    this.timedOut.delete(peer);
    this.leaveQueues(peer);
    this.startPending();
  }

  /**
   * The process was paused, so answers may have been missed. Listed peers are probed again at once,
   * others later.
   */
  restart(): void {
    for (const [peer, request] of [...this.running]) {
      request.cancel();
      if (peer.isListed) this.start(peer);
      else this.finish(peer, 'unknown');
    }
  }

  private queueOf(peer: T): Set<T> | LifoQueue<T> {
    if (peer.isListed) return peer.accusations.length > 0 ? this.accused : this.listed;
    return this.timedOut.has(peer) ? this.silent : this.newcomers;
  }

  private leaveQueues(peer: T): void {
    for (const queue of [this.accused, this.listed, this.newcomers, this.silent]) {
      queue.delete(peer);
    }
  }

  private startPending(): void {
    const { health, limits } = this.context;
    const runningMax = health.isOverloaded ? limits.overloadHandshakesMax : limits.probesMax;
    while (this.running.size < runningMax) {
      const next = this.takeNext();
      if (next === undefined) return;
      this.start(next);
    }
  }

  private takeNext(): T | undefined {
    const unlistedCount = this.running
      .keys()
      .filter((peer) => !peer.isListed)
      .toArray().length;
    const isNewcomerTurn = unlistedCount < this.context.limits.newcomerProbesMax;
    const first = isNewcomerTurn ? this.newcomers.takeNewest() : undefined;
    const next =
      first ?? this.takeAccused() ?? takeFirst(this.listed) ?? this.newcomers.takeNewest();
    return next ?? takeFirst(this.silent);
  }

  /**
   * The reported peer with the oldest answer. One that answered just now may be reported again at
   * once, and must not delay the others.
   */
  private takeAccused(): T | undefined {
    let longest: T | undefined;
    for (const peer of this.accused) {
      if (longest === undefined || peer.answeredAtMs < longest.answeredAtMs) longest = peer;
    }
    if (longest !== undefined) this.accused.delete(longest);
    return longest;
  }

  private start(peer: T): void {
    const { runtime, health, limits, self, settings } = this.context;
    const sender = nameIn(peer.probeFormat ?? settings.format, self);
    const timestamp = formatTimestamp(runtime.wallMs());
    const isUrgent = !peer.isListed || this.isAccused(peer);
    const urgentMs =
      peer.isListed && peer.kind === 'classic' ? limits.classicAnswerMs : limits.probeMs;
    const request = new OneShotRequest(
      this.context,
      {
        to: peer.address,
        text: encode({ kind: 'liveness-request', timestamp, ...sender }),
        isLineFramed: peer.kind === 'hearsay',
        // A listed peer gets time for a lost first packet, which TCP sends again after a second.
        connectTimeoutMs: peer.isListed ? limits.dialMs : limits.probeMs,
        answerTimeoutMs: isUrgent ? urgentMs : limits.routineProbeAnswerMs,
        isAnswer: (text) => isReply(text, timestamp, peer.address.port),
      },
      (outcome) => this.finish(peer, ...findingOf(outcome, health.isOverloaded)),
    );
    this.running.set(peer, request);
  }

  private finish(peer: T, outcome: ProbeOutcome, fingerprint?: Fingerprint): void {
    this.running.delete(peer);
    this.pending.delete(peer);
    if (outcome === 'silent') this.timedOut.add(peer);
    this.onOutcome(peer, outcome, fingerprint);
    this.startPending();
  }
}

function takeFirst<T>(queue: Set<T>): T | undefined {
  const [first] = queue;
  if (first !== undefined) queue.delete(first);
  return first;
}

/** A lack of resources on this side says nothing about the peer. */
function findingOf(
  outcome: OneShotRequestOutcome,
  isOverloaded: boolean,
): [ProbeOutcome, (Fingerprint | undefined)?] {
  if (outcome.kind === 'answered') return ['alive', outcome.fingerprint];
  const reason = outcome.kind === 'failed' ? outcome.reason : undefined;
  if (reason === 'no-resources' || reason === 'evicted') return ['unknown'];
  if (isOverloaded && isTimeout(outcome)) return ['unknown'];
  return [reason === 'refused' ? 'refused' : 'silent'];
}

function isReply(text: string, timestamp: string, port: number): boolean {
  const reply = decode(text);
  if (!reply.ok || reply.value.kind !== 'liveness-reply') return false;
  const { ownPort } = reply.value;
  return reply.value.timestamp === timestamp && (ownPort === undefined || ownPort === port);
}

/**
 * A stack without duplicates. Under a flood that cannot be served completely, this serves new items
 * instead of old ones.
 */
export class LifoQueue<T> {
  /** Deleted items leave gaps. */
  private items: (T | undefined)[] = [];
  private readonly indexes = new Map<T, number>();

  add(item: T): void {
    this.delete(item);
    this.indexes.set(item, this.items.length);
    this.items.push(item);
  }

  delete(item: T): void {
    const index = this.indexes.get(item);
    if (index === undefined) return;
    this.indexes.delete(item);
    this.items[index] = undefined;
    if (this.items.length > 2 * this.indexes.size + gapsMin) this.compact();
  }

  takeNewest(): T | undefined {
    while (this.items.length > 0) {
      const item = this.items.pop();
      if (item === undefined) continue;
      this.indexes.delete(item);
      return item;
    }
    return undefined;
  }

  private compact(): void {
    this.items = [...this.indexes.keys()];
    for (const [index, item] of this.items.entries()) this.indexes.set(item as T, index);
  }
}

/** This many gaps are always tolerated, so that short arrays are not compacted all the time. */
const gapsMin = 64;
