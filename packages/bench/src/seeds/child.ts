/** The process of one trial with a seed. */
import { runAsChild } from '../child.js';
import { type ListResult, measureList } from './list.js';
import {
  measureRestart,
  measureStorm,
  type Restart,
  type Storm,
  type StormResult,
} from './storm.js';

/** A long peer list, many peers that register at once, or a restart with a data file. */
export type SeedOptions =
  | { readonly kind: 'list'; readonly peers: number; readonly forMs: number }
  | ({ readonly kind: 'storm' } & Storm)
  | ({ readonly kind: 'restart' } & Restart);

export type SeedResult = Partial<ListResult & StormResult>;

await runAsChild(async (options: SeedOptions): Promise<SeedResult> => {
  if (options.kind === 'list') return measureList(options.peers, options.forMs);
  return options.kind === 'storm' ? measureStorm(options) : measureRestart(options);
});
