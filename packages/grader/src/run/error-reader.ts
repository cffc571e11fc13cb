/**
 * Finds a program's own errors in its output. An error needs a stack trace or the fixed words of a
 * runtime, so a log line that only mentions an error is none. Python prints the message after its
 * frames, and the other languages print it before them.
 */

import { excerptOf } from '../history/excerpts.js';
import type { ProgramError } from '../history/run-event.js';
import type { OutputLine } from '../program/sandbox/output-recorder.js';
import type { ProjectFiles } from '../program/submission/project-text.js';
import { frameIn, likelyFrames, type OwnFrame, ownFrame, pythonFrame } from './stack-frames.js';

/** So many of the last lines are kept, which is enough for a stack trace. */
const linesMax = 40;
const charactersMax = 200;
/** Only the start of a line is read, which bounds the time that the patterns take. */
const readCharactersMax = 600;
/** A loop can print errors without end: the limits for one place, and for the number of places. */
export const repeatsMax = 100;
const placesMax = 20;
/** The first frame follows its message within so many lines. */
const frameDistanceMax = 8;
/** A trace has ended if no frame has come for so long. */
const traceEndMs = 500;

const errorPattern = /error|exception|terminate|panic|fatal|fault|fail|cannot|can't|denied/i;
const explainedErrorPattern =
  /(unknown|unrecogni[sz]ed) (option|argument)|(invalid|illegal|bad|no such) option|flag provided|:\d+: error:/i;

/** Other threads may write before the name of a usual exception, or repeat it. */
const pythonMessage =
  /((?:[a-z_]+\.)*(?:[A-Z]\w*?(?:Error|Exception)|Exception(?:Group)?))\1*(:.*|\s*$|(?=Exception in|Traceback))/;
/** Any other name, such as `socket.timeout` or `StopIteration`. */
const rarePythonMessage = /^([a-zA-Z_][\w.]*[a-z]\w*)(: .*|$)/;
/** These lines are errors even without a frame. */
const certainMessage =
  /^Exception in thread ".*?" |^thread '.* (panicked at|has overflowed)|terminate called |: Assertion .* failed|^\*\*\* .* detected \*\*\*|^(free|malloc)\(\): |^double free or|ERROR: \w+Sanitizer/;
/** These lines are errors if a frame follows. */
const possibleMessage = /(Error|Exception)(:| \[|$)|^panic: |^fatal error: /;
const crashSignals = ['SIGSEGV', 'SIGABRT', 'SIGBUS', 'SIGFPE', 'SIGILL', 'SIGPIPE'];

/** An error whose message or own frame may still follow. */
interface PendingError {
  text: string;
  readonly number: number;
  isCertain: boolean;
  frame?: OwnFrame | undefined;
}

export class ErrorReader {
  private readonly lines: string[] = [];
  private readonly counts = new Map<string, number>();
  private lineNumber = 1;
  private pending: PendingError | undefined;
  private timer: NodeJS.Timeout | undefined;
  /** Python's tracebacks that still lack their message, and whether they have overlapped. */
  private python:
    | { open: number; isMixed: boolean; frames: OwnFrame[]; lastFrameAt: number }
    | undefined;
  /** Node names the place of a syntax error only in a line above the message. */
  private heading: { frame: RegExpExecArray; number: number } | undefined;

  /** @param output the name of the file that has the lines. */
  constructor(
    private readonly output: string,
    private readonly sources: () => ProjectFiles,
    private readonly onError: (error: ProgramError) => void,
  ) {}

  addLine({ text, number }: Pick<OutputLine, 'text' | 'number'>): void {
    const line = text.slice(0, readCharactersMax);
    this.lineNumber = number;
    this.keepLine(line);
    if (!this.readPython(line, number)) this.readOther(line, number);
  }

  /** Call this when the process has exited. A program in C can crash without a word. */
  finish(signal: string | null): void {
    this.flush();
    if (this.counts.size === 0 && crashSignals.includes(signal ?? ''))
      this.report(`the process crashed with ${signal}`, this.lineNumber, []);
  }

  /** Returns whether the line is within a traceback. */
  private readPython(line: string, number: number): boolean {
    const begins = line.includes('Traceback (most recent call last):');
    const frame = pythonFrame.exec(line);
    // A garbled traceback may never get its message.
    if (this.python && number > this.python.lastFrameAt + linesMax) this.python = undefined;
    // A syntax error has no heading, and its frame names no function.
    if (begins || (frame && !frame[3]))
      this.python ??= { open: 0, isMixed: false, frames: [], lastFrameAt: number };
    const { python } = this;
    if (python === undefined) return false;
    if (begins) python.open += 1;
    python.isMixed ||= python.open > 1;
    const own = frame && ownFrame(frame, this.sources());
    if (own) python.frames = [...python.frames.slice(-linesMax), own];
    if (frame) python.lastFrameAt = number;
    const text = this.pythonMessageIn(line, python.isMixed);
    if (text === undefined) return true;
    const frames = python.isMixed ? likelyFrames(python.frames, text) : python.frames.slice(-1);
    this.report(text, number, frames);
    python.open -= 1;
    if (python.open <= 0) this.python = undefined;
    return true;
  }

  private pythonMessageIn(line: string, isMixed: boolean): string | undefined {
    // Indented lines are source code, but the spaces and marks of another thread can be anywhere.
    if ((!isMixed && /^\s+[^\s|]/.test(line)) || /^\s*(raise|except) /.test(line)) return undefined;
    const plain = isMixed
      ? line
          .replace(/ *[~^][ ~^]*/g, ' ')
          .replace(/ +:/g, ':')
          .replace(/ +/g, ' ')
      : line;
    const usual = pythonMessage.exec(plain);
    // Another thread may log a sentence about an error that it has handled.
    const isInSentence = /[\w:\]-] +$/.test(plain.slice(0, usual?.index));
    if (usual && !isInSentence) return `${usual[1]}${usual[2]}`;
    // A log line of another thread, such as `Received: 3`, has the same form as a rare message.
    const [rare, name = ''] = rarePythonMessage.exec(plain) ?? [];
    const isDefined = (source: string) => source.includes(`class ${name}(`);
    const isClass =
      rare && (/\.\w|[a-z][A-Z]/.test(name) || [...this.sources().values()].some(isDefined));
    return isClass ? rare : undefined;
  }

  private readOther(line: string, number: number): void {
    const heading = /^((?:file:|\/|[A-Z]:\\).*\.[cm]?[jt]s):(\d+)$/.exec(line);
    if (heading) this.heading = { frame: heading, number };
    const isCertain = certainMessage.test(line);
    // C++ and Rust give the reason in a line of its own.
    const isReason = /^ +what\(\):/.test(line) || /panicked at .*:$/.test(this.pending?.text ?? '');
    if (this.pending && isReason && !isCertain) {
      this.pending.text += ` ${line.trim()}`;
    } else if (isCertain || possibleMessage.test(line)) {
      this.flush();
      this.pending = { text: line, number, isCertain };
    }
    const { pending } = this;
    if (!pending || (!pending.isCertain && number > pending.number + frameDistanceMax)) return;
    const frame = frameIn(line);
    if (frame) {
      const above =
        this.heading && number <= this.heading.number + frameDistanceMax
          ? this.heading.frame
          : frame;
      pending.frame ??= ownFrame(above, this.sources()) ?? ownFrame(frame, this.sources());
      pending.isCertain = true;
    }
    if (pending.frame && number > pending.number) {
      this.flush();
    } else if (frame || isCertain) {
      clearTimeout(this.timer);
      this.timer = setTimeout(() => this.flush(), traceEndMs).unref();
    }
  }

  private flush(): void {
    const { pending } = this;
    clearTimeout(this.timer);
    this.pending = undefined;
    if (!pending?.isCertain) return;
    // The names of threads differ between the occurrences of one error.
    const text = pending.text
      .replace(/^Exception in thread ".*?" /, '')
      .replace(/^thread '.*? panicked at (\S+:\d+: )?/, 'panic: ');
    this.report(text, pending.number, pending.frame ? [pending.frame] : []);
  }

  /** @param frames the possible places; there are several if the output does not tell which. */
  private report(text: string, number: number, frames: readonly OwnFrame[]): void {
    const places = [...new Set(frames.map(({ place }) => place))].sort();
    const place = excerptOf(places.join(' or '));
    const count = this.counts.get(place) ?? 0;
    if (count >= repeatsMax || (count === 0 && this.counts.size >= placesMax)) return;
    this.counts.set(place, count + 1);
    const code = places.length === 1 && frames[0]?.code;
    this.onError({
      text: excerptOf(text.trim()),
      ...(place && { place }),
      ...(code && { code: excerptOf(code) }),
      printedAt: `${this.output}:${number}`,
    });
  }

  private keepLine(line: string): void {
    // Indented lines only show the location. Lines that end with a colon, and single brackets, say
    // nothing.
    if (!/^\S.*[^:\s]\s*$/.test(line)) return;
    // Go shows the location as calls, like `main.fail(0x1)`, and ends with the exit code.
    if (/^[^\s(]+\(.*\)$|^exit status \d+$/.test(line)) return;
    this.lines.push(line);
    if (this.lines.length > linesMax) this.lines.shift();
  }

  /**
   * The line that best explains an exit; undefined if there is no output. That is the last one
   * about an error, except for a wrong option or a compiler's error, which later lines explain.
   */
  get lastWords(): string | undefined {
    const { lines } = this;
    const explained = lines.findIndex((one) => explainedErrorPattern.test(one));
    const at = explained >= 0 ? explained : lines.findLastIndex((one) => errorPattern.test(one));
    const [line, next = ''] = at >= 0 ? lines.slice(at) : lines.slice(-1);
    if (line === undefined) return undefined;
    const text = /^\W*did you mean/i.test(next) ? `${line.trimEnd()} ${next}` : line;
    return excerptOf(text.slice(0, charactersMax).trimEnd());
  }
}
