/**
 * Runs of closed clusters with `--profile lan`, and defects that such runs find.
 *
 * @module-tag slow
 */

import { Liveness } from '@hearsay/peer/liveness/liveness';
import { Peer } from '@hearsay/peer/peer';
import { MemberList } from '@hearsay/service/members/member-list';
import { UnreachedMembers } from '@hearsay/service/members/unreached-members';
import { type Plan, type PlanInput, parsePlan, planSchema } from '@hearsay/simulator/plans/plan';
import { randomLanPlan } from '@hearsay/simulator/plans/random-plan';
import { shrinkPlan } from '@hearsay/simulator/plans/shrink-plan';
import { breachLines, type Property } from '@hearsay/simulator/properties/properties';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { afterEach, expect, test, vi } from 'vitest';

afterEach(() => vi.restoreAllMocks());

type FaultInput = NonNullable<PlanInput['faults']>[number];

const planWith = (...faults: FaultInput[]) =>
  parsePlan({ peers: 3, forMs: 25_000, lan: { network: 'shop', dnsDelayMs: [0, 1_000] }, faults });

/** Runs until the end or the first breach, and keeps the log lines. */
function play(plan: Plan) {
  const lines: string[] = [];
  const run = new SimulationRun(plan, { logged: (_, line) => lines.push(line) });
  while (!run.isOver && run.breaches.length === 0) run.advance(1_000);
  const count = (pattern: RegExp) => lines.filter((line) => pattern.test(line)).length;
  return { run, lines, count, breaches: run.breaches.flatMap(breachLines) };
}

const at = { atMs: 8_000, node: 'peer 2' };
const move = { kind: 'crash', ...at, forMs: 100, death: 'silent', moves: true } as const;
const death = { kind: 'crash', ...at, forMs: null } as const;
const pause = { kind: 'stop', ...at, forMs: 5_000 } as const;
/** A member is probed when it joins, and after that only every two minutes. */
const firewall = { kind: 'firewall', ...at, atMs: 0, forMs: 20_000 } as const;
const stranger = { kind: 'stranger', atMs: 8_000, has: 'other-network' } as const;

test.each([1, 2, 3, 4, 5, 6, 7, 8])('all properties hold in the random plan %i', (rng) => {
  expect(play(randomLanPlan(rng)).breaches).toEqual([]);
});

test('the same plan gives the same run', () => {
  expect(play(randomLanPlan(1)).lines).toEqual(play(randomLanPlan(1)).lines);
});

test.each<[string, FaultInput[], RegExp, number]>([
  ['a member moves', [move], /change=update name=peer-2 before=/, 3],
  ['a member is blocked for five seconds', [pause], /woke-late/, 1],
  ['a firewall hides a member', [firewall], / unreachable /, 1],
  ['the secret is replaced', [{ kind: 'rotate', atMs: 8_000, forMs: 5_000 }], /trust-changed/, 6],
  [
    'a clock is a day behind at the start',
    [{ kind: 'clock', atMs: 0, node: 'peer 2', jumpMs: -86_400_000, forMs: 15_000 }],
    // Peer 2 lists both others at once, as they list each other.
    /09:30:00.* change=join name=peer-[13]/,
    4,
  ],
])('all properties hold if %s, and the logs show it', (_, faults, pattern, times) => {
  const { breaches, count } = play(planWith(...faults));
  expect(breaches).toEqual([]);
  expect(count(pattern)).toBe(times);
});

test.each(['other-secret', 'no-secret', 'other-network'] as const)(
  "a stranger (%s) at a dead member's address dials, is dialed, and is refused",
  (has) => {
    const { breaches, count } = play(planWith(death, { ...stranger, ...at, atMs: 8_001, has }));
    expect(breaches).toEqual([]);
    for (const dialer of ['us', 'it'])
      expect(count(RegExp(`not-admitted reason=${has} .* dialedBy=${dialer}`))).toBeGreaterThan(0);
  },
);

/** Replaces a method, even a private one, until the test ends. */
function replace(prototype: object, name: string, method: (this: never, ...args: never[]) => void) {
  vi.spyOn(prototype as Record<string, typeof method>, name).mockImplementation(method);
}

const ignoreMoves = () => replace(MemberList.prototype, 'lookForFormerRun', () => {});

test.each<[Property, string, FaultInput, () => void]>([
  ['last-event-true', 'does not notice a move', move, ignoreMoves],
  [
    'members-agree',
    'accuses no member',
    death,
    () => replace(MemberList.prototype, 'accuse', () => {}),
  ],
  [
    'dead-if-unreachable',
    'gives up on a neighbor after three seconds',
    pause,
    () => {
      const { watch } = Liveness.prototype;
      replace(Liveness.prototype, 'watch', function (this: Liveness, neighbor: never) {
        Object.assign((this as unknown as Peer).context.settings, { strikesMax: 2 });
        watch.call(this, neighbor);
      });
    },
  ],
  [
    'no-flapping',
    'suspects every member that it cannot dial',
    firewall,
    () =>
      replace(
        UnreachedMembers.prototype,
        'probeFailed',
        function (this: { list: MemberList }, { claim }: { claim: { address: string } }) {
          this.list.accuse(claim.address, 'suspect');
        },
      ),
  ],
  [
    'strangers-stay-out',
    'forgets the name of its network',
    stranger,
    () => {
      const { start } = Peer.prototype;
      replace(Peer.prototype, 'start', function (this: Peer) {
        Object.assign(Reflect.get(this, 'networkGate'), { name: undefined });
        start.call(this);
      });
    },
  ],
])('%s fails if a peer %s', (property, _, fault, breakProduct) => {
  breakProduct();
  expect(play(planWith(fault)).run.breaches[0]?.property).toBe(property);
});

test('strangers-stay-out fails if a member admits the secret of a stranger', () => {
  const run = new SimulationRun(planWith({ ...stranger, has: 'other-secret' }));
  run.advance(5_000);
  run.cluster.memberNamed('peer 1').instance?.changeSecrets(['secret 0', 'stranger-1']);
  run.advance(10_000);
  expect(run.breaches[0]?.property).toBe('strangers-stay-out');
  expect(run.breaches[0]?.found).toMatch(/^it sent/);
});

test('shrinking leaves only the fault that shows a defect, in a valid plan', async () => {
  ignoreMoves();
  const fails = async (plan: Plan) => play(plan).run.breaches[0]?.property === 'last-event-true';
  const least = await shrinkPlan(planWith(stranger, move), 12, fails);
  expect(least).toMatchObject({ peers: 2, faults: [move], lan: { dnsDelayMs: 0 } });
  expect(parsePlan(least)).toEqual(least);
});

test.each<[PlanInput, string]>([
  [{ faults: [firewall] }, '`firewall` needs `lan`'],
  [{ faults: [move] }, '`moves` needs `lan`'],
  [{ lan: {}, files: { count: 1 } }, 'a closed network shares no files'],
])('the plan %j is refused', (plan, message) => {
  expect(planSchema.safeParse(plan).error?.issues).toMatchObject([{ message }]);
});
