/**
 * Gives a line and its details to a program's logger. The three common loggers read a line with
 * further arguments as a format: a percent sign then swallows the details, and pino always drops
 * them. So each gets the call in which it takes both as they are.
 */
import { Console } from 'node:console';
import type { LogDetails, Logger } from './types.js';

type Level = keyof Logger;

export function callLogger(logger: Logger, level: Level, line: string, details: LogDetails): void {
  const method: ((...values: never[]) => unknown) | undefined = logger[level];
  if (method !== undefined)
    Reflect.apply(method, logger, argumentsFor(logger, level, line, details));
}

function argumentsFor(logger: Logger, level: Level, line: string, details: LogDetails): unknown[] {
  const { error, ...others } = details;
  if (isConsole(logger, level)) return ['%s', line, details];
  // As JSON, an error is empty. So winston expects a `stack`, and pino converts the field `err`.
  if (Symbol.for('pino.serializers') in logger) return [{ ...others, err: error }, line];
  if (!('transports' in logger)) return [line, details];
  const { stack } = Object(error);
  return [{ ...details, ...(stack && { stack }), message: line }];
}

/** An object such as `{ info: console.log, warn: console.error }` counts too. */
function isConsole(logger: Logger, level: Level): boolean {
  return logger instanceof Console || Object.values(console).includes(logger[level]);
}
