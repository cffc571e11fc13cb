/** Checks the functions that a program gives to a peer, and calls its validators. */
import { inspect } from 'node:util';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import { invalidOption } from './option-reader.js';
import type * as api from './types.js';

export type FailureListener = (code: api.WarningCode, what: string, error: unknown) => void;

const verdicts: readonly unknown[] = ['accept', 'ignore', 'reject'];

export function checkFunction(name: string, value: unknown): void {
  if (value === undefined || typeof value === 'function') return;
  throw invalidOption(name, value, 'Use a function, or undefined to remove it.');
}

export async function verdictOf(
  validator: api.Validator,
  message: api.TopicMessage,
  failed: FailureListener,
): Promise<api.Verdict> {
  try {
    const value = await validator(message);
    if (verdicts.includes(value)) return value;
    throw new Error(`it returned ${shown(value)}, not 'accept', 'ignore' or 'reject'`);
  } catch (error) {
    const what = `the validator of ${message.topic} has failed, so the message is ignored`;
    failed('VALIDATOR_FAILED', what, error);
    return 'ignore';
  }
}

/** Makes one short line of a value, since an error's message may quote text from another peer. */
export function shown(value: unknown): string {
  const text = value instanceof Error ? value.message || value.name : inspect(value, { depth: 0 });
  return escapeControlCharacters(`${text}`.slice(0, 200));
}
