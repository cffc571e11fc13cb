/**
 * The faults of a run: those of the plan, and random ones. All are drawn before the run, so that
 * the list can be saved, read and shortened.
 */
import type { NodeRole } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { sample } from '../distribution.js';
import type { Fault, Plan } from './plan.js';

/** Maximum sessions of a peer, so that sessions of length 0 do not make an endless list. */
const sessionsMax = 10_000;
/** Minimum milliseconds of a session and of an absence. */
const sessionMsMin = 100;

/** All faults of a run, in order of time. */
export function faultScheduleOf(plan: Plan): Fault[] {
  const random = new Random(plan.rng ^ 0x5eed);
  const all = [...plan.faults, ...churnFaults(plan, random), ...randomFaults(plan, random)];
  return all.sort((a, b) => a.atMs - b.atMs);
}

/** The same plan with all random faults in its list, so that each can be inspected and removed. */
export function withExplicitFaults(plan: Plan): Plan {
  return { ...plan, faults: faultScheduleOf(plan), churn: null, troublesPerMinute: 0 };
}

/** Peers that leave or crash and come back. */
function churnFaults({ churn, peers, joinMs, forMs }: Plan, random: Random): Fault[] {
  if (churn === null) return [];
  const { sessionMs, awayMs, death, keepsState } = churn;
  return Array.from({ length: peers }, (_, n) => {
    const faults: Fault[] = [];
    // At the start each peer is at a random point of its session.
    let atMs = joinMs + sample(sessionMs, random) * random.fraction();
    while (atMs < forMs && faults.length < sessionsMax) {
      const goneMs = Math.max(sessionMsMin, sample(awayMs, random));
      const common = { atMs: Math.round(atMs), forMs: goneMs, node: `peer ${n + 1}`, keepsState };
      faults.push(
        death === 'leave' ? { kind: 'leave', ...common } : { kind: 'crash', death, ...common },
      );
      atMs += goneMs + Math.max(sessionMsMin, sample(sessionMs, random));
    }
    return faults;
  }).flat();
}

function randomFaults(plan: Plan, random: Random): Fault[] {
  const count = Math.round((plan.troublesPerMinute * plan.forMs) / 60_000);
  return Array.from({ length: count }, () => randomFault(plan, random));
}

/** The fault kinds that every network can have. */
const generalKindCount = 8;

/** One random fault at a random time. */
export function randomFault(
  plan: Pick<Plan, 'transport' | 'files' | 'seeds' | 'peers' | 'forMs'>,
  random: Random,
): Fault {
  const names = [...nodeNames('seed', plan.seeds), ...nodeNames('peer', plan.peers)];
  const anyNode = () => random.pick(names);
  const peer = () => `peer ${1 + random.below(plan.peers)}`;
  const atMs = Math.round(random.fraction() * plan.forMs);
  // Log-uniform from a tenth of a second to a minute and a half.
  const forMs = Math.round(100 * 1_000 ** random.fraction());
  const keepsState = random.below(2) === 0;
  // These need signatures or files to forge.
  const forgeries = [
    ...(plan.transport === 'tls' ? (['replay'] as const) : []),
    ...(plan.files === null ? [] : (['forge'] as const)),
  ];
  const kind = random.below(generalKindCount + forgeries.length);
  const forgery = forgeries[kind - generalKindCount];
  if (forgery !== undefined) return { kind: forgery, atMs, node: peer() };
  switch (kind) {
    case 0: {
      const shuffled = random.shuffle(names);
      const size = 1 + random.below(names.length - 1);
      const [from, to] = [shuffled.slice(0, size), shuffled.slice(size)];
      return { kind: 'cut', atMs, forMs, from, to, isOneWay: random.below(4) === 0 };
    }
    case 1:
      return {
        kind: 'disconnect',
        atMs,
        node: anyNode(),
        other: anyNode(),
        isHeardByBoth: keepsState,
      };
    case 2:
      return { kind: 'stop', atMs, forMs, node: anyNode() };
    case 3: {
      const death = random.pick(['ended', 'reset', 'silent'] as const);
      const away = random.below(4) === 0 ? null : forMs;
      return { kind: 'crash', atMs, forMs: away, node: anyNode(), keepsState, death };
    }
    case 4:
      return { kind: 'leave', atMs, forMs, node: peer(), keepsState };
    case 5:
      return { kind: 'slow', atMs, forMs, node: anyNode(), paceMs: 1 + random.below(50) };
    case 6: {
      const jumpMs = random.below(2) === 0 ? 0 : random.below(400_000) - 200_000;
      return { kind: 'clock', atMs, node: anyNode(), jumpMs, rate: 0.9 + 0.2 * random.fraction() };
    }
    default:
      return { kind: 'weather', atMs, forMs, ...randomLinkConditions(random) };
  }
}

/** A network with loss, delay, duplicates or a low bandwidth. */
export function randomLinkConditions(random: Random) {
  const conditions = [
    { loss: 0.3 * random.fraction() },
    { reordering: random.fraction() / 2, lateMs: [1, 1 + random.below(500)] as [number, number] },
    { latencyMs: { kind: 'lognormal' as const, median: 1 + random.below(200), sigma: 0.7 } },
    { bytesPerSecond: 5_000 + random.below(100_000), duplication: random.fraction() / 2 },
  ];
  return random.pick(conditions);
}

/** The names `peer 1`, `peer 2` and so on. */
export function nodeNames(role: NodeRole, count: number): string[] {
  return Array.from({ length: count }, (_, n) => `${role} ${n + 1}`);
}
