/**
 * The secrets of a closed network, as users write them. No error repeats any part of the text,
 * because a mistyped secret is still almost the secret.
 */
import { randomBytes } from 'node:crypto';
import { failure, type Result, success } from '@hearsay/common/result';
import { typedCommand } from '../process/typed-command.js';

/** 128 bits in hexadecimal digits. */
const charactersMin = 32;

/** A rotation needs two. The labels of all secrets must fit into one TLS server name. */
const secretsMax = 8;

/** Of the 30 runs of three characters in the shortest secret, this many must differ in shape. */
const shapesMin = 18;

/** A password is weak if it has fewer characters, or fewer different shapes, than this. */
const weakPassword = { length: 16, shapes: 10 };

export const secretHint = () => `create one with ${typedCommand('secret')}`;

export function newSecret(): string {
  return randomBytes(32).toString('hex');
}

/**
 * Reads secrets that are separated by line ends, spaces or commas. Comments, quotes and the case of
 * hexadecimal digits do not count. The error is one line. Never throws.
 */
export function parseSecrets(text: string): Result<readonly string[], string> {
  const secrets = new Set<string>();
  for (const [index, line] of text.split(/\r\n?|\n/).entries()) {
    for (const word of line.replace(/#.*/s, '').match(/[^\s,"'\u200b]+/g) ?? []) {
      const problem = problemOf(word);
      if (problem !== undefined) return failure(`line ${index + 1} ${problem}: ${secretHint()}`);
      secrets.add(/^[\da-f]+$/i.test(word) ? word.toLowerCase() : word);
    }
  }
  if (secrets.size === 0) return failure(`it holds no secret: ${secretHint()}`);
  if (secrets.size <= secretsMax) return success([...secrets]);
  return failure(`it holds more than ${secretsMax} secrets: remove the old ones`);
}

function problemOf(word: string): string | undefined {
  if (!/^[\w+/-]+={0,2}$/.test(word)) return 'is not a secret in hexadecimal digits or Base64';
  if (word.length < charactersMin) {
    return `has a secret of fewer than ${charactersMin} characters, which could be guessed`;
  }
  return looksRandom(word) ? undefined : 'has a secret that is not random, so it could be guessed';
}

/** False for plain words, repetitions and sequences such as `0123…`. It cannot prove randomness. */
function looksRandom(word: string): boolean {
  return !/^([a-z_-]+|[A-Z_-]+)$/.test(word) && shapeCount(word) >= shapesMin;
}

/** Whether a password is too short or too regular. Unlike a secret, it may be any text. */
export function isWeakPassword(password: string): boolean {
  return password.length < weakPassword.length || shapeCount(password) < weakPassword.shapes;
}

function shapeCount(word: string): number {
  const stepAt = (index: number) => word.charCodeAt(index + 1) - word.charCodeAt(index);
  const shapes = Array.from(word.slice(2), (_, index) => `${stepAt(index)} ${stepAt(index + 1)}`);
  return new Set(shapes).size;
}
