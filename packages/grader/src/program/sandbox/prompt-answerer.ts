/**
 * Answers the prompts of a program, each once and in order. A prompt has no line end and may arrive
 * in pieces. If a later prompt appears first, the earlier ones are no longer expected.
 */

import type { PromptAnswer } from '../adapters/invocation.js';

/** Output kept for matching; longer than any prompt. */
const windowBytes = 4_096;

export class PromptAnswerer {
  private readonly remaining: { readonly after: Buffer; readonly type: string }[];
  /** Output since the last answer. */
  private window: Buffer = Buffer.alloc(0);

  constructor(answers: readonly PromptAnswer[]) {
    this.remaining = answers.map(({ after, type }) => ({ after: Buffer.from(after), type }));
  }

  /** Returns the answers to the prompts that this output completes. */
  answersTo(output: Buffer): string[] {
    if (this.remaining.length === 0) return [];
    this.window = Buffer.concat([this.window, output]);
    const answers: string[] = [];
    for (let next = this.next(); next !== undefined; next = this.next()) {
      const [answer] = this.remaining.splice(0, next.index + 1).slice(-1);
      if (answer !== undefined) answers.push(answer.type);
      this.window = this.window.subarray(next.end);
    }
    this.window = Buffer.from(this.window.subarray(-windowBytes));
    return answers;
  }

  /** The first expected prompt in the output. */
  private next(): { readonly index: number; readonly end: number } | undefined {
    let first: { index: number; at: number; end: number } | undefined;
    for (const [index, { after }] of this.remaining.entries()) {
      // It would be found in any output, before the earlier prompts.
      if (after.length === 0 && index > 0) continue;
      const at = this.window.indexOf(after);
      if (at >= 0 && at < (first?.at ?? Number.POSITIVE_INFINITY)) {
        first = { index, at, end: at + after.length };
      }
    }
    return first;
  }
}
