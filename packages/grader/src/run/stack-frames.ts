/** Recognizes the frames of stack traces, and finds those in the submission's own files. */

import type { ProjectFiles } from '../program/submission/project-text.js';

/** A line of the submission's source. */
export interface OwnFrame {
  /** Such as `peer.py:143`. */
  readonly place: string;
  readonly code: string;
  /** The name of the function; only Python's frames have it. */
  readonly name: string | undefined;
}

/** Each pattern captures the path and the line number. */
export const pythonFrame = /File "([^"]+)", line (\d+)(?:, in (\S+))?/;
const otherFrames = [
  // Node, Java and Rust; the line number may be missing.
  /^\s+at [^\d(][^(]*\((.+?)(?::(\d+))?(?::\d+)?\)/,
  /^\s+at (?:async )?([^\s\d].*?):(\d+):\d+/,
  /panicked at (?:'.*', )?(.+?):(\d+):\d+/,
  // Go.
  /^\t(.+\.go):(\d+)/,
  // An assertion and a sanitizer in C or C++.
  /(?:^|: )([^:]+):(\d+): .*Assertion .* failed/,
  /^\s+#\d+ 0x.* ([^\s:]+):(\d+)/,
];

/** A library's file can have the same name as a file of the student, such as `server.py`. */
const libraryPattern =
  /\/(lib(64)?\/python[\d.]+|Lib|(site|dist)-packages|node_modules|rustc|\.cargo|pkg\/mod)\/|\/(go[\d.-]*|libexec)\/src\/(net|runtime|sync|internal)\/|^\s+at (javax?|jdk|sun|kotlinx?)\./;

/** The frame in a line of any language but Python. */
export function frameIn(line: string): RegExpExecArray | undefined {
  return otherFrames.find((pattern) => pattern.test(line))?.exec(line) ?? undefined;
}

/** A program runs in a copy of its folder, and Java names no folder, so the ends of paths count. */
export function ownFrame(frame: RegExpExecArray, files: ProjectFiles): OwnFrame | undefined {
  const [whole = '', printed, number, name] = frame.map((part) => part?.replaceAll('\\', '/'));
  if (number === undefined || libraryPattern.test(whole)) return undefined;
  const paths = [...files.keys()];
  const path =
    paths.findLast((own) => `/${printed}`.endsWith(`/${own}`)) ??
    paths.find((own) => own.endsWith(`/${printed}`));
  if (path === undefined) return undefined;
  const code = files.get(path)?.split('\n')[Number(number) - 1]?.trim() ?? '';
  return { place: `${path}:${number}`, code, name };
}

/**
 * The frames at which an error may have occurred, if several threads printed their tracebacks at
 * once. A frame that calls another is not the innermost, and a message often quotes its line.
 */
export function likelyFrames(frames: readonly OwnFrame[], message: string): OwnFrame[] {
  const innermost = frames.filter(
    (one) => !frames.some(({ name }) => name !== one.name && one.code.includes(`${name}(`)),
  );
  const quoted: string[] = message.match(/(?<=')\w+(?=')/g) ?? [];
  const named = innermost.filter(({ code }) =>
    code.split(/\W/).some((word) => quoted.includes(word)),
  );
  return named.length > 0 ? named : innermost;
}
