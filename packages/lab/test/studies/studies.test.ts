/**
 * All studies in one thread, at their smallest size.
 *
 * @module-tag slow
 */

import { MetricsCollector, type RunMetrics } from '@hearsay/simulator/metrics-collector';
import { type Plan, parsePlan } from '@hearsay/simulator/plans/plan';
import { runOutcomeOf } from '@hearsay/simulator/run-outcome';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { expect, test } from 'vitest';
import { attack } from '../../src/studies/attack.js';
import { drawFigure } from '../../src/studies/figure.js';
import { pointsOf, runStudy } from '../../src/studies/run-study.js';
import { studies } from '../../src/studies/studies.js';
import type { Study } from '../../src/studies/study.js';

/** Runs plans at once, and records them. */
class InProcessPool {
  readonly plans: Plan[] = [];

  async run({ plan }: { readonly plan: Plan }) {
    this.plans.push(plan);
    const collector = new MetricsCollector();
    const simulation = new SimulationRun(plan, collector);
    simulation.advance(plan.forMs - 1);
    const cost = { tookMs: 0, heldBytes: 0 };
    return { outcome: runOutcomeOf(simulation), metrics: collector.metricsOf(simulation), cost };
  }
}

const all = Object.entries(studies);

test.each(all)('every plan of %s is valid', (_, study) => {
  for (const isQuick of [false, true]) {
    for (const point of pointsOf(study.sweep)) {
      expect(parsePlan(study.plan(point, isQuick)).forMs).toBeGreaterThan(0);
    }
  }
});

test.each(all)('a quick run of %s gives its columns, an answer and a figure', async (_, study) => {
  const rows = (await runStudy(study, new InProcessPool(), { isQuick: true, rng: 1 })).flat();
  const columns = new Set([...Object.keys(study.columns), 'rng']);
  expect(rows.length).toBeGreaterThan(1);
  for (const row of rows) expect(new Set(Object.keys(row))).toEqual(columns);
  const conclusion = study.conclude(rows);
  expect(conclusion.answer).toMatch(/\d/);
  expect(conclusion.answer).not.toMatch(/NaN|undefined|null|Infinity/);
  const svg = await drawFigure(study, rows, conclusion, true);
  expect(svg).toMatch(/^<svg [\s\S]*<\/svg>\n$/);
  expect(svg).not.toMatch(/NaN|undefined/);
  for (const { x } of conclusion.panels) expect(svg).toContain(study.columns[x]?.title);
});

test('rows keep the order of the varied values, whichever run ends first', async () => {
  const study: Study = {
    ...(studies.loss as Study),
    sweep: { links: [3, 1], loss: [0.1, 0] },
    quick: {},
    repetitions: 2,
    plan: () => ({ peers: 2, forMs: 1_000 }),
    measure: () => [{ atOnce: 1 }, { atOnce: 2 }],
  };
  const rows = (await runStudy(study, new InProcessPool(), { isQuick: false, rng: 7 })).flat();
  expect(rows.slice(0, 5).map((row) => Object.values(row))).toEqual([
    [3, 0.1, 7, 1],
    [3, 0.1, 7, 2],
    [3, 0.1, 8, 1],
    [3, 0.1, 8, 2],
    [3, 0, 7, 1],
  ]);
  expect(rows).toHaveLength(16);
});

test('a study fails if a property does not hold in one of its runs', async () => {
  // A seed that lists at most five peers cannot list twelve.
  const plan = () => ({ peers: 12, forMs: 20_000, limits: { peersMax: 1 } });
  const study: Study = { ...(studies.spread as Study), plan };
  const pool = new InProcessPool();
  const broken = async (task: { readonly plan: Plan }) => {
    const run = await pool.run(task);
    const breach = { property: 'connected' as const, atMs: 1, nodes: [], found: 'two halves' };
    return { ...run, outcome: { ...run.outcome, breaches: [breach] } };
  };
  await expect(runStudy(study, { run: broken }, { isQuick: true, rng: 1 })).rejects.toThrow(
    'connected does not hold: two halves, in the run {"peers":100,"rng":1}',
  );
});

test('the victims are the best-connected peers of the network in which they die', async () => {
  const pool = new InProcessPool();
  await runStudy(attack, pool, { isQuick: true, rng: 3 });
  const plansWithDeaths = pool.plans.filter(({ faults }) => faults.length > 0);
  expect(plansWithDeaths).toHaveLength(4);
  // The first point runs last.
  const plan = plansWithDeaths.at(-1) as Plan;
  const atMs = plan.faults[0]?.atMs ?? 0;
  const degreesAt = async (one: Plan): Promise<RunMetrics['degrees']> => {
    const collector = new MetricsCollector();
    const simulation = new SimulationRun(one, collector);
    simulation.advance(atMs - 1);
    return collector.metricsOf(simulation).degrees;
  };
  const degrees = await degreesAt(plan);
  expect(await degreesAt({ ...plan, faults: [] })).toEqual(degrees);
  const dead = plan.faults.flatMap((fault) => (fault.kind === 'crash' ? [fault.node] : []));
  const least = Math.min(...dead.map((name) => degrees[name] ?? 0));
  const living = Object.entries(degrees).filter(([name]) => !dead.includes(name));
  expect(dead).toHaveLength(3);
  expect(Math.max(...living.map(([, degree]) => degree))).toBeLessThanOrEqual(least);
});
