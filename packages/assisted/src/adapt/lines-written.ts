/** What the nodes of a watched program have printed, and written into files. */
import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { attempt } from '@hearsay/common/result';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import { filesBelow } from '@hearsay/grader/program/submission/program-folder';
import type { ObservedLine } from './observation.js';
import { isSource } from './project-files.js';

export interface WatchedFolder {
  /** With a folder for each node, a copy of the submission. */
  readonly folder: string;
  readonly submission: string;
  readonly nodes: readonly NodeName[];
  /** The files that the lab has written or changed, such as the list of seeds. */
  readonly changed: readonly string[];
  /** A text with the nodes' own addresses. */
  readonly ownText: (text: string) => string;
}

/** Of each file: a flood has the same lines again and again. */
const linesMax = 3_000;
const bytesMax = 1_048_576;

const skippedPattern = /(?:^|\/)(?:\.[^/]*|__pycache__)\//;
/** A graded run empties the old logs, which must not happen to a table that the program reads. */
const dataPattern = /^(?!.*(?:log|out)).*\.(?:[ct]sv|json|ya?ml|xml|dot|gml)$/i;
const logPattern = /(?:log|output)[^/]*\.txt$|\.(?:log|out)$/i;

/** Stands for the node's folder, and is read as a value: it differs in each run. */
export const folderMark = 'f01de4f01de4';

/** The output of all nodes, and what they have written into files. */
export function linesWritten(run: WatchedFolder): ObservedLine[] {
  const { folder, submission, nodes, changed, ownText } = run;
  const read = (node: NodeName, file: string, text: string, before = ''): ObservedLine[] => {
    const own = join(folder, homeOf(node));
    // Old logs of the submission go on, and name nodes of another network.
    const from = text.startsWith(before) ? before.length : 0;
    const firstLine = text.slice(0, from).split('\n').length;
    const all = text.slice(from).split(/\r?\n/, linesMax);
    const isCut = file !== 'stdout' && all.length < linesMax && text.length < bytesMax / 2;
    return all.flatMap((one, index) => {
      const isUnfinished = isCut && index === all.length - 1 && (one !== '' || index === 0);
      if (one.trim() === '' && !isUnfinished) return [];
      const written = ownText(one.replaceAll(own, folderMark));
      const line = { node, file, line: firstLine + index, text: written };
      return isUnfinished ? { ...line, isUnfinished } : line;
    });
  };
  // The lab may have changed a port in a source.
  const files = nodes.flatMap((node) =>
    filesBelow(join(folder, homeOf(node))).flatMap((file) => {
      const path = join(folder, homeOf(node), file);
      const isNoLog = isSource(file) || skippedPattern.test(file) || dataPattern.test(file);
      const text = isNoLog || changed.includes(file) ? undefined : readStart(path);
      if (text === undefined || text.includes('\0')) return [];
      return { node, file, text, before: readStart(join(submission, file)) };
    }),
  );
  // What both a seed and a peer have comes from the build, or is a list of the seeds.
  const written = files.filter(({ node, file, text, before }) => {
    if (text === before) return false;
    const isCommon = files.some(
      (one) => one.file === file && one.text === text && roleOf(one.node) !== roleOf(node),
    );
    return !isCommon || (text === '' && logPattern.test(file));
  });
  // A program that writes no other file may append to an old log without flushing it.
  const untouched = files.filter(
    ({ node, file }) =>
      logPattern.test(file) &&
      !file.includes(roleOf(node) === 'seed' ? 'peer' : 'seed') &&
      !written.some((one) => roleOf(one.node) === roleOf(node)),
  );
  return [
    ...[...written, ...untouched].flatMap((one) => read(one.node, one.file, one.text, one.before)),
    ...nodes.flatMap((node) =>
      read(node, 'stdout', readStart(join(folder, `${homeOf(node)}.output.txt`)) ?? ''),
    ),
  ];
}

const homeOf = (node: NodeName): string => node.replace(' ', '-');

/** The beginning of a file; undefined if it is missing. */
export function readStart(path: string): string | undefined {
  const file = attempt(() => openSync(path, 'r'));
  if (file === undefined) return undefined;
  const buffer = Buffer.allocUnsafe(bytesMax);
  const length = attempt(() => readSync(file, buffer, 0, bytesMax, 0));
  closeSync(file);
  return length === undefined ? undefined : buffer.toString('utf8', 0, length);
}
