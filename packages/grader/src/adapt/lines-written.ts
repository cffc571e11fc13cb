/** What the nodes of a watched program have printed, and written into files. */
import { closeSync, openSync, readdirSync, readSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeName } from '../history/run-event.js';
import type { ObservedLine } from './observation.js';
import { isSource } from './project-files.js';

export interface WatchedFolder {
  /** With a folder for each node, a copy of the submission. */
  readonly folder: string;
  readonly submission: string;
  readonly nodes: readonly NodeName[];
  /** The file that lists the seeds, which is no log. */
  readonly seedList: string;
  /** A text with the nodes' own addresses. */
  readonly ownText: (text: string) => string;
}

/** Of each file: a flood has the same lines again and again. */
const linesMax = 3_000;
const bytesMax = 1_048_576;

/** Stands for the node's folder, and is read as a value: it differs in each run. */
export const folderMark = 'f01de4f01de4';

/** The output of all nodes, and what they have written into files. */
export function linesWritten(run: WatchedFolder): ObservedLine[] {
  const { folder, submission, nodes, seedList, ownText } = run;
  const lines: ObservedLine[] = [];
  const add = (node: NodeName, file: string, path: string, before = ''): void => {
    const text = readText(path);
    const own = join(folder, homeOf(node));
    // Old logs of the submission go on, and name nodes of another network.
    const from = text.startsWith(before) ? before.length : 0;
    const firstLine = text.slice(0, from).split('\n').length;
    for (const [index, one] of text.slice(from).split(/\r?\n/, linesMax).entries()) {
      if (one.trim() === '') continue;
      const written = ownText(one.replaceAll(own, folderMark));
      lines.push({ node, file, line: firstLine + index, text: written });
    }
  };
  for (const node of nodes) {
    const home = homeOf(node);
    for (const file of filesBelow(join(folder, home))) {
      // The lab may have changed a port in a source.
      if (file !== seedList && !isSource(file))
        add(node, file, join(folder, home, file), readText(join(submission, file)));
    }
    add(node, 'stdout', join(folder, `${home}.output.txt`));
  }
  return lines;
}

const homeOf = (node: NodeName): string => node.replace(' ', '-');

/** The beginning of a long text; empty if the file is missing, or is not text. */
function readText(path: string): string {
  try {
    const file = openSync(path, 'r');
    try {
      const buffer = Buffer.alloc(bytesMax);
      const text = buffer.toString('utf8', 0, readSync(file, buffer, 0, bytesMax, 0));
      return text.includes('\0') ? '' : text;
    } finally {
      closeSync(file);
    }
  } catch {
    return '';
  }
}

function filesBelow(folder: string): string[] {
  try {
    return readdirSync(folder, { withFileTypes: true }).flatMap((entry) => {
      if (entry.isFile()) return entry.name;
      if (!entry.isDirectory()) return [];
      return readdirSync(join(folder, entry.name)).map((name) => `${entry.name}/${name}`);
    });
  } catch {
    return []; // One process runs all seeds.
  }
}
