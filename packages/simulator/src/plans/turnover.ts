/**
 * Plans in which messages outlive their authors. Members run jobs, close, are deployed and are
 * killed while one subscriber is away. That subscriber then returns, or starts with `history`, and
 * at first it may reach only some of the members that are left.
 */
import { drawsFrom } from './draws.js';
import { nodeNames } from './fault-schedule.js';
import { type Plan, type PlanInput, parsePlan } from './plan.js';

type Faults = NonNullable<PlanInput['faults']>;

/** By this time, the members have met and have published some messages. */
const settledMs = 4_000;

export function turnoverPlan(rng: number): Plan {
  // The draws of nearby seeds are correlated, and a multiplication sets such seeds far apart.
  const { random, oneOf, between, some } = drawsFrom(Math.imul(rng, 0x9e3779b1) >>> 1);
  const peers = between(4, 7);
  const lan = { lan: { dnsDelayMs: 0 } };
  const mesh = { overlay: 'mesh' } as const;
  const shape = oneOf<PlanInput>(lan, lan, mesh, oneOf<PlanInput>(mesh, { seeds: 1 }));
  const names = random.shuffle(nodeNames('peer', peers));
  const [reader, author, ...members] = names as [string, string, ...string[]];
  const moves = shape === lan && oneOf(true, false);
  const faults: Faults = [];
  let atMs = settledMs + between(500, 2_000);
  const add = (forMs: number, fault: Faults[number]) => {
    faults.push(fault);
    atMs += forMs;
  };

  // The authors end while the others take the absent subscriber for dead.
  const runs = between(1, 4);
  const job = { kind: 'job', atMs, node: author, runs, moves } as const;
  const close = { kind: 'close' as const, atMs, forMs: oneOf(null, 0), nodes: [author], moves };
  add(between(4_000, 7_000), oneOf<Faults[number]>(job, job, job, close));
  const deploy = () => add(between(2_000, 4_000), { kind: 'deploy', atMs, nodes: members, moves });
  const kill = () => {
    const how = { forMs: oneOf(null, 100), death: oneOf('ended', 'reset'), moves } as const;
    add(between(500, 2_000), { kind: 'crash', atMs, node: oneOf(...members), ...how });
  };
  some(oneOf(0, 2), () => oneOf(deploy, kill)());

  const away = { atMs: settledMs, forMs: atMs + 100 - settledMs };
  const restart = { kind: 'close' as const, ...away, nodes: [reader], moves };
  const cut = { kind: 'cut' as const, ...away, from: [reader], to: [author, ...members] };
  const freeze = { kind: 'stop', ...away, node: reader } as const;
  const absence = oneOf<Faults[number]>(restart, restart, restart, cut, cut, cut, freeze);
  faults.push(absence);

  const hidden = random.shuffle(members).slice(1);
  const forMs = between(3_000, 8_000);
  const reached = names.filter((name) => !hidden.includes(name));
  const freezes = hidden.map((node) => ({ kind: 'stop' as const, atMs, forMs, node }));
  const split = { kind: 'cut' as const, atMs, forMs, from: reached, to: hidden };
  faults.push(...oneOf<Faults>([], freezes, [split], [split]));

  return parsePlan({
    rng,
    ...shape,
    peers,
    forMs: atMs + forMs + 1_000,
    talkers: 0,
    peer: { livenessIntervalMs: 1_000 },
    limits: oneOf({}, {}, {}, { announcedStreamsMax: between(1, 3) }),
    agent: {
      callIntervalMs: [10, 4_000],
      largeBytes: [0, 2_000],
      burstMax: 3,
      subscriptions: {
        rooms: oneOf(2, 4, 8),
        publishIntervalMs: oneOf(300, 600),
        changeIntervalMs: oneOf(1_000, 60_000),
        history: absence.kind === 'close' && oneOf<boolean | string[]>(true, [reader], [reader]),
      },
    },
    faults,
  });
}
