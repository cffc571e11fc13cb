/**
 * Recognizes a submission that copies one of Hearsay's solutions, or that only starts Hearsay. It
 * keeps its points, and gets a warning that staff decides about.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { projectFolder } from '@hearsay/runtime/project-folder';
import {
  isDescription,
  type ProjectFiles,
  readProject,
} from '../program/submission/project-text.js';
import { notOwnWork } from '../run/outcome.js';
import { fingerprintsOf } from './fingerprints.js';
import type { Entry } from './tester/transcript.js';

export const fingerprintsFile = 'dist/solution-fingerprints.json';

/** The share of a solution's file that a copy has. Independent programs stay below a tenth. */
const copiedShare = 0.35;

export function copyWarnings(submission: string): string[] {
  const solutions: Record<string, string[]> = JSON.parse(
    readFileSync(join(projectFolder, fingerprintsFile), 'utf8'),
  );
  const sources = [...readProject(submission)].filter(([path]) => /\.py$/i.test(path));
  const own = new Set(sources.flatMap(([, text]) => fingerprintsOf(text)));
  const copied = Object.entries(solutions).flatMap(([file, prints]) => {
    const share = prints.filter((print) => own.has(print)).length / prints.length;
    return share < copiedShare ? [] : file;
  });
  if (copied.length === 0) return [];
  return [`${notOwnWork}: it is largely a copy of Hearsay's ${copied.join(' and ')}`];
}

/** A command or an import that starts a node of Hearsay. */
const startPattern =
  /\bhearsay(\.js)?["',\s]+(seed|peer)\b|(from|require|import)[\s(]+["']hearsay["']|packages.(seed|peer).bin/;
const commentPattern = /"""[\s\S]*?"""|\/\*[\s\S]*?\*\/|(#|\/\/).*/g;

/**
 * A program may hide how it starts Hearsay. The node then still shows itself by its first log
 * record, or by an offer of extensions that is no copy of the tester's line.
 */
export function hearsayWarnings(
  files: ProjectFiles,
  screen: readonly string[],
  entries: readonly Entry[],
): string[] {
  const sources = [...files].filter(
    ([path, text]) => startPattern.test(text) && !isDescription(path) && !path.endsWith('.txt'),
  );
  const offer = entries.find(({ kind }) => kind === 'extensions');
  const isHearsay =
    sources.some(([, text]) => startPattern.test(text.replace(commentPattern, ''))) ||
    screen.some((line) => /\[(seed|peer) \S+\] \1-started /.test(line)) ||
    /^(your|peer) /.test(offer?.from ?? '');
  return isHearsay ? [`${notOwnWork}: it starts Hearsay's own seed or peer`] : [];
}
