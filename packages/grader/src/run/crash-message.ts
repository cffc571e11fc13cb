/**
 * Finds the line of a program's output that explains its crash. The last error is the cause, except
 * for a wrong option or a compiler's error: other lines explain these afterwards.
 */

import type { NodeName } from '../history/run-event.js';
import { formatNames } from '../judge/check-helpers.js';
import { excerptOf } from '../program/adapters/message-splitter.js';

/** Enough for a stack trace. */
const linesMax = 40;
const charactersMax = 200;

const errorPattern = /error|exception|terminate|panic|fatal|fault|fail|cannot|can't|denied/i;
const explainedErrorPattern =
  /(unknown|unrecogni[sz]ed) (option|argument)|(invalid|illegal|bad|no such) option|flag provided|:\d+: error:/i;

export class CrashMessage {
  private lines: string[] = [];

  addLine(line: string): void {
    // Indented lines only show the location. Lines that end with a colon, and single brackets, say
    // nothing.
    if (!/^\S.*[^:\s]\s*$/.test(line)) return;
    // Go shows the location as calls, like `main.fail(0x1)`, and ends with the exit code.
    if (/^[^\s(]+\(.*\)$|^exit status \d+$/.test(line)) return;
    this.lines.push(line);
    if (this.lines.length > linesMax) this.lines.shift();
  }

  /** Undefined if there is no output. */
  get text(): string | undefined {
    const { lines } = this;
    const explained = lines.findIndex((one) => explainedErrorPattern.test(one));
    const at = explained >= 0 ? explained : lines.findLastIndex((one) => errorPattern.test(one));
    const [line, next = ''] = at >= 0 ? lines.slice(at) : lines.slice(-1);
    if (line === undefined) return undefined;
    const text = /^\W*did you mean/i.test(next) ? `${line.trimEnd()} ${next}` : line;
    return excerptOf(text.slice(0, charactersMax).trimEnd());
  }
}

/**
 * Says why several nodes did not start. Problems that differ only in their numbers are told once.
 * @param problems a sentence for each node.
 */
export function joinProblems(problems: readonly (readonly [NodeName, string])[]): string {
  const inOrder = problems.toSorted(([a], [b]) => a.localeCompare(b, 'en', { numeric: true }));
  const kinds = new Map<string, { readonly problem: string; readonly others: NodeName[] }>();
  for (const [name, problem] of inOrder) {
    const kind = problem.replace(/\d+/g, '');
    const known = kinds.get(kind);
    if (known === undefined) kinds.set(kind, { problem, others: [] });
    else known.others.push(name);
  }
  const sentences = [...kinds.values()].map(({ problem, others }) =>
    others.length === 0 ? problem : `${problem}; the same happened to ${formatNames(others)}`,
  );
  return sentences.join('; ');
}
