/** Repairs what Windows and archives do to scripts: CRLF, a BOM, and a lost execute bit. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { compiledFor, startOf } from './build-products.js';

export const makefilePattern = /(^|\/)(GNUm|[Mm])akefile$/;
const bomPattern = /^\xef\xbb\xbf/;

export function isShellScript(path: string, start: string): boolean {
  return path.endsWith('.sh') || /^#!.*sh\b/.test(start);
}

/** Changes a regular file of a copy, if it is a script, a makefile or a program. */
export function makeRunnable(file: string): void {
  const start = startOf(file).replace(bomPattern, '');
  const isShell = isShellScript(file, start);
  const isScript = isShell || start.startsWith('#!');
  const isMakefile = makefilePattern.test(basename(file)) || file.endsWith('.mk');
  if (isScript || compiledFor(start) !== undefined) chmodSync(file, 0o755);
  if (!isScript && !isMakefile) return;
  const text = readFileSync(file, 'latin1');
  // A script may end in packed data.
  if (text.includes('\0')) return;
  // Other languages accept CRLF, except in the line that the system reads.
  const lineEnds = isShell || isMakefile ? /\r\n/g : /\r?\n/;
  const repaired = text.replace(bomPattern, '').replace(lineEnds, '\n');
  if (repaired !== text) writeFileSync(file, repaired, 'latin1');
}
