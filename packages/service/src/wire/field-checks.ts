/**
 * Checks for the JSON that other nodes send. A message is declared once, as a table with a check
 * for each field, and its type follows from that table. A later version may add fields to an object
 * and items to a tuple, so those are ignored. Import this module as `is`.
 */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import { isObject } from '@hearsay/common/json';

export type Check<T> = (value: unknown) => value is T;
export type Checked<C> = C extends Check<infer T> ? T : never;

/** The object that a table describes. A field is optional if its check accepts `undefined`. */
export type FieldsOf<T> = {
  readonly [Name in keyof T as undefined extends Checked<T[Name]> ? never : Name]: Checked<T[Name]>;
} & { readonly [Name in keyof T]?: Checked<T[Name]> };

export const integer = Number.isSafeInteger as Check<number>;
export const count = (value: unknown): value is number => integer(value) && value >= 0;
export const text = (value: unknown) => typeof value === 'string';
export const boolean = (value: unknown) => typeof value === 'boolean';
export const address = (value: unknown): value is NodeId =>
  text(value) && parseNodeId(value) === value;

/** A sender sets a mark to `true` or leaves it out. Other values do no harm, and are accepted. */
export const mark = (_value: unknown): _value is true | undefined => true;

export function where<T>(check: Check<T>, condition: (value: T) => boolean): Check<T> {
  return (value): value is T => check(value) && condition(value);
}

export function positiveUpTo(max: number): Check<number> {
  return where(integer, (value) => value >= 1 && value <= max);
}

/** An object need not call these checks for the fields that it lacks. */
const optionalChecks = new WeakSet<object>();

export function optional<T>(check: Check<T>): Check<T | undefined> {
  const result = (value: unknown) => value === undefined || check(value);
  optionalChecks.add(result);
  return result;
}

export function either<A, B>(first: Check<A>, second: Check<B>): Check<A | B> {
  return (value) => first(value) || second(value);
}

export function oneOf<const T>(...values: readonly T[]): Check<T> {
  return (value): value is T => values.includes(value as T);
}

export function listOf<T>(check: Check<T>): Check<readonly T[]> {
  return (value) => Array.isArray(value) && value.every(check);
}

export function tupleOf<T extends readonly unknown[]>(...checks: { [I in keyof T]: Check<T[I]> }) {
  return (value: unknown): value is Readonly<T> =>
    Array.isArray(value) && checks.every((check, index) => check(value[index]));
}

export function recordOf<T>(isName: Check<string>, check: Check<T>) {
  return (value: unknown): value is Readonly<Record<string, T>> =>
    isObject(value) && Object.entries(value).every(([name, one]) => isName(name) && check(one));
}

export function objectOf<T extends Record<string, Check<unknown>>>(table: T): Check<FieldsOf<T>> {
  const fields = Object.entries(table).flatMap(([name, check]) =>
    check === mark ? [] : { name, check, isOptional: optionalChecks.has(check) },
  );
  return (value): value is FieldsOf<T> => {
    if (!isObject(value)) return false;
    for (let at = 0; at < fields.length; at += 1) {
      const { name, check, isOptional } = fields[at] as (typeof fields)[number];
      const field = value[name];
      if (!(isOptional && field === undefined) && !check(field)) return false;
    }
    return true;
  };
}
