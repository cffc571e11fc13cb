/**
 * A seed: keeps the list of peers, and takes no part in gossip (A2).
 *
 * A peer that registers gets the list at once (A3, A4), but is listed only after it has answered a
 * liveness request. A dead report (A12) removes a peer only if the peer does not answer the seed
 * itself, unless `trustReports` is set. A closed connection removes no peer. With `majority`, what
 * the seed finds is only its vote (A16).
 */

import {
  type Address,
  formatAddress,
  formatEndpoint,
  isWildcardIp,
  type NodeId,
  sameAddress,
} from '@hearsay/common/address';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection, ConnectionHandler } from '@hearsay/common/node/connections';
import type { NodeContext } from '@hearsay/common/node/node-context';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Timer } from '@hearsay/common/node/timers';
import type { StartFacts } from '@hearsay/common/options/node-options';
import { decode, encode } from '@hearsay/common/protocol/codec';
import {
  type DeadNodeMessage,
  type Message,
  majorityExtension,
} from '@hearsay/common/protocol/message';
import { isNumberedRegistration, toNumberedList } from '@hearsay/common/protocol/spellings';
import type { Random } from '@hearsay/common/random';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { examineReport } from './dead-reports.js';
import { keyRefusal } from './key-refusal.js';
import { Membership, type MembershipEvents } from './membership.js';
import { classicListText, matchesKey, type RegisteredPeer } from './peer-list.js';
import { ReportForwarder } from './report-forwarder.js';
import { type SeedSettings, seedDefaults } from './settings.js';
import { type SeedStore, StoreWriter } from './store/store-writer.js';
import { MajorityMembership } from './voting/majority-membership.js';
import { isGreeting } from './voting/messages.js';
import type { VotingOptions } from './voting/voters.js';
import type { Voting } from './voting/voting.js';

export interface SeedOptions {
  readonly runtime: Runtime;
  readonly random: Random;
  /** The address that other nodes use. */
  readonly self: Address;
  /** The seeds of config.txt. May include this one. */
  readonly seeds: readonly Address[];
  /** Those that differ from the defaults. */
  readonly settings: Partial<SeedSettings>;
  /** Peers known before a restart. They are listed again after they have answered. */
  readonly peers?: readonly Address[];
  /** The data file, with the peers of the last run. */
  readonly store?: SeedStore | undefined;
  /** Given if the seed decides by majority. */
  readonly majority?: VotingOptions | undefined;
  readonly limits?: Limits;
  /** Random text for the {@link PeerSampler}. */
  readonly secret?: string;
}

/**
 * Logs the start of a seed and builds it. The command, the library and the simulator all do that.
 * @param started what the first record says about the process and its files.
 */
export function startSeed(options: SeedOptions, started: StartFacts<'seed-started'>): Seed {
  const { config, trustReports, probeIntervalMs } = { ...seedDefaults, ...options.settings };
  options.runtime.record({
    event: 'seed-started',
    config,
    seeds: options.seeds.map(formatAddress),
    trustReports: String(trustReports),
    probeIntervalMs,
    ...(options.majority && { decide: 'majority' }),
    ...started,
  });
  return new Seed(options);
}

interface RegisteredConnection {
  readonly peer: RegisteredPeer;
  /** Limits requests for the list. */
  readonly listRate: TokenBucket;
  /** The text of the registration. */
  readonly message: string;
}

export class Seed extends BaseNode {
  private readonly registeredConnections = new Map<Connection, RegisteredConnection>();
  readonly voting: Voting | undefined;
  private readonly settings: SeedSettings;
  private readonly membership: Membership;
  private readonly store: StoreWriter | undefined;
  private readonly forwarders: readonly ReportForwarder[];
  private readonly statusTimer: Timer;
  /** Each peer retries for ever, and one record a minute says enough. */
  private readonly keyRefusalRate = new TokenBucket(1, 1 / 60);
  private registrations = 0;
  private reports = 0;

  constructor(private readonly options: SeedOptions) {
    const limits = options.limits ?? LIMITS;
    super(options.runtime, limits, limits.seedLinksMax, limits.probeMs, limits.seedVisitorLinksMax);
    const { runtime, random, self, seeds, majority } = options;
    this.settings = { ...seedDefaults, ...options.settings };
    const { timers, connections, log } = this;
    const context: NodeContext = { runtime, timers, connections, log, random, limits, self };
    this.store = options.store && new StoreWriter(context, options.store);
    const events: MembershipEvents = {
      samplingSecret: options.secret ?? String(random.fraction()),
      keyIdentified: (peer) => this.rejectOtherKeys(peer),
      listed: (peer) => this.keepConnectionsOf(peer),
      removed: (peer) => {
        this.store?.delete('peer', peer.id);
        this.closeConnectionsOf(peer);
      },
      reportAccepted: (report) => {
        for (const forwarder of this.forwarders) forwarder.forward(report);
      },
    };
    const { probeIntervalMs } = this.settings;
    const voter =
      majority &&
      new MajorityMembership(context, probeIntervalMs, events, seeds, majority, this.store);
    this.membership = voter ?? new Membership(context, probeIntervalMs, events);
    this.voting = voter?.voting;
    this.statusTimer = this.timers.create((nowMs) => this.writeStatus(nowMs));
    this.forwarders = seeds
      .filter((seed) => !sameAddress(seed, self))
      .map((seed) => new ReportForwarder(context, seed));
  }

  /** In order of registration. */
  get listedPeers(): readonly NodeId[] {
    return this.membership.list.listedIds;
  }

  protected onStart(): void {
    this.voting?.start();
    for (const { address, kind } of this.store?.data.peers ?? [])
      this.membership.admit(address, kind).isRestored = true;
    for (const address of this.options.peers ?? []) this.membership.admit(address, 'hearsay');
    this.writeStatus(this.runtime.monotonicMs());
  }

  protected resetAfterPause(): void {
    this.membership.restartProbes();
  }

  protected onInputLine(): void {}

  protected override onBatchEnd(): void {
    this.store?.sync();
  }

  protected onStop(reason: string): void {
    this.store?.sync();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  protected onMessage(connection: Connection, text: string): void {
    const decoded = decode(text);
    if (!decoded.ok) {
      this.log.recordDropped(decoded.error.reason, text, connection.from);
      // A classic program would wait minutes for an answer.
      if (!connection.isLineFramed && !this.registeredConnections.has(connection))
        this.connections.close(connection);
      return;
    }
    this.handleMessage(connection, decoded.value, text);
  }

  private handleMessage(connection: Connection, message: Message, text: string): void {
    switch (message.kind) {
      case 'register':
        return this.register(connection, message, text);
      case 'dead-node':
        if (this.voting && isGreeting(message)) return this.voting.accept(connection, message);
        return this.handleReport(connection, message, text);
      case 'liveness-request':
        return this.replyToLivenessRequest(connection, message, this.options.self);
      case 'extensions':
        return; // Version 1 has none.
    }
    // A peer that knows this address by another key says so before it closes the connection.
    if (message.kind === 'connect-refused' && connection.fingerprint !== undefined)
      return this.recordKeyRefusal(connection.from);
    const reason = `${message.kind} at a seed`;
    this.log.recordDropped(reason, text, connection.from);
  }

  private recordKeyRefusal(by: string): void {
    if (!this.keyRefusalRate.take(this.runtime.monotonicMs())) return;
    const ifLost = `type /forget ${formatAddress(this.options.self)} at each peer that knows it`;
    this.runtime.record(keyRefusal(by, ifLost));
  }

  // Registration

  /** Handles connections over which a peer has registered. */
  private readonly registeredHandler: ConnectionHandler = {
    messageReceived: (connection, text) => this.onMessage(connection, text),
    ended: (connection) => {
      // The answer may still wait for the disk.
      this.store?.sync();
      this.detachConnection(connection);
      this.connections.close(connection);
    },
    closed: (connection) => this.detachConnection(connection),
  };

  private register(connection: Connection, message: RegisterMessage, text: string): void {
    const existing = this.registeredConnections.get(connection);
    if (existing?.listRate.take(this.runtime.monotonicMs()) === false) {
      // A short request has a long answer.
      return this.log.recordDropped('too many requests', text, connection.from);
    }
    // A Hearsay peer, or a user with `nc`, announces its own address.
    const address = connection.isLineFramed
      ? announcedAddress(connection, message)
      : addressFromSocket(connection, message);
    const id = formatAddress(address);
    if (existing !== undefined && existing.peer.id !== id) {
      return this.refuseRegistration(
        connection,
        id,
        `this connection belongs to ${existing.peer.id}`,
        text,
      );
    }
    const { self, seeds } = this.options;
    if ([self, ...seeds].some((seed) => sameAddress(seed, address))) {
      return this.refuseRegistration(connection, id, 'the address of a seed', text);
    }
    if (this.store?.isFailing && this.store.data.get('peer', id) === undefined)
      return this.refuseUnsaved(connection, id, text);
    const peer = this.membership.admit(address, connection.kind, connection.fingerprint);
    // It may have been evicted to make room for the probe.
    if (!this.connections.isOpen(connection)) return;
    if (!matchesKey(peer, connection.fingerprint)) return this.rejectKey(connection, peer, text);
    if (existing === undefined) this.attachConnection(connection, peer, text);
    if (existing === undefined && this.voting && message.isTagged)
      this.connections.send(connection, encode({ kind: 'extensions', names: [majorityExtension] }));
    if (this.store === undefined) return this.sendList(connection, peer, text);
    this.store.save('peer', id, peer.kind);
    this.store.whenSynced('peer', id, (isSaved) => {
      if (isSaved) this.sendList(connection, peer, text);
      else this.refuseUnsaved(connection, id, text);
    });
  }

  /** The peer then turns to another seed, and tries this one again later. */
  private refuseUnsaved(connection: Connection, peer: NodeId, message: string): void {
    this.refuseRegistration(connection, peer, 'the data file cannot be written', message);
    this.detachConnection(connection);
    this.connections.close(connection);
  }

  private refuseRegistration(
    connection: Connection,
    peer: string,
    reason: string,
    message: string,
  ): void {
    // All registrations are logged (A13), including refused ones.
    const { from } = connection;
    this.log.writeRequired({ event: 'register-refused', peer, reason, message, from });
  }

  /** Another key answers at the announced address. */
  private rejectKey(
    connection: Connection,
    { id, fingerprint }: RegisteredPeer,
    message: string,
  ): void {
    this.log.writeRequired({
      event: 'register-refused',
      peer: id,
      reason: 'a different key answers there',
      message,
      fingerprint: connection.fingerprint ?? '-',
      answeredBy: fingerprint ?? '-',
      from: connection.from,
    });
    this.detachConnection(connection);
    this.connections.close(connection);
  }

  /** @returns whether a connection with the right key remains. */
  private rejectOtherKeys(peer: RegisteredPeer): boolean {
    for (const connection of [...peer.connections]) {
      const { message = '' } = this.registeredConnections.get(connection) ?? {};
      if (!matchesKey(peer, connection.fingerprint)) this.rejectKey(connection, peer, message);
    }
    return peer.connections.size > 0;
  }

  private attachConnection(connection: Connection, peer: RegisteredPeer, message: string): void {
    const { listsAtOnceMax, listsPerSecondMax, linksPerPeerMax } = this.limits;
    const listRate = new TokenBucket(listsAtOnceMax, listsPerSecondMax);
    peer.connections.add(connection);
    this.registeredConnections.set(connection, { peer, listRate, message });
    connection.handler = this.registeredHandler;
    if (peer.isListed) this.connections.retain(connection);
    this.registrations += 1;
    this.recordRegistration(connection, peer, message);
    if (peer.connections.size > linksPerPeerMax) this.evictConnectionOf(peer);
  }

  private recordRegistration(
    { kind, from }: Connection,
    peer: RegisteredPeer,
    message: string,
  ): void {
    const listed = this.membership.list.listedCount;
    const record = { event: 'registered', peer: peer.id, kind, message, listed, from } as const;
    this.log.writeRequired(record, peer.logBudget);
  }

  /**
   * Closes the second-oldest connection. The oldest may be that of the peer itself, because anyone
   * can announce its address later. The newest may be that of the restarted peer.
   */
  private evictConnectionOf({ connections }: RegisteredPeer): void {
    const [, secondOldest] = connections;
    if (secondOldest === undefined) return;
    this.log.write({ event: 'evicted', bound: 'linksPerPeerMax', from: secondOldest.from });
    this.detachConnection(secondOldest);
    this.connections.close(secondOldest);
  }

  /** Connections of listed peers are evicted last. */
  private keepConnectionsOf(peer: RegisteredPeer): void {
    for (const connection of peer.connections) this.connections.retain(connection);
  }

  private detachConnection(connection: Connection): void {
    this.registeredConnections.get(connection)?.peer.connections.delete(connection);
    this.registeredConnections.delete(connection);
  }

  /** If the peer is alive, it notices this and registers again. */
  private closeConnectionsOf(peer: RegisteredPeer): void {
    for (const connection of peer.connections) {
      this.registeredConnections.delete(connection);
      this.connections.close(connection);
    }
  }

  private sendList(connection: Connection, requester: RegisteredPeer, request: string): void {
    const { list } = this.membership;
    const { random } = this.options;
    const { classicListBytesMax } = this.limits;
    const text = connection.isLineFramed
      ? list.listTextFor(requester.id)
      : classicListText(list.listedIds, requester.id, classicListBytesMax, random);
    this.connections.send(
      connection,
      isNumberedRegistration(request) ? toNumberedList(text) : text,
    );
  }

  // Dead reports

  private handleReport(connection: Connection, report: DeadNodeMessage, text: string): void {
    this.reports += 1;
    // The other seed does not know yet that this is a Hearsay seed. A line tells it.
    if (report.isTagged)
      this.connections.send(connection, encode({ kind: 'extensions', names: [] }));
    const peer = formatEndpoint(report.ip, report.port);
    this.log.writeRequired({ event: 'dead-reported', peer, message: text, from: connection.from });
    examineReport(this.membership, report, connection.from, this.settings.trustReports);
  }

  private writeStatus(nowMs: number): void {
    this.statusTimer.set(nowMs + this.settings.statusIntervalMs);
    this.recordStatus(this.status());
  }

  status(): RecordOf<'seed-status'> {
    const { list, refusals, removals } = this.membership;
    const peers = list.firstIds;
    return {
      event: 'seed-status',
      peers,
      ...(peers.length < list.listedCount ? { listed: list.listedCount } : {}),
      unlisted: list.unlistedIds(this.limits.unlistedPeersShownMax),
      unlistedCount: list.unlistedCount,
      registrations: this.registrations,
      reports: this.reports,
      refused: refusals,
      removals,
      links: this.connections.count,
      dropped: this.log.dropped,
      lost: this.connections.lostMessages,
    };
  }
}

type RegisterMessage = Message & { kind: 'register' };

/** A classic program does not know its own IP. */
function addressFromSocket(connection: Connection, { peer }: RegisterMessage): Address {
  return { ip: connection.remote?.ip ?? peer.ip, port: peer.port };
}

function announcedAddress(connection: Connection, message: RegisterMessage): Address {
  return isWildcardIp(message.peer.ip) ? addressFromSocket(connection, message) : message.peer;
}
