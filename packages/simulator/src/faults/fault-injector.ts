/**
 * Starts and ends the faults of a plan. It also keeps track of the members that a fault may make
 * unreachable: the run fails if another running member is removed as dead.
 */

import { Random } from '@hearsay/common/random';
import {
  faultGraceMs,
  isRunning,
  type Member,
  type SeedMember,
} from '../cluster/cluster-member.js';
import { deterministicSigner } from '../cluster/deterministic-keys.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Distribution } from '../distribution.js';
import type { NetworkOptions } from '../network/link-model.js';
import { lateFromMs } from '../network/simulated-network.js';
import type { Fault } from '../plans/plan.js';
import type { Simulator } from '../simulator.js';
import { forgedFileRequests } from './forged-file-requests.js';
import { LyingSeed, lieDescriptions } from './lying-seed.js';
import { Operator } from './operator.js';

/** Minimum milliseconds for a peer to leave and for its last messages to arrive. */
const leaveMs = 1_000;

/** In a `lan` cluster, a pause of up to this many milliseconds must cause no death. */
const harmlessPauseMs = 5_000;
/** Two pauses count as one unless the process runs for a liveness interval or two between them. */
const pauseGapMs = 2_000;

/** Messages that an attacker replays, and as many altered ones; below the rate limit. */
const replayedMax = 100;
/** Milliseconds between two unasked lies. */
const lieIntervalMs = 1_000;
/**
 * No node has this key. Its name must stay, since the logs of stored plans show the fingerprint.
 */
const attacker = deterministicSigner(0, 'a stranger');

/** Replaces lossy or slow link conditions when all faults end. */
const healthyNetwork: Partial<NetworkOptions> = {
  latencyMs: [1, 20],
  loss: 0,
  reordering: 0,
  bytesPerSecond: Number.POSITIVE_INFINITY,
};

export class FaultInjector {
  private readonly simulator: Simulator;
  private readonly baseOptions: NetworkOptions;
  private readonly linkConditions = new Set<Partial<NetworkOptions>>();
  /** By process and kind: the number of overlapping faults. */
  private readonly overlapCounts = new Map<string, number>();
  /** The callbacks that end the faults in progress. */
  private readonly endings = new Set<() => void>();
  private readonly liars = new Map<Member, LyingSeed>();

  /**
   * @param announce gets a sentence whenever a fault begins or ends.
   * @param newestMessages returns the last messages that peers have sent.
   */
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly announce: (text: string) => void,
    private readonly newestMessages: (count: number) => readonly string[],
  ) {
    this.simulator = cluster.simulator;
    this.baseOptions = { ...this.simulator.options };
  }

  schedule(faults: readonly Fault[]): void {
    for (const fault of faults) this.simulator.at(fault.atMs, () => this.begin(fault));
  }

  /** Ends all faults, corrects the clocks, and restarts every seed that is down. */
  heal(): void {
    for (const end of [...this.endings]) end();
    Object.assign(
      this.simulator.options,
      this.baseOptions,
      mayCauseTimeouts(this.baseOptions) ? healthyNetwork : {},
    );
    for (const member of this.cluster.all) member.instance?.clock.correct();
    for (const seed of this.cluster.seeds) this.cluster.start(seed);
  }

  private begin(fault: Fault): void {
    const { simulator, cluster } = this;
    switch (fault.kind) {
      case 'cut': {
        const from = fault.from.map((name) => cluster.memberNamed(name));
        const to = fault.to.map((name) => cluster.memberNamed(name));
        const cut = simulator.cut(from, to, fault.isOneWay);
        const [one, other] = [formatNodeNames(fault.from), formatNodeNames(fault.to)];
        this.announce(
          fault.isOneWay
            ? `cut: ${one} cannot reach ${other}`
            : `cut: ${one} and ${other} cannot reach each other`,
        );
        return this.endLater(fault.forMs, [...from, ...to], () => {
          simulator.heal(cut);
          this.announce(`the cut between ${one} and ${other} has ended`);
        });
      }
      case 'disconnect': {
        const other = cluster.memberNamed(fault.other);
        cluster.memberNamed(fault.node).instance?.disconnect(other, fault.isHeardByBoth);
        const unnoticed = fault.isHeardByBoth ? '' : `, and ${fault.other} does not notice`;
        return this.announce(`${fault.node} loses its connections to ${fault.other}${unnoticed}`);
      }
      case 'stop':
      case 'slow': {
        const member = cluster.memberNamed(fault.node);
        const { instance } = member;
        if (instance === undefined || !isRunning(member)) return;
        if (fault.kind === 'stop') instance.suspend();
        else instance.slowDown(fault.paceMs);
        this.announce(`${fault.node} ${fault.kind === 'stop' ? 'is suspended' : 'is slow'}`);
        // Overlapping faults of a process end together with the last of them.
        const key = `${fault.kind} ${member.processNumber}`;
        this.overlapCounts.set(key, (this.overlapCounts.get(key) ?? 0) + 1);
        const isHarmless = fault.kind === 'stop' && this.addPause(member, fault.forMs);
        return this.endLater(fault.forMs, isHarmless ? [] : [member], () => {
          const left = (this.overlapCounts.get(key) ?? 1) - 1;
          this.overlapCounts.set(key, left);
          if (left > 0) return;
          if (fault.kind === 'stop') instance.resume();
          else instance.slowDown(0);
          this.announce(
            `${fault.node} ${fault.kind === 'stop' ? 'goes on' : 'is as quick as before'}`,
          );
        });
      }
      case 'crash':
      case 'leave':
        return this.endProcess(fault);
      case 'close':
      case 'deploy':
      case 'job':
        return new Operator(cluster, this.announce).begin(fault);
      case 'sleep':
        return this.sleep(fault);
      case 'narrow': {
        const widen = simulator.narrow(cluster.memberNamed(fault.node), fault.bytesPerSecond);
        this.announce(`the links of ${fault.node} carry ${describeConditions(fault)}`);
        return this.endLater(fault.forMs, [], () => {
          widen();
          this.announce(`the links of ${fault.node} are as wide as before`);
        });
      }
      case 'clock': {
        const member = cluster.memberNamed(fault.node);
        member.instance?.clock.jump(fault.jumpMs);
        member.instance?.clock.drift(fault.rate);
        if (fault.forMs !== undefined) this.keepClockWrong(member, fault.jumpMs, fault.forMs);
        const direction = fault.rate < 1 ? 'slow' : 'fast';
        const speed = `${formatShare(Math.abs(fault.rate - 1))} ${direction}`;
        const changes = [
          ...(fault.jumpMs === 0 ? [] : [`jumps by ${fault.jumpMs} ms`]),
          ...(fault.rate === 1 ? [] : [`runs ${speed}`]),
        ];
        return this.announce(`the clock of ${fault.node} ${changes.join(' and ')}`);
      }
      case 'replay': {
        const messages = this.newestMessages(replayedMax);
        const altered = messages.map((text) => text.replace(/:GOSSIP/, '$&7'));
        const client = simulator.connect(cluster.memberNamed(fault.node).address, attacker);
        for (const text of [...messages, ...altered]) client.send(`${text}\n`);
        client.end();
        return this.announce(`an attacker replays ${messages.length} messages to ${fault.node}`);
      }
      case 'forge': {
        const member = cluster.memberNamed(fault.node);
        const names = member.folder?.list().files.map(({ name }) => name) ?? [];
        for (const { from, bytes } of forgedFileRequests(names, cluster.limits)) {
          simulator.sendDatagram(from, member.address, bytes);
        }
        return this.announce(`an attacker sends forged file requests to ${fault.node}`);
      }
      case 'lie':
        return this.startLying(fault);
      case 'firewall': {
        const { id } = cluster.memberNamed(fault.node);
        simulator.firewalled.add(id);
        this.announce(`a firewall drops dials to ${fault.node}`);
        return this.endLater(fault.forMs, [], () => {
          simulator.firewalled.delete(id);
          this.announce(`the firewall of ${fault.node} is open again`);
        });
      }
      case 'rotate':
        cluster.lan?.rotateSecret(cluster.peers, fault.forMs);
        return this.announce(`the secret is replaced within ${fault.forMs} ms`);
      case 'stranger':
        return this.announce(`a stranger (${fault.has}) starts at ${cluster.startStranger(fault)}`);
      case 'weather': {
        const { kind: _, atMs: _at, forMs, ...options } = fault;
        const conditions = options as Partial<NetworkOptions>;
        this.linkConditions.add(conditions);
        this.applyLinkConditions();
        const text = describeConditions(conditions);
        this.announce(`the network changes: ${text}`);
        return this.endLater(forMs, [], () => {
          this.linkConditions.delete(conditions);
          this.applyLinkConditions();
          this.announce(`this has ended: ${text}`);
        });
      }
    }
  }

  private sleep({ node, forMs, behindMs }: Fault & { kind: 'sleep' }): void {
    const member = this.cluster.memberNamed(node);
    const { instance } = member;
    if (instance === undefined || instance.isDead || instance.isAsleep) return;
    instance.sleep();
    this.announce(`${node} falls asleep`);
    this.endLater(forMs, [member], () => {
      instance.wakeUp();
      this.announce(`${node} wakes up`);
      if (behindMs === 0 || this.simulator.nowMs >= this.cluster.plan.forMs) return;
      member.instance?.clock.jump(-forMs);
      this.keepClockWrong(member, -forMs, behindMs);
    });
  }

  /** @returns whether the other members must put up with this pause. */
  private addPause(member: Member, forMs: number): boolean {
    const { nowMs } = this.simulator;
    const isSeparate = nowMs >= member.pausedUntilMs + pauseGapMs;
    member.pausedUntilMs = Math.max(member.pausedUntilMs, nowMs + forMs);
    return this.cluster.lan !== undefined && isSeparate && forMs <= harmlessPauseMs;
  }

  private keepClockWrong(member: Member, byMs: number, forMs: number): void {
    member.clockErrorMs += byMs;
    // Members must refuse a clock that is far off, since they could not recognize its replays.
    const isRefused = Math.abs(member.clockErrorMs) > this.cluster.limits.clockSkewMs / 2;
    this.endLater(forMs, isRefused ? [member] : [], () => {
      member.clockErrorMs -= byMs;
      member.instance?.clock.jump(-byMs);
      this.announce(`the clock of ${member.name} is corrected`);
    });
  }

  /** The lie ends with the process, or with the next lie of the same seed. */
  private startLying({ node, how, atMs, forMs }: Fault & { kind: 'lie' }): void {
    const { simulator, cluster } = this;
    const seed = cluster.memberNamed(node) as SeedMember;
    const { instance } = seed;
    const signer = cluster.signerOf(seed, false);
    if (instance === undefined || signer === undefined || !isRunning(seed)) return;
    const liar = new LyingSeed(instance.node, signer, how, new Random(atMs));
    const nodes = cluster.all.map(({ id }) => id);
    const takeTurn = (): void => {
      if (this.liars.get(seed) !== liar) return;
      instance.run(() => liar.takeTurn(nodes, simulator.wallMs));
      simulator.at(simulator.nowMs + lieIntervalMs, takeTurn);
    };
    seed.hasLied = true;
    this.liars.set(seed, liar);
    instance.intercept(liar);
    takeTurn();
    this.announce(`${node} ${lieDescriptions[how]}`);
    this.endLater(forMs, [], () => {
      if (this.liars.get(seed) !== liar) return;
      this.liars.delete(seed);
      instance.intercept(undefined);
      this.announce(`${node} is honest again`);
    });
  }

  /** Kills a process or makes it leave, and restarts it if the plan says so. */
  private endProcess(fault: Fault & { kind: 'crash' | 'leave' }): void {
    const member = this.cluster.memberNamed(fault.node);
    const { instance } = member;
    if (instance === undefined || !isRunning(member)) return;
    if (fault.kind === 'crash') instance.kill(fault.death);
    else this.cluster.close(member, this.cluster.lan ? 'SIGTERM' : '/leave');
    if (!instance.isClosing) this.cluster.lan?.updateRecord(member, -1);
    if (fault.kind === 'crash' && fault.death === 'silent') {
      member.disk?.losePower(new Random(fault.atMs));
      member.memory = {};
    }
    member.changedAtMs = this.simulator.nowMs;
    this.announce(`${fault.node} ${fault.kind === 'crash' ? 'is killed' : 'leaves'}`);
    if (fault.forMs === null) return;
    // A peer needs a moment to leave.
    const awayMs = fault.kind === 'leave' ? Math.max(fault.forMs, leaveMs) : fault.forMs;
    this.endLater(awayMs, [member], () => {
      // A process that is suspended or still hands over has not left yet.
      if (member.instance === instance) instance.kill('ended');
      this.announce(this.cluster.restart(member, fault));
    });
  }

  /** Restores the base options and applies all changes in progress. */
  private applyLinkConditions(): void {
    Object.assign(this.simulator.options, this.baseOptions, ...this.linkConditions);
  }

  /**
   * Ends a fault after its time, or when all faults end. Until then the affected members may seem
   * dead.
   */
  private endLater(forMs: number, affected: readonly Member[], end: () => void): void {
    for (const member of affected) member.activeFaults += 1;
    const finish = (): void => {
      if (!this.endings.delete(finish)) return;
      end();
      for (const member of affected) {
        member.activeFaults -= 1;
        member.suspectUntilMs = this.simulator.nowMs + faultGraceMs;
      }
    };
    this.endings.add(finish);
    this.simulator.at(this.simulator.nowMs + forMs, finish);
  }
}

/** Whether packets may be so late that a running node misses a deadline of 700 ms. */
export function mayCauseTimeouts(options: NetworkOptions): boolean {
  const { latencyMs, loss, reordering, bytesPerSecond } = options;
  const longestMs = Array.isArray(latencyMs) ? latencyMs[1] : latencyMs;
  const isFast = typeof longestMs === 'number' && longestMs <= lateFromMs;
  return !isFast || loss > 0 || reordering > 0 || Number.isFinite(bytesPerSecond);
}

/** Changed link conditions as a phrase: `5 % of packets are lost, 58 kB a second`. */
function describeConditions(conditions: Partial<NetworkOptions>): string {
  const { latencyMs, loss, duplication, reordering, bytesPerSecond } = conditions;
  const phrases = [
    latencyMs !== undefined && `packets take ${formatDistribution(latencyMs)}`,
    loss !== undefined && `${formatShare(loss)} are lost`,
    duplication !== undefined && `${formatShare(duplication)} arrive twice`,
    reordering !== undefined && `${formatShare(reordering)} are overtaken`,
    bytesPerSecond !== undefined && `${Math.round(bytesPerSecond / 1_000)} kB a second`,
  ];
  return phrases.filter((phrase) => phrase !== false).join(', ');
}

function formatShare(share: number): string {
  return `${Number((100 * share).toFixed(1))} %`;
}

function formatDistribution(distribution: Distribution): string {
  if (typeof distribution === 'number') return `${distribution} ms`;
  if (!('kind' in distribution)) return `${distribution.join(' to ')} ms`;
  return distribution.kind === 'exponential'
    ? `${distribution.mean} ms on average`
    : `about ${distribution.median} ms`;
}

/** For example `seed 1, peers 2–5, peer 9`. The order of the names does not matter. */
export function formatNodeNames(names: readonly string[]): string {
  return ['seed', 'peer'].flatMap((role) => rangesOf(role, names)).join(', ');
}

function rangesOf(role: string, names: readonly string[]): string[] {
  const numbers = names
    .filter((name) => name.startsWith(`${role} `))
    .map((name) => Number(name.slice(role.length + 1)))
    .sort((a, b) => a - b);
  const ranges: [number, number][] = [];
  for (const number of new Set(numbers)) {
    const last = ranges.at(-1);
    if (last !== undefined && last[1] === number - 1) last[1] = number;
    else ranges.push([number, number]);
  }
  return ranges.map(([from, to]) =>
    from === to ? `${role} ${from}` : `${role}s ${from}${to === from + 1 ? ' and ' : '–'}${to}`,
  );
}
