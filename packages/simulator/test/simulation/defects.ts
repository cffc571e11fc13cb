/** Builds defects into the peers, so that a test can see which property finds them. */
import type { Plan } from '@hearsay/simulator/plans/plan';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { vi } from 'vitest';

/** Plays a plan to its end, or to the first breach. */
export function play(plan: Plan): SimulationRun {
  const run = new SimulationRun(plan);
  while (!run.isOver && run.breaches.length === 0) run.advance(1_000);
  return run;
}

// biome-ignore lint/suspicious/noExplicitAny: the defects change arguments of private methods.
type Call = (...args: any[]) => unknown;

/** Replaces a method, even a private one, until the test ends. It gets the true one first. */
export function replace(
  prototype: object,
  name: string,
  method: (real: Call, ...args: never[]) => unknown,
) {
  const methods = prototype as Record<string, Call>;
  const real = methods[name] as Call;
  vi.spyOn(methods, name).mockImplementation(function (this: object, ...args) {
    return (method as Call)(real.bind(this), ...args);
  });
}
