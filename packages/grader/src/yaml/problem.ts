/**
 * A problem in a file that a person has written, as one line that editors and terminals turn into a
 * link: `FILE:LINE:COLUMN: what to do`.
 */
import type { Result } from '@hearsay/common/result';

/** Lines and columns count from 1; line 0 means the whole file. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface Problem extends Position {
  readonly file: string;
  /** What is wrong and what to write instead, without a capital and a full stop. */
  readonly fix: string;
}

/** A problem that is at no line, such as a missing file. */
export function wholeFileProblem(file: string, fix: string): Problem {
  return { file, line: 0, column: 0, fix };
}

/** The problem as a line. */
export function formatProblem({ file, line, column, fix }: Problem): string {
  return line === 0 ? `${file}: ${fix}` : `${file}:${line}:${column}: ${fix}`;
}

/** The content of a file, or all problems that were found in it. */
export type Checked<T> = Result<T, readonly Problem[]>;
