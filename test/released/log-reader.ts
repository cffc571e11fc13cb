/** Reads logs and the released list of their events, without the code that writes them. */
import { files, filesIn, type LogRecord, readLines } from './harness.js';

/** The fields of each event, as `[name, kind]`; a kind that ends in `?` is optional. */
export function eventsOf(release: string): Map<string, string[][]> {
  const rows = readLines(files, release, 'events.txt').map((line) => line.split(' '));
  return new Map(rows.map(([event = '', ...fields]) => [event, fields.map((f) => f.split(':'))]));
}

/** Reads a line of either format as a script would. In the text format all values are texts. */
export function recordOf(line: string): LogRecord {
  if (line.startsWith('{')) return JSON.parse(line);
  const head = /^(\d{4}-\d\d-\d\dT[\d:]{8}\.\d{3}Z) \[(seed|peer) (\S+)\] (\S+)/.exec(line);
  const [, time, role, address, event = `no event in ${line}`] = head ?? [];
  const fields = [...line.matchAll(/ (\w+)=("(?:[^"\\]|\\.)*"|\S*)/g)].map((all) => all.slice(1));
  return { time, role, address, event, ...Object.fromEntries(fields) };
}

export function linesIn(folder: string): string[] {
  const logs = filesIn(folder).filter((name) => /^(seed|peer)log_.*\.txt$/.test(name));
  return logs.flatMap((name) => readLines(folder, name));
}
