/** A line that a program has printed, or has written into one of its log files. */
import { stripVTControlCharacters } from 'node:util';

/** Enough for a list of some hundred addresses. */
export const lineBytesMax = 65_536;

export interface OutputLine {
  /** Line number in the file, from 1. */
  readonly number: number;
  readonly text: string;
  /** False if the line end is missing: a prompt, or a truncated line. */
  readonly isComplete: boolean;
}

/** Replaces invalid UTF-8 and removes terminal colors, which would break pattern matching. */
export function lineText(line: Buffer): string {
  const text = line.toString('utf8').replace(/\r+$/, '');
  return text.includes('\u001b') ? stripVTControlCharacters(text) : text;
}
