/**
 * Shrinks the plan of a failed run, since the smallest plan that still fails explains most. Each
 * step tries plans without some part, and continues from the first that fails in the same way.
 */
import { type Fault, hasNode, nodesIn, type Plan, parsePlan } from './plan.js';

/** Simpler plans, the largest reductions first. */
function simplerPlans(plan: Plan): Plan[] {
  const { transport, faults, peers, seeds, forMs, files, agent, lan } = plan;
  const defaults = parsePlan({});
  const simpler: Plan[] = [];
  const add = (part: Partial<Plan>): void => {
    const next = { ...plan, ...part };
    if (JSON.stringify(next) !== JSON.stringify(plan)) simpler.push(withoutMissingNodes(next));
  };
  add({ faults: [] });
  if (lan !== null) add({ lan: { isMesh: lan.isMesh, dnsDelayMs: 0 } });
  else if (transport === 'tls') {
    const others = faults.filter(({ kind }) => kind !== 'replay');
    add({ transport: 'tcp', isClosed: undefined, faults: others });
  }
  add({ files: null, faults: faults.filter(({ kind }) => kind !== 'forge') });
  if (files !== null) add({ files: { ...files, count: 1, versions: 1 } });
  add({ agent: null });
  if (agent !== null) {
    const none = { largeBytes: 0, validators: 0, classic: 0, busyMs: 0, settings: {} };
    const simplest = {
      topics: 1,
      ...none,
      lie: undefined,
      readers: undefined,
      burstMax: agent.burstMax >> 2,
    };
    for (const [key, value] of Object.entries(simplest)) add({ agent: { ...agent, [key]: value } });
  }
  if (agent?.subscriptions !== undefined) {
    const { subscriptions, ...others } = agent;
    add({ agent: others });
    const rooms = Math.ceil(subscriptions.rooms / 2);
    const simplest = { redisClients: 0, patterns: false, history: false, rooms };
    for (const [key, value] of Object.entries(simplest))
      add({ agent: { ...agent, subscriptions: { ...subscriptions, [key]: value } } });
  }
  add({ churn: null });
  add({ network: defaults.network });
  add({ limits: {} });
  const limits = Object.entries(plan.limits);
  for (const one of limits.length > 1 ? limits : [])
    add({ limits: Object.fromEntries(limits.filter((other) => other !== one)) });
  for (const size of [2, Math.ceil(peers / 2), peers - 1]) {
    if (size >= 1 && size < peers) add({ peers: size });
  }
  for (const size of [1, Math.ceil(seeds / 2), seeds - 1]) {
    if (size >= 1 && size < seeds) add({ seeds: size });
  }
  const middle = faults.length >> 1;
  for (const part of [faults.slice(0, middle), faults.slice(middle)]) add({ faults: part });
  if (faults.length <= 16) {
    for (const one of faults) add({ faults: faults.filter((other) => other !== one) });
  }
  add({ joinMs: 0 });
  const halfMs = Math.round(forMs / 2);
  if (halfMs >= plan.joinMs)
    add({ forMs: halfMs, faults: faults.filter(({ atMs }) => atMs <= halfMs) });
  // Shrinking keeps the intervals, since every run would change with them.
  const { gossipIntervalMs, livenessIntervalMs, statusIntervalMs } = plan.peer;
  const timing = { gossipIntervalMs, livenessIntervalMs, statusIntervalMs };
  if (lan === null) add({ peer: { ...defaults.peer, ...timing } });
  return simpler;
}

/** Removes the faults of nodes that the plan no longer has. */
function withoutMissingNodes(plan: Plan): Plan {
  const exists = (name: string) => hasNode(plan, name);
  const faults = plan.faults.flatMap((fault): Fault[] => {
    if ('nodes' in fault) return [{ ...fault, nodes: fault.nodes.filter(exists) }];
    if (fault.kind !== 'cut') return nodesIn(fault).every(exists) ? [fault] : [];
    const [from, to] = [fault.from.filter(exists), fault.to.filter(exists)];
    return from.length > 0 && to.length > 0 ? [{ ...fault, from, to }] : [];
  });
  return { ...plan, faults };
}

/**
 * The smallest failing plan found within `triesMax` runs.
 * @param fails whether a plan still fails in the same way.
 */
export async function shrinkPlan(
  plan: Plan,
  triesMax: number,
  fails: (smaller: Plan) => Promise<boolean>,
): Promise<Plan> {
  let smallest = plan;
  let tries = 0;
  for (let isSmaller = true; isSmaller && tries < triesMax;) {
    isSmaller = false;
    for (const smaller of simplerPlans(smallest)) {
      tries += 1;
      if (tries > triesMax) break;
      if (!(await fails(smaller))) continue;
      smallest = smaller;
      isSmaller = true;
      break;
    }
  }
  return smallest;
}
