/**
 * Recognizes a submission that only starts Hearsay. It keeps its points, and gets a warning that
 * staff decides about.
 */

import { isDescription, type ProjectFiles } from '../program/submission/project-text.js';
import { notOwnWork } from '../run/outcome.js';
import type { Entry } from './tester/transcript.js';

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
