/** Gives Node the failures and losses of a node that neither a listener nor a logger has heard. */
import { inspect } from 'node:util';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { RateLimiter } from '@hearsay/common/token-bucket';
import type { WarningDetails } from './types.js';

/** Each code may be printed so often at once, and then once a minute. */
const burst = 5;
const codesMax = 64;

export class UnheardWarnings {
  private readonly rates = new RateLimiter(burst, 1 / 60, codesMax);

  print(text: string, details: WarningDetails, nowMs: number): void {
    const { code } = details;
    if (!this.rates.take(code, nowMs)) return;
    const stack = 'error' in details && { detail: linesOf(details.error) };
    process.emitWarning(text, { type: 'HearsayWarning', code, ...stack });
  }
}

/** An error's message may quote text from another peer. */
function linesOf(error: unknown): string {
  return inspect(error).split('\n').map(escapeControlCharacters).join('\n');
}
