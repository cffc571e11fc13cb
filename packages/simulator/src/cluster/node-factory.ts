/** Creates the same `Seed` and `Peer` as the commands do, with the settings of a plan. */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { PeerStore } from '@hearsay/common/node/peer-store';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import type { Signer } from '@hearsay/common/signatures';
import { createPeer } from '@hearsay/peer/create-peer';
import type { FileSharingOptions } from '@hearsay/peer/files/file-sharing';
import { MessageHashCache } from '@hearsay/peer/gossip/seen-messages';
import type { Peer } from '@hearsay/peer/peer';
import type { PeerSettings } from '@hearsay/peer/settings/options';
import { Seed } from '@hearsay/seed/seed';
import { limitsOf, type Plan } from '../plans/plan.js';
import type { PeerMember, SeedMember } from './cluster-member.js';
import { SignatureCache } from './signature-cache.js';

/** Logged in place of the program's version and its files. */
const placeholder = 'simulated';

/**
 * Messages that the shared cache holds: more than are in flight, unless a process in a busy network
 * is suspended for a quarter of an hour. After that it recognizes a message by its digest alone.
 */
const sharedTextsMin = 32_768;

/** What a new process of a peer starts with. */
export interface PeerStartState {
  /** The number of the last message that an earlier process sent; 0 if it is unknown. */
  readonly lastMessageNumber: number;
  /** What outlives the process, if anything does. */
  readonly peerStore: PeerStore | undefined;
  /**
   * The peers that it is started with: neighbors on a static graph, a member of its mesh, or none.
   */
  readonly knownPeers: readonly Address[];
  readonly files: FileSharingOptions | undefined;
}

export class NodeFactory {
  private readonly limits: Limits;
  private readonly talkerSettings: Partial<PeerSettings>;
  /** The settings of peers that send no messages of their own. */
  private readonly silentSettings: Partial<PeerSettings>;
  private readonly random: Random;
  /** Thousands of peers receive each message, and share one hash of it. */
  private readonly hashCache: MessageHashCache;
  private readonly signatures: SignatureCache;

  /** @param seeds the addresses of all seeds. */
  constructor(
    private readonly plan: Plan,
    private readonly seeds: readonly Address[],
  ) {
    this.limits = limitsOf(plan);
    this.talkerSettings = {
      ...plan.peer,
      indirectProbes: plan.peer.indirectProbes ?? 'auto',
      refusesClassic: false,
    };
    this.silentSettings = { ...this.talkerSettings, forwardsOnly: true };
    const textsMin = plan.limits.recentTextsMin ?? sharedTextsMin;
    this.hashCache = new MessageHashCache(textsMin);
    this.signatures = new SignatureCache(textsMin);
    this.random = new Random(plan.rng);
  }

  /** @param peers listed from the start. @param signer given if it decides by majority. */
  seed(runtime: Runtime, member: SeedMember, peers: readonly Address[], signer?: Signer): Seed {
    const { address, index, disk } = member;
    const { trustReports, probeIntervalMs, statusIntervalMs } = this.plan.seed;
    const { seeds, limits } = this;
    runtime.record({
      event: 'seed-started',
      version: placeholder,
      node: placeholder,
      process: index + 1,
      config: placeholder,
      seeds: seeds.map(formatAddress),
      trustReports: String(trustReports),
      probeIntervalMs,
      ...(signer && { decide: 'majority' }),
      ...(disk && { dataFile: placeholder }),
    });
    return new Seed({
      runtime,
      random: new Random(this.random.below(2 ** 31)),
      self: address,
      seeds,
      limits,
      settings: { trustReports, probeIntervalMs, statusIntervalMs },
      peers,
      store: disk?.open(),
      majority: signer && {
        signer,
        seedCount: seeds.length,
        readSigned: (text) => this.signatures.read(text),
      },
    });
  }

  /**
   * A peer that gossips over connections, and finds others through seeds or as a member of a mesh.
   */
  peer(runtime: Runtime, { address, index, signer }: PeerMember, state: PeerStartState): Peer {
    const { seeds, limits, hashCache, signatures } = this;
    const { transport, overlay, peer: settings } = this.plan;
    const { indirectProbes } = settings;
    const isMesh = overlay === 'mesh';
    const found = isMesh
      ? { overlay, connect: state.knownPeers.map(formatAddress) }
      : { config: placeholder, seeds: seeds.map(formatAddress) };
    const rng = this.random.below(2 ** 31);
    runtime.record({
      event: 'peer-started',
      version: placeholder,
      node: placeholder,
      process: index + 1,
      ...found,
      ...(transport === 'tls' ? { transport } : {}),
      gossipIntervalMs: settings.gossipIntervalMs,
      gossipCount: settings.gossipCount,
      livenessIntervalMs: settings.livenessIntervalMs,
      strikesMax: settings.strikesMax,
      ...(indirectProbes && { indirectProbes }),
      neighborsMin: settings.neighborsMin,
      neighborsMax: settings.neighborsMax,
      alpha: settings.alpha,
      rng,
    });
    return createPeer({
      runtime,
      random: new Random(rng),
      self: address,
      seeds,
      connect: state.knownPeers,
      overlay,
      alpha: settings.alpha,
      readSigned: (text) => signatures.read(text),
      signer,
      peerStore: state.peerStore,
      settings: this.isTalker(index) ? this.talkerSettings : this.silentSettings,
      isQuiet: true,
      lastMessageNumber: state.lastMessageNumber,
      files: state.files,
      limits,
      hashCache,
    });
  }

  /** A peer that gossips by datagram (`--transport udp`). */
  udpPeer(runtime: Runtime, member: PeerMember, state: PeerStartState): Peer {
    const { plan, limits, hashCache } = this;
    const { address, id, index, processNumber } = member;
    const { lastMessageNumber, knownPeers: given, files } = state;
    const isTalker = this.isTalker(index);
    const { gossipIntervalMs, gossipCount, alpha, diffusionMs } = plan.peer;
    const { livenessIntervalMs, strikesMax, indirectProbes, neighborsMax } = plan.peer;
    const neighborsMin = Math.max(1, given.length);
    const clock = { gossipIntervalMs, gossipCount };
    const rng = this.random.below(2 ** 31);
    runtime.record({
      event: 'peer-started',
      version: placeholder,
      node: placeholder,
      process: index + 1,
      transport: 'udp',
      given: given.map(formatAddress),
      ...(diffusionMs === undefined ? {} : { diffusionMs }),
      ...(isTalker ? clock : {}),
      livenessIntervalMs,
      strikesMax,
      ...(indirectProbes && { indirectProbes }),
      neighborsMin,
      neighborsMax,
      alpha,
      rng,
    });
    return createPeer({
      runtime,
      random: new Random(rng),
      self: address,
      neighbors: given,
      transport: 'udp',
      alpha,
      // A restarted process may count from 1 within the same second.
      udp: { secret: String(rng), name: `${id}#${processNumber}`, utcOffsetMsAt: () => 0 },
      settings: {
        ...plan.peer,
        indirectProbes: indirectProbes ?? 'auto',
        neighborsMin,
        forwardsOnly: !isTalker,
      },
      isQuiet: true,
      lastMessageNumber,
      files,
      limits,
      hashCache,
    });
  }

  /**
   * Whether a peer sends messages of its own.
   * @param index counts all nodes, seeds first.
   */
  private isTalker(index: number): boolean {
    return index - this.seeds.length < (this.plan.talkers ?? Number.POSITIVE_INFINITY);
  }
}
