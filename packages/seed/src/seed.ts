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
  type NodeId,
  sameAddress,
  sharesLoopback,
} from '@hearsay/common/address';
import { LIMITS, type Limits, withDefaults } from '@hearsay/common/limits';
import type { RecordOf } from '@hearsay/common/log/records';
import { BaseNode } from '@hearsay/common/node/base-node';
import type { Connection } from '@hearsay/common/node/connections';
import { addressesOf, type Contact } from '@hearsay/common/node/host-name';
import type { Runtime } from '@hearsay/common/node/runtime';
import { SeedAddress } from '@hearsay/common/node/seed-address';
import type { Timer } from '@hearsay/common/node/timers';
import { closedBy, type StartFacts } from '@hearsay/common/options/node-options';
import { decode, encode, encodeLivenessReply } from '@hearsay/common/protocol/codec';
import {
  type DeadNodeMessage,
  type Message,
  majorityExtension,
} from '@hearsay/common/protocol/message';
import { isNumberedRegistration, toNumberedList } from '@hearsay/common/protocol/spellings';
import type { Random } from '@hearsay/common/random';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { SEED_LIMITS } from './limits.js';
import { Membership, type SeedContext } from './membership/membership.js';
import { classicListText } from './membership/peer-list.js';
import type { RegisteredPeer } from './membership/registered-peer.js';
import { answerTo } from './seed-console.js';
import { type SeedSettings, seedDefaults } from './settings.js';
import { type SeedStore, StoreWriter } from './store/store-writer.js';
import { MajorityMembership } from './voting/majority-membership.js';
import { keyRefusal } from './voting/voter-link.js';
import type { VotingOptions } from './voting/voters.js';
import type { Voting } from './voting/voting.js';
import { isGreeting } from './voting-message.js';

export interface SeedOptions {
  readonly runtime: Runtime;
  readonly random: Random;
  /** The address that other nodes use. */
  readonly self: Address;
  /** The seeds of config.txt. May include this one. */
  readonly seeds: readonly Contact[];
  /** Those that differ from the defaults. */
  readonly settings: Partial<SeedSettings>;
  /** Peers known before a restart. They are listed again after they have answered. */
  readonly peers?: readonly Address[];
  /** The data file, with the peers of the last run. */
  readonly store?: SeedStore | undefined;
  /** Given if the seed decides by majority. */
  readonly majority?: VotingOptions | undefined;
  /** May also hold the seed's own limits, which replace the defaults. */
  readonly limits?: Limits;
  /** Random text for the {@link PeerSampler}. */
  readonly secret?: string;
}

/**
 * Logs the start of a seed and builds it. The command, the library and the simulator all do that.
 * @param started what the first record says about the process and its files.
 */
export function startSeed(options: SeedOptions, started: StartFacts<'seed-started'>): Seed {
  const settings = { ...seedDefaults, ...options.settings };
  const { config, trustReports, probeIntervalMs, network } = settings;
  const closing = closedBy(settings);
  options.runtime.record({
    event: 'seed-started',
    config,
    seeds: options.seeds.flatMap((seed) => addressesOf(seed).slice(0, 1)).map(formatAddress),
    trustReports: String(trustReports),
    probeIntervalMs,
    ...(options.majority && { decide: 'majority' }),
    ...(closing && { closedBy: closing }),
    ...(network !== undefined && { network }),
    ...started,
  });
  return new Seed(options);
}

/** What a seed remembers about a connection over which a peer has registered. */
interface Registration {
  readonly peer: RegisteredPeer;
  /** Limits further requests for the list, because a short request has a long answer. */
  readonly listRate: TokenBucket;
}

export class Seed extends BaseNode {
  readonly voting: Voting | undefined;
  private readonly settings: SeedSettings;
  readonly context: SeedContext;
  private readonly membership: Membership;
  private readonly store: StoreWriter | undefined;
  private readonly statusTimer: Timer;
  /** Peers that refuse this seed's key retry for ever, so only one refusal a minute is logged. */
  private readonly keyRefusalRate = new TokenBucket(1, 1 / 60);
  private registrations = 0;
  private reports = 0;

  constructor(private readonly options: SeedOptions) {
    const limits = withDefaults(SEED_LIMITS, options.limits ?? LIMITS);
    super(
      options.runtime,
      limits,
      limits.seedConnectionsMax,
      limits.probeMs,
      limits.seedUnidentifiedMax,
    );
    const { runtime, random, self, seeds, majority } = options;
    this.settings = { ...seedDefaults, ...options.settings };
    const { timers, connections, lookups, health, log } = this;
    this.networkGate.name = this.settings.network;
    this.networkGate.allowsUnnamedSeeds = this.settings.network === undefined;
    const node = { runtime, timers, connections, lookups, health, log, random, limits, self };
    this.store = options.store && new StoreWriter(node, options.store);
    const others = seeds.filter((seed) => !addressesOf(seed).some((one) => sameAddress(one, self)));
    // This seed is part of the list, so that no other line can take its address.
    const otherSeeds = SeedAddress.allOf(node, [self, ...others]).slice(1);
    const { store, settings } = this;
    const isClosed = closedBy(settings) !== undefined;
    const context = { ...node, otherSeeds, isClosed, store, settings };
    this.context = context;
    const secret = options.secret ?? String(random.fraction());
    const voter = majority && new MajorityMembership(context, secret, majority);
    this.membership = voter ?? new Membership(context, secret);
    this.voting = voter?.voting;
    this.statusTimer = timers.create(() => this.writeStatus());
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
    this.writeStatus();
  }

  protected resetAfterPause(): void {
    this.membership.restartProbes();
  }

  protected onInputLine(line: string): void {
    const answer = answerTo(line, this.status());
    if (answer.length > 0) this.runtime.print(answer);
  }

  override batchEnded(): void {
    this.store?.sync();
  }

  protected onStop(reason: string): void {
    this.store?.sync();
    this.runtime.record({ event: 'stopped', reason });
    this.runtime.exit();
  }

  protected onMessage(connection: Connection, text: string, registration?: Registration): void {
    const decoded = decode(text);
    if (!decoded.ok) {
      this.log.recordDropped(decoded.error, text, connection.from);
      // A classic program would wait minutes for an answer.
      if (!connection.isLineFramed && !registration) this.connections.close(connection);
      return;
    }
    const message = decoded.value;
    switch (message.kind) {
      case 'register':
        return this.register(connection, message, text, registration);
      case 'dead-node':
        if (this.voting && isGreeting(message)) return this.voting.accept(connection, message);
        return this.handleReport(connection, message, text, registration?.peer);
      case 'liveness-request':
        return void this.connections.send(
          connection,
          encodeLivenessReply(message, this.options.self, this.settings.format),
        );
      case 'extensions':
        return; // A seed uses none of the extensions that other nodes offer.
    }
    // A peer that knows this address by another key says so before it closes the connection.
    if (message.kind === 'connect-refused' && connection.fingerprint !== undefined)
      return this.recordKeyRefusal(connection.from);
    this.log.recordDropped(`${message.kind} at a seed`, text, connection.from);
  }

  private recordKeyRefusal(by: string): void {
    if (!this.keyRefusalRate.take(this.runtime.monotonicMs())) return;
    const id = formatAddress(this.options.self);
    const ifLost = `type /forget ${id} or run hearsay forget ${id} at each peer that knows it`;
    this.runtime.record(keyRefusal(by, ifLost));
  }

  // Registration

  /** @param existing is given if a peer has already registered over this connection. */
  private register(
    connection: Connection,
    message: RegisterMessage,
    text: string,
    existing?: Registration,
  ): void {
    const { self, otherSeeds, isClosed } = this.context;
    const { from } = connection;
    const fingerprint = isClosed ? undefined : connection.fingerprint;
    if (existing?.listRate.take(this.runtime.monotonicMs()) === false)
      return this.log.recordDropped('too many requests', text, from);
    const isTagged = message.isTagged || existing?.peer.isTagged === true;
    const address = connection.addressOfSender(message.peer, isTagged || this.isLocal(connection));
    const id = formatAddress(address);
    // All registrations are logged (A13), including refused ones.
    const refuse = (reason: string) =>
      this.log.writeRequired({ event: 'register-refused', peer: id, reason, message: text, from });
    // After this refusal the peer turns to another seed, and tries this one again later.
    const refuseUnsaved = (peer: RegisteredPeer | undefined) => {
      refuse('the data file cannot be written');
      peer?.connections.delete(connection);
      this.connections.close(connection);
    };
    if (existing !== undefined && existing.peer.id !== id)
      return refuse(`this connection belongs to ${existing.peer.id}`);
    if (sameAddress(self, address) || otherSeeds.some((seed) => seed.isAt(address)))
      return refuse('the address of a seed');
    if (this.store?.isFailing && this.store.data.get('peer', id) === undefined)
      return refuseUnsaved(existing?.peer);
    const peer = this.membership.admit(address, connection.kind, fingerprint);
    // The connection may have been evicted to make room for the probe.
    if (connection.isClosed) return;
    if (!peer.matchesKey(fingerprint)) return peer.rejectKey(connection, text);
    if (existing === undefined) this.attach(connection, peer, text);
    if (existing === undefined && this.voting && message.isTagged)
      this.connections.send(connection, encode({ kind: 'extensions', names: [majorityExtension] }));
    if (this.store === undefined) return this.sendList(connection, peer, text);
    this.store.save('peer', id, peer.kind);
    this.store.whenSynced('peer', id, (isSaved) => {
      if (isSaved) this.sendList(connection, peer, text);
      else refuseUnsaved(peer);
    });
  }

  /** Logs the first registration over a connection, which from now on belongs to the peer. */
  private attach(connection: Connection, peer: RegisteredPeer, message: string): void {
    const listRate = new TokenBucket(
      this.context.limits.listRequestsMax,
      this.context.limits.listRequestsPerSecondMax,
    );
    connection.handler = {
      messageReceived: (_, text) => this.onMessage(connection, text, { peer, listRate }),
      ended: () => {
        // The answer may still wait for the disk.
        this.store?.sync();
        peer.close(connection);
      },
      closed: () => peer.connections.delete(connection),
    };
    this.registrations += 1;
    const { kind, from } = connection;
    const listed = this.membership.list.listedCount;
    const record = { event: 'registered', peer: peer.id, kind, message, listed, from } as const;
    this.log.writeRequired(record, peer.logBudget);
    peer.attach(connection, message);
  }

  private sendList(connection: Connection, requester: RegisteredPeer, request: string): void {
    const { list } = this.membership;
    const { random } = this.options;
    const { classicListBytesMax } = this.context.limits;
    const isLocal = this.isLocal(connection);
    const text = connection.isLineFramed
      ? list.listTextFor(requester.id, isLocal)
      : classicListText(list.idsFor(isLocal), requester.id, classicListBytesMax, random);
    this.connections.send(
      connection,
      isNumberedRegistration(request) ? toNumberedList(text) : text,
    );
  }

  private isLocal({ remote }: Connection): boolean {
    return sharesLoopback(this.options.self, remote.ip, this.settings.host);
  }

  // Dead reports

  private handleReport(
    connection: Connection,
    report: DeadNodeMessage,
    text: string,
    sender?: RegisteredPeer,
  ): void {
    this.reports += 1;
    // A seed that tags its report does not know yet that this is a Hearsay seed. A line tells it.
    if (report.isTagged)
      this.connections.send(connection, encode({ kind: 'extensions', names: [] }));
    const peer = formatEndpoint(report.ip, report.port);
    const { from } = connection;
    const isForwarded = report.isTagged || report.isForwarded;
    const origin = isForwarded ? { forwarded: 'by another seed' } : sender && { sender: sender.id };
    this.log.writeRequired({ event: 'dead-reported', peer, message: text, ...origin, from });
    this.membership.examineReport(report, from, isForwarded || sender?.isTagged === true);
  }

  private writeStatus(): void {
    this.statusTimer.after(this.settings.statusIntervalMs);
    this.recordStatus(this.status());
  }

  status(): RecordOf<'seed-status'> {
    const { list, refusals, removals } = this.membership;
    const peers = list.firstIds;
    return {
      event: 'seed-status',
      peers,
      ...(peers.length < list.listedCount ? { listed: list.listedCount } : {}),
      unlisted: list.firstUnlistedIds,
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
