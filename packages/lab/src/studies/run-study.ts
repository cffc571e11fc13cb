/** Runs all simulations of a study, one per thread at a time. */
import { Random } from '@hearsay/common/random';
import { itemsOfShard, type Shard } from '@hearsay/runtime/cli/shard';
import { type Plan, parsePlan } from '@hearsay/simulator/plans/plan';
import type { WorkerPool } from '@hearsay/simulator/threads/worker-pool';
import type { PointOf, Row, Study, StudyRun, Sweep } from './study.js';

export interface StudyOptions {
  /** Fewer and smaller networks, one run each. */
  readonly isQuick: boolean;
  /** Random seed of the first repetition; each further one adds 1. */
  readonly rng: number;
  /** The part of the runs to do; by default all. */
  readonly shard?: Shard | undefined;
  /** Called after each run. */
  onProgress?(done: number, all: number): void;
}

/** Returns the rows of each run, in the order of the varied values and then of the random seeds. */
export async function runStudy(
  study: Study,
  pool: Pick<WorkerPool, 'run'>,
  { isQuick, rng, shard, onProgress }: StudyOptions,
): Promise<readonly (readonly Row[])[]> {
  const allRuns = pointsOf(
    isQuick ? { ...study.sweep, ...(study.quick as Sweep) } : study.sweep,
  ).flatMap((point) =>
    Array.from({ length: isQuick ? 1 : study.repetitions }, (_, n) => ({ point, rng: rng + n })),
  );
  const runs = itemsOfShard(allRuns, shard);
  let done = 0;
  const rows = runs.map((): readonly Row[] => []);
  // The last points have the largest networks. They run first, so that no thread works alone at the
  // end.
  const largestFirst = [...runs.entries()].reverse();
  await Promise.all(
    largestFirst.map(async ([index, { point, rng: runRng }]) => {
      const plan = parsePlan({ ...study.plan(point, isQuick), rng: runRng });
      const run = await runPoint(study, pool, plan, point);
      rows[index] = study.measure(run, point).map((row) => ({ ...point, rng: runRng, ...row }));
      done += 1;
      onProgress?.(done, runs.length);
    }),
  );
  return rows;
}

/** All combinations of the varied values; the last column changes first. */
export function pointsOf(sweep: Sweep): PointOf<Sweep>[] {
  return Object.entries(sweep).reduce<PointOf<Sweep>[]>(
    (points, [name, values]) =>
      points.flatMap((point) => values.map((value) => ({ ...point, [name]: value }))),
    [{}],
  );
}

async function runPoint(
  { intervention }: Study,
  pool: Pick<WorkerPool, 'run'>,
  plan: Plan,
  point: PointOf<Sweep>,
): Promise<StudyRun> {
  const run = async (one: Plan): Promise<StudyRun> => {
    const { outcome, metrics } = await pool.run({ plan: one, collectsMetrics: true });
    const [breach] = outcome.breaches;
    // A run with a breach cannot answer the question.
    if (breach !== undefined) {
      const where = JSON.stringify({ ...point, rng: one.rng });
      throw new Error(`${breach.property} does not hold: ${breach.found}, in the run ${where}`);
    }
    if (metrics === undefined) throw new Error('the run returned no metrics');
    return { outcome, metrics };
  };
  if (intervention === undefined) return run(plan);
  const { metrics } = await run({ ...plan, forMs: intervention.atMs });
  const faults = intervention.faults(metrics, point, new Random(plan.rng));
  return run({ ...plan, faults: [...plan.faults, ...faults] });
}
