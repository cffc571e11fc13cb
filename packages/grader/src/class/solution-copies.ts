/**
 * Recognizes a submission that copies one of Hearsay's solutions. It keeps its points, and gets a
 * warning that staff decides about.
 */

import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import { fingerprintsOf } from '../course/fingerprints.js';
import { readProject } from '../program/submission/project-text.js';
import { notOwnWork, type ScenarioReport } from '../run/outcome.js';

export const fingerprintsFile = 'dist/solution-fingerprints.json';

/** The share of a solution's file that a copy has. Independent programs stay below a tenth. */
const copiedShare = 0.35;

export function copyWarnings(submission: string): string[] {
  const solutions: Record<string, number[]> = JSON.parse(
    readFileSync(join(projectFolder, fingerprintsFile), 'utf8'),
  );
  const sources = [...readProject(submission)].filter(([path]) => /\.py$/i.test(path));
  const own = new Set(sources.flatMap(([path, text]) => fingerprintsOf(path, text)));
  const copied = Object.entries(solutions).flatMap(([file, prints]) => {
    const share = prints.filter((print) => own.has(print)).length / prints.length;
    return share < copiedShare ? [] : file;
  });
  if (copied.length === 0) return [];
  return [`${notOwnWork}: it is largely a copy of Hearsay's ${copied.join(' and ')}`];
}

/** The first report gets the warning. */
export function withCopyWarnings(reports: ScenarioReport[], submission: string): ScenarioReport[] {
  const [first, ...others] = reports;
  if (first === undefined || submission === resolve(projectFolder)) return reports;
  const copies = copyWarnings(submission);
  if (copies.length === 0) return reports;
  return [{ ...first, warnings: [...copies, ...(first.warnings ?? [])] }, ...others];
}
