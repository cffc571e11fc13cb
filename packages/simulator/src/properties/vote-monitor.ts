/**
 * Checks seeds that decide by majority against what the simulator knows: which seed has which key,
 * what each has signed, which peers run, and which seeds can reach each other.
 */
import type { NodeId } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Voting } from '@hearsay/seed/voting/voting';
import { decodeRequest, isListing, statementText } from '@hearsay/seed/voting-message';
import { faultGraceMs, isRunning, type SeedMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { ReportBreach } from './properties.js';
import type { Reachability } from './reachability.js';

interface Signing {
  readonly seed: SeedMember;
  readonly text: string;
  readonly atMs: number;
  /** False if a liar has made it. */
  readonly isOwnFinding: boolean;
}

export class VoteMonitor {
  /** Every signature that was made with the key of a seed. */
  private readonly signings = new Map<string, Signing>();
  /** The highest steps so far, by a seed's memory and then by peer. */
  private readonly steps = new Map<object, Map<NodeId, number>>();
  private readonly listed = new Map<SeedMember, Set<NodeId>>();
  /** For each seed, the seeds from which it can hear, and since when they are these. */
  private readonly sides = new Map<SeedMember, { names: string; size: number; sinceMs: number }>();
  private readonly needed: number;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly reachability: Reachability,
    private readonly report: ReportBreach,
  ) {
    this.needed = Math.floor(cluster.seeds.length / 2) + 1;
    cluster.onSigned = (seed, text, signature, isOwnFinding) => {
      const atMs = cluster.simulator.nowMs;
      if (!this.signings.has(signature))
        this.signings.set(signature, { seed, text, atMs, isOwnFinding });
      if (isOwnFinding) this.checkVote(seed, text + signature);
    };
  }

  recorded(seed: SeedMember, record: LogRecord): void {
    if (record.event === 'seed-started') this.listed.set(seed, new Set());
    if (record.event === 'certified') this.checkNewStep(seed, record.peer);
    if (record.event === 'listed') this.listed.get(seed)?.add(record.peer);
    const isRemoved = record.event === 'removed' && this.listed.get(seed)?.delete(record.peer);
    if (record.event === 'listed' || isRemoved) this.checkChange(seed, record.peer, !isRemoved);
  }

  /** Called when a cut may have begun or ended. */
  updateSides(): void {
    const { seeds, simulator } = this.cluster;
    for (const seed of seeds) {
      const side = new Set([seed]);
      for (const one of side)
        for (const other of seeds) if (simulator.canSend(other, one)) side.add(other);
      const names = String([...side].map(({ name }) => name).sort());
      if (this.sides.get(seed)?.names === names) continue;
      this.sides.set(seed, { names, size: side.size, sinceMs: simulator.nowMs });
    }
  }

  /** Called now and then: a step can also go down without a record. */
  checkSteps(): void {
    for (const seed of this.cluster.running(this.cluster.seeds)) {
      for (const [peer, highest] of this.stepsOf(seed)) {
        const step = votingOf(seed).certificates.stepOf(peer);
        if (step >= highest) continue;
        this.report('steps-rise', [seed], `${peer}: step ${step} after ${highest}`);
      }
    }
  }

  private stepsOf({ memory }: SeedMember): Map<NodeId, number> {
    return this.steps.getOrInsertComputed(memory, () => new Map());
  }

  private checkVote(seed: SeedMember, text: string): void {
    const vote = decodeRequest(text);
    if (vote?.kind !== 'vote') return this.report('votes-true', [seed], text);
    const peer = this.cluster.memberAt(vote.peer);
    const isAlive = peer !== undefined && isRunning(peer);
    if (isAlive === isListing(vote.step)) return;
    if (peer !== undefined && this.reachability.mayMissEachOther(seed, peer)) return;
    if (peer !== undefined && this.cluster.simulator.nowMs < peer.changedAtMs + faultGraceMs)
      return;
    const state = isAlive ? 'alive' : 'dead';
    const found = `it signs step ${vote.step} of ${vote.peer}, which is ${state}`;
    this.report('votes-true', [seed], found);
  }

  private checkNewStep(seed: SeedMember, peer: NodeId): void {
    const step = votingOf(seed).certificates.stepOf(peer);
    const highest = this.stepsOf(seed).get(peer) ?? 0;
    if (step <= highest)
      this.report('steps-rise', [seed], `${peer}: step ${step} after ${highest}`);
    this.stepsOf(seed).set(peer, step);
    const side = this.sides.get(seed);
    const signings = this.signingsFor(seed, peer);
    if (side === undefined || side.size >= this.needed) return;
    if (signings.some(({ atMs }) => atMs <= side.sinceMs)) return;
    const found = `step ${step} of ${peer} was decided while it heard only ${side.names}`;
    this.report('minority-waits', [seed], found);
  }

  private checkChange(seed: SeedMember, peer: NodeId, isListed: boolean): void {
    const signings = this.signingsFor(seed, peer);
    const count = new Set(signings.map((signing) => signing.seed)).size;
    const agrees = isListing(votingOf(seed).certificates.stepOf(peer)) === isListed;
    const change = `it ${isListed ? 'lists' : 'removes'} ${peer}`;
    if (!agrees || count < this.needed) {
      const found = `${change} with ${agrees ? count : 0} of ${this.needed} signatures`;
      return this.report('majority-signed', [seed], found);
    }
    if (signings.some((signing) => signing.isOwnFinding && !signing.seed.hasLied)) return;
    // Nothing can protect a list once a majority of the seeds has lied.
    if (this.cluster.seeds.filter(({ hasLied }) => hasLied).length >= this.needed) return;
    this.report('majority-signed', [seed], `${change} by the word of liars alone`);
  }

  /** The signatures in the seed's certificate that seeds have made for exactly its statement. */
  private signingsFor(seed: SeedMember, peer: NodeId): Signing[] {
    const certificate = votingOf(seed).certificates.get(peer);
    if (certificate === undefined) return [];
    return certificate.signatures
      .flatMap((signature) => this.signings.get(signature) ?? [])
      .filter(({ text }) => text === statementText(certificate));
  }
}

function votingOf({ instance }: SeedMember): Voting {
  return instance?.node.voting as Voting;
}
