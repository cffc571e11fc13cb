/** Reads objects that come from outside: from other nodes, from files, or from a user's program. */
import { attempt } from './result.js';

/** An object whose fields have not been checked yet. */
export type Fields = Readonly<Record<string, unknown>>;

export function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** @returns undefined unless the text is a JSON object. */
export function parseObject(text: string): Fields | undefined {
  const value: unknown = attempt(() => JSON.parse(text));
  return isObject(value) ? value : undefined;
}
