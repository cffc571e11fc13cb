/** Reads the planted defects, which defects.yaml lists under the words that they break. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Change } from './solution.js';

interface DefectsFile {
  /** Quotations, each with its defects. The key of a defect is `STAGE RULE, MISTAKE`. */
  readonly demands: Record<string, Record<string, Change | Change[]>>;
  /** Quotations from the sentences that demand nothing of a program. */
  readonly others: string[];
}

const file: DefectsFile = parse(readFileSync(new URL('defects.yaml', import.meta.url), 'utf8'));

export const quotesWithoutDemand = file.others;

export const defects = Object.entries(file.demands).flatMap(([quote, planted]) =>
  Object.entries(planted).map(([key, change]) => {
    const [, stage = '', rule, mistake] = /^([a-z-]+)(?: (A\d+))?, (.+)$/.exec(key) ?? [];
    const changes = (Array.isArray(change[0]) ? change : [change]) as Change[];
    return { quote, stage, rule, mistake, changes };
  }),
);
