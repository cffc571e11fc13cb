/**
 * Finds the line of a program's output that explains its crash. The last error is the cause, except
 * for a wrong option or a compiler's error: other lines explain these afterwards.
 */
import { excerptOf } from '../program/adapters/message-splitter.js';

/** So many of the last lines are kept, which is enough for a stack trace. */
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

  /** This is undefined if there is no output. */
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
