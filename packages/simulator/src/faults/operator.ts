/**
 * Closes peers, deploys them and runs jobs. Like an orchestrator, it sees only whether a process is
 * ready and whether it has exited, and it takes the next step as soon as these allow it.
 */
import { faultGraceMs, type PeerMember } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Fault } from '../plans/plan.js';

type Operation = Fault & { kind: 'close' | 'deploy' | 'job' };
/** After each `yield`, the steps go on when that condition holds. */
type Steps = Generator<() => boolean>;

/** This is shorter than a round trip, so that a peer which is ready too early is caught. */
const pollMs = 10;

export class Operator {
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly announce: (text: string) => void,
  ) {}

  begin(fault: Operation): void {
    if (fault.kind === 'job') this.follow(this.runJobs(fault));
    else if (fault.kind === 'deploy') this.follow(this.deploy(fault));
    else for (const name of fault.nodes) this.follow(this.replace(name, fault, fault.forMs));
  }

  /** The steps that are left when the faults end are not taken. */
  private follow(steps: Steps, isDue = () => true): void {
    const { simulator, plan } = this.cluster;
    if (simulator.nowMs >= plan.forMs) return;
    if (!isDue()) return simulator.clock.after(pollMs, () => this.follow(steps, isDue));
    const next = steps.next();
    if (next.done !== true) this.follow(steps, next.value);
  }

  private *deploy(fault: Operation & { kind: 'deploy' }): Steps {
    for (const name of fault.nodes) {
      yield* this.replace(name, fault, 0);
      yield () => isReady(this.peerNamed(name));
    }
  }

  private *runJobs(fault: Operation & { kind: 'job' }): Steps {
    const peer = this.peerNamed(fault.node);
    for (let run = 1; run <= fault.runs; run += 1) {
      yield () => isReady(peer);
      this.announce(`${peer.name} does its job`);
      if (!peer.isClassic) yield* this.cluster.onJob.map((work) => work(peer));
      yield* this.replace(fault.node, fault, run < fault.runs ? 0 : null);
    }
  }

  private *replace(name: string, fault: Operation, awayMs: number | null): Steps {
    const { cluster } = this;
    const peer = this.peerNamed(name);
    const { instance } = peer;
    if (instance === undefined || instance.isDead) return;
    cluster.close(peer, 'SIGTERM');
    this.announce(`${name} gets SIGTERM`);
    yield () => instance.isDead;
    if (awayMs === null) return;
    const startMs = cluster.simulator.nowMs + awayMs;
    yield () => cluster.simulator.nowMs >= startMs;
    peer.suspectUntilMs = cluster.simulator.nowMs + faultGraceMs;
    this.announce(cluster.restart(peer, fault));
  }

  private peerNamed(name: string): PeerMember {
    return this.cluster.memberNamed(name) as PeerMember;
  }
}

/** A process that is dead or suspended answers no readiness probe. */
function isReady({ instance, monitor }: PeerMember): boolean {
  return instance?.inbox.isIdle === true && !instance.isClosing && !monitor?.whyNotReady();
}
