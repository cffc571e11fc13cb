/**
 * The process of a trial: it measures the trial that its argument names, and sends the rows to its
 * parent. It loads only the file of that question, so that other code takes none of its memory.
 */
import type { Benchmark } from './benchmark.js';
import type { TrialName } from './trial-process.js';

// Ctrl-C reaches this process too. It ends with its parent instead, and then cleans up.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => {});
process.on('disconnect', () => process.exit());

const { name, size, point }: TrialName = JSON.parse(process.argv[2] as string);
const benchmark: Benchmark = (await import(`./questions/${name}.js`))[name];
process.send?.(await benchmark.measure(point, size), () => process.exit());
