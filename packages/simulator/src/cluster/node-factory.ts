/** Starts each `Seed` and `Peer` through the same function as its command, from a plan. */

import { type Address, formatAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Runtime } from '@hearsay/common/node/runtime';
import { Random } from '@hearsay/common/random';
import { readSigned, type SignedText, type Signer } from '@hearsay/common/signatures';
import { MessageHashCache } from '@hearsay/peer/gossip/seen-messages';
import { Peer } from '@hearsay/peer/peer';
import { preparePeer } from '@hearsay/peer/prepare-peer';
import { type PeerValues, peerDefaults } from '@hearsay/peer/settings/options';
import { withPreset } from '@hearsay/peer/settings/presets';
import { type ServicePeer, startPeer } from '@hearsay/peer/with-service/service-peer';
import { type Seed, startSeed } from '@hearsay/seed/seed';
import type { AllLimits } from '../all-limits.js';
import { type Plan, wantsHistory } from '../plans/plan.js';
import type { Member, PeerMember, SeedMember } from './cluster-member.js';
import { lanName } from './simulated-lan.js';

/** A member of a `lan` cluster, or a stranger. It has a secret if it has a key. */
interface LanPeer {
  readonly address: Address;
  /** A stranger has no name in the plan. */
  readonly name?: string;
  readonly memberName: string;
  readonly index: number;
  readonly signer: Signer | undefined;
}

/** Logged in place of the program's version and its files. */
const placeholder = 'simulated';

/**
 * Messages that the shared cache holds: more than are in flight, unless a process in a busy network
 * is suspended for a quarter of an hour. After that it recognizes a message by its digest alone.
 */
const sharedTextsMin = 32_768;

export class NodeFactory {
  private readonly values: PeerValues;
  private readonly random: Random;
  /** Thousands of peers receive each message, and share one hash of it. */
  private readonly hashCache: MessageHashCache;
  /** Checking a signature takes about 100 µs. With this cache, one check serves all nodes. */
  private readonly signedTexts: BoundedMap<string, SignedText | undefined>;

  /** @param seeds the addresses of all seeds. */
  constructor(
    private readonly plan: Plan,
    private readonly limits: AllLimits,
    private readonly seeds: readonly Address[],
  ) {
    const { transport, overlay } = plan;
    const { indirectProbes = peerDefaults.indirectProbes } = plan.peer;
    this.values = {
      ...peerDefaults,
      ...plan.peer,
      ...plan.agent?.settings,
      ...(plan.isClosed && { secretFile: placeholder }),
      indirectProbes,
      transport,
      overlay,
      config: placeholder,
      quiet: true,
    };
    const textsMin = plan.limits.recentTextsMin ?? sharedTextsMin;
    this.hashCache = new MessageHashCache(textsMin);
    this.signedTexts = new BoundedMap(textsMin);
    this.random = new Random(plan.rng);
  }

  /** @param peers listed from the start. @param signer given if it decides by majority. */
  seed(runtime: Runtime, member: SeedMember, peers: readonly Address[], signer?: Signer): Seed {
    const { seeds, limits, readSigned } = this;
    const { address: self, disk } = member;
    const random = new Random(this.random.below(2 ** 31));
    const settings = { ...this.plan.seed, dataDir: undefined, config: placeholder };
    const majority = signer && { signer, seedCount: seeds.length, readSigned };
    return startSeed(
      { runtime, random, self, seeds, limits, settings, peers, store: disk?.open(), majority },
      { ...startFactsOf(member), ...(disk && { dataFile: placeholder }) },
    );
  }

  /** @param lastMessageNumber of an earlier process at this place; 0 if it is unknown. */
  peer(runtime: Runtime, member: PeerMember, lastMessageNumber: number): ServicePeer {
    return asSameMember(startPeer(...this.startOf(runtime, member, lastMessageNumber)), member);
  }

  /** The assignment's peer without the service stands in for a classic program. */
  classicRelay(runtime: Runtime, member: PeerMember, lastMessageNumber: number): Peer {
    const options = preparePeer(...this.startOf(runtime, member, lastMessageNumber));
    return asSameMember(new Peer(options), member);
  }

  private startOf(
    runtime: Runtime,
    member: PeerMember,
    lastMessageNumber: number,
  ): Parameters<typeof startPeer> {
    const { plan, limits } = this;
    const { address, id, index, processNumber, folder } = member;
    const { gossipIntervalMs, gossipCount, alpha, indirectProbes } = plan.peer;
    const known = member.knownPeers.map((peer) => peer.address);
    const [isUdp, isMesh] = [plan.transport === 'udp', plan.overlay === 'mesh'];
    const isFixed = isUdp || plan.graph !== undefined;
    const rng = this.random.below(2 ** 31);
    return [
      { ...this.values, wantsHistory: wantsHistory(plan, member.name) },
      {
        runtime,
        rng,
        self: address,
        limits,
        seeds: isFixed || isMesh ? undefined : this.seeds,
        neighbors: isFixed ? known : [],
        connect: isMesh ? known : [],
        // A restarted process may count from 1 within the same second, so it needs another name.
        udp: { secret: String(rng), name: `${id}#${processNumber}`, utcOffsetMsAt: () => 0 },
        signer: member.signer,
        readSigned: this.readSigned,
        hashCache: this.hashCache,
        peerStore: member.peerStore,
        mapStore: member.disk?.openMaps(limits),
        publishLimit: plan.agent?.burstMax ? this.values : undefined,
        lastMessageNumber,
        files: folder && {
          store: folder,
          downloadTarget: folder,
          port: address.port,
          namedPeers: [],
          secret: `${plan.rng} ${processNumber}`,
        },
        // Here a plan differs from the command, so that stored plans replay as they were recorded.
        settings: {
          forwardsOnly: index - plan.seeds >= (plan.talkers ?? Number.POSITIVE_INFINITY),
          startsEarly: plan.peer.startsEarly,
          neighborsMin: isFixed ? Math.max(1, known.length) : plan.peer.neighborsMin,
          neighborsMax: plan.peer.neighborsMax,
          refusesClassic: isUdp,
          logsLiveness: false,
          logsNewRows: false,
        },
        // The trace hash covers the first record, so a simulation keeps these fields.
        started: {
          ...startFactsOf(member),
          ...(isUdp ? { given: known.map(formatAddress) } : { gossipIntervalMs, gossipCount }),
          ...(isMesh && { connect: known.map(formatAddress), alpha }),
          ...(indirectProbes && { indirectProbes }),
        },
      },
    ];
  }

  /** @param ips what the host name stands for at the start. */
  lanPeer(runtime: Runtime, peer: LanPeer, ips: readonly string[], network?: string): ServicePeer {
    const { plan, limits, readSigned, hashCache } = this;
    const { address: self, signer } = peer;
    const closure = signer && ({ transport: 'tls', secretFile: placeholder } as const);
    const { overlay } = plan;
    const given = {
      overlay,
      neighborsMin: plan.peer.neighborsMin,
      network,
      ...plan.agent?.settings,
      ...(wantsHistory(plan, peer.name ?? '') && { wantsHistory: true }),
    };
    const values = { ...peerDefaults, ...given, ...closure, preset: 'lan', quiet: true } as const;
    return startPeer(
      withPreset(values, (name) => name in given),
      {
        runtime,
        rng: this.random.below(2 ** 31),
        self,
        limits,
        connect: [{ ...lanName, ips }],
        profile: { version: placeholder, name: peer.memberName },
        signer,
        readSigned,
        hashCache,
        started: startFactsOf(peer),
      },
    );
  }

  private readonly readSigned: typeof readSigned = (whole) =>
    this.signedTexts.getOrInsertComputed(whole, () => {
      const signed = readSigned(whole);
      let isGenuine: boolean | undefined;
      return signed && { ...signed, isGenuine: () => (isGenuine ??= signed.isGenuine()) };
    });
}

/**
 * A plan restarts a peer with another contact, and mostly without a name. It is still no stranger,
 * so the others recognize it as they would by its name.
 */
function asSameMember<P extends Peer>(peer: P, { name }: PeerMember): P {
  const { formerMembers } = peer.neighbors.dialer;
  formerMembers.own = { ...formerMembers.own, name };
  return peer;
}

function startFactsOf({ index }: Pick<Member, 'index'>) {
  return { version: placeholder, node: placeholder, process: index + 1 };
}
