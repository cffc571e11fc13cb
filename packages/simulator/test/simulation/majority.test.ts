/**
 * Seeds that decide by majority keep their properties, and deliberate defects break them (A16).
 *
 * @module-tag slow
 */
import { Ballot } from '@hearsay/seed/voting/ballot';
import { Certificates } from '@hearsay/seed/voting/certificates';
import { MajorityMembership } from '@hearsay/seed/voting/majority-membership';
import { Voters } from '@hearsay/seed/voting/voters';
import { lies, type Plan, type PlanInput, parsePlan } from '@hearsay/simulator/plans/plan';
import { randomMajorityPlan } from '@hearsay/simulator/plans/random-plan';
import type { Property } from '@hearsay/simulator/properties/properties';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { afterEach, expect, test, vi } from 'vitest';

afterEach(() => void vi.restoreAllMocks());

function planWith(faults: PlanInput['faults'], limits: PlanInput['limits'] = {}): Plan {
  const peer = { gossipCount: 1, livenessIntervalMs: 1_000 };
  const seed = { decide: 'majority', dataDir: true, statusIntervalMs: 1_000 } as const;
  return parsePlan({ peers: 5, forMs: 80_000, peer, seed, faults, limits });
}

function finish(plan: Plan, onLine: (line: string) => void = () => {}): SimulationRun {
  const run = new SimulationRun(plan, { logged: (_, line) => onLine(line) });
  while (!run.isOver && run.breaches.length === 0) run.advance(1_000);
  return run;
}

const lie = (how: (typeof lies)[number]) =>
  ({ kind: 'lie', atMs: 1_000, forMs: 79_000, node: 'seed 3', how }) as const;
const death = { kind: 'crash', atMs: 5_000, forMs: null, node: 'peer 5' } as const;

test.each(lies)('while a seed lies (%s), the others list exactly the living peers', (how) => {
  const comeback = { kind: 'crash', atMs: 5_000, forMs: 20_000, node: 'peer 4' } as const;
  const run = new SimulationRun(planWith([lie(how), death, comeback]));
  run.advance(50_000);
  const living = run.cluster.peers.slice(0, 4).map(({ id }) => id);
  for (const { instance } of run.cluster.seeds.slice(0, 2))
    expect(instance?.node.listedPeers.toSorted()).toEqual(living);
  expect([run.breaches, run.falseRemovals]).toEqual([[], 0]);
});

test('a seed with false lists names addresses at which no peer runs', () => {
  const lists: string[] = [];
  finish(planWith([lie('false-lists')]), (line) => line.includes('] list ') && lists.push(line));
  const falseLists = lists.filter((line) => line.includes('127.9.9.9'));
  expect(new Set(falseLists.map((line) => line.split('from=')[1]))).toEqual(
    new Set(['127.0.0.1:5003']),
  );
});

test.each([1, 2, 3, 4, 5, 6, 7, 8, 10, 11])('random plan %i keeps all properties', (rng) => {
  expect(finish(randomMajorityPlan(rng)).breaches).toEqual([]);
});

test('random plans have every lie, restarts of both kinds, and fewer liars than a majority', () => {
  const seen = new Set<string>();
  for (let rng = 1; rng <= 100; rng += 1) {
    const { faults, seeds, seed } = randomMajorityPlan(rng);
    const liars = new Set(faults.flatMap((fault) => (fault.kind === 'lie' ? fault.node : [])));
    expect(liars.size).toBeLessThan(Math.floor(seeds / 2) + 1);
    for (const fault of faults) {
      if (fault.kind === 'lie') seen.add(fault.how);
      if (fault.kind === 'crash' && fault.node.startsWith('seed'))
        seen.add(fault.keepsState && seed.dataDir ? 'with disk' : 'without disk');
    }
  }
  expect(seen).toEqual(new Set([...lies, 'with disk', 'without disk']));
});

/** Replaces a method, even a private one, until the test ends. */
function replace<T extends object>(prototype: T, name: string, method: (this: T) => unknown): void {
  vi.spyOn(prototype as Record<string, () => unknown>, name).mockImplementation(method);
}

const split: NonNullable<PlanInput['faults']>[number] = {
  kind: 'cut',
  atMs: 0,
  forMs: 70_000,
  from: ['seed 1'],
  to: ['seed 2', 'seed 3'],
};

/** Lets a seed take its own vote for a majority. */
function lowerMajority(): void {
  replace(Voters.prototype, 'refreshSoon', function () {
    Object.assign(this, { needed: 1 });
  });
}

test.each<[string, Property, Plan, () => void]>([
  [
    'accepts any key',
    'majority-signed',
    planWith([lie('yes')]),
    () => replace(Voters.prototype, 'isVoter', () => true),
  ],
  [
    'signs without looking at its probe',
    'votes-true',
    planWith([{ ...lie('yes'), atMs: 15_000 }]),
    () => {
      const { addVote } = Ballot.prototype;
      vi.spyOn(Ballot.prototype, 'addVote').mockImplementation(function (this: Ballot, ...vote) {
        addVote.apply(this, vote);
        (this as unknown as { sign(statement: unknown): void }).sign(vote[0]);
      });
    },
  ],
  ['needs only its own vote', 'minority-waits', planWith([split]), lowerMajority],
  [
    'forgets a removal without raising the floor',
    'steps-rise',
    planWith([death, { ...death, atMs: 70_000, node: 'peer 4' }], { recheckMs: 1_000 }),
    () =>
      vi.spyOn(Certificates.prototype, 'stepOf').mockImplementation(function (
        this: Certificates,
        peer,
      ) {
        return this.get(peer)?.step ?? 0;
      }),
  ],
  [
    'never votes to remove a peer',
    'lists-true',
    planWith([death]),
    () => replace(MajorityMembership.prototype, 'foundDead', () => {}),
  ],
])('a seed that %s violates %s', (_, property, plan, breakSeed) => {
  expect(finish(plan).breaches).toEqual([]);
  breakSeed();
  expect(finish(plan).breaches.map((breach) => breach.property)).toContain(property);
});

test.each([
  [{ faults: [lie('yes')] }, 'decide: majority'],
  [{ seed: { decide: 'majority' }, faults: [{ ...lie('yes'), node: 'peer 1' }] }, 'needs a seed'],
  [{ seed: { decide: 'majority', trustReports: true } }, 'trust no report'],
  [{ seed: { decide: 'majority' }, overlay: 'mesh' }, 'no seeds'],
] as [PlanInput, string][])('the plan %j is refused', (input, why) => {
  expect(() => parsePlan(input)).toThrow(why);
});
