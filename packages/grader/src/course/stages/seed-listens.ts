/** The seed accepts a connection at its port, with the longest config file. */
import type { Tester } from '../tester/tester.js';

export default async function (t: Tester): Promise<void> {
  t.rule('A1', 'Listen at 127.0.0.1, on the port that follows --port, and keep running.');
  await t.startSeed(await t.seeds(39));
  const a = await t.peer();
  await a.dial();
}
