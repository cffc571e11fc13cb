/** The lines that programs have left in the folder of a run, in the files that an adapter names. */
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { matchingFiles } from '@hearsay/grader/program/sandbox/log-follower';
import type { Adapter } from '../adapters/adapter.js';
import { readStart } from './lines-written.js';
import type { Sample } from './shapes.js';

/** A line of a node's log. */
export interface LogLine extends Sample {
  readonly role: 'seed' | 'peer';
}

/** All lines of all logs, the seeds' first. A log that both write is there for each. */
export function linesBelow(folder: string, adapter: Adapter): LogLine[] {
  const homes = readdirSync(folder, { withFileTypes: true }).filter((one) => one.isDirectory());
  return (['seed', 'peer'] as const).flatMap((role) => {
    const own = homes.filter(({ name }) => name.startsWith(role));
    // Where all run in one folder, there is none for each.
    const files = (adapter[role]?.log ?? []).flatMap((log) =>
      log === 'stdout'
        ? matchingFiles(`${role}-*.output*.txt`, folder)
        : (own.length > 0 ? own : homes).flatMap(({ name }) =>
            matchingFiles(`${name}/${log.replace(/\{[a-z-]+\}/g, '*')}`, folder),
          ),
    );
    return files.flatMap((file) => linesIn(folder, file, role));
  });
}

function linesIn(folder: string, file: string, role: LogLine['role']): LogLine[] {
  return (readStart(join(folder, file)) ?? '')
    .split('\n')
    .map((text, index) => ({ role, where: `${file}:${index + 1}`, text: text.replace(/\r$/, '') }))
    .filter(({ text }) => text.trim() !== '');
}
