/**
 * The process of a trial: it measures the trial that its argument names, and sends the rows to its
 * parent. It loads only the file of that question, so that other code takes none of its memory.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Benchmark } from './benchmark.js';
import type { TrialName } from './trial-process.js';

// Ctrl-C reaches this process too. It ends with its parent instead, and then cleans up.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.on('disconnect', () => process.exit());

const { name, size, point }: TrialName = JSON.parse(process.argv[2] as string);
const benchmark: Benchmark = (await import(`./questions/${name}.js`))[name];
const trial = benchmark.trials(size).find((one) => isDeepStrictEqual(one.point, point));
if (trial === undefined) throw new Error(`${name} has no trial ${JSON.stringify(point)}`);
process.send?.(await trial.measure(), () => process.exit());
