/** What the fuzzer knows of a parser, and what the lists of parsers share. */
import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { keyFromSecret, signerOf } from '@hearsay/common/signatures';
import { removePath } from '@hearsay/runtime/system/files';

export interface Parser {
  readonly name: string;
  /** Returns whether the text is valid. Binary input has one character per byte. */
  accepts(text: string): boolean | Promise<boolean>;
  readonly samples: readonly string[];
  /**
   * A text is not too slow if valid texts of this total length take as long. Default: 0. A parser
   * that comes near 100 ms on a slow machine sets it to allow about four times its slowest text.
   */
  readonly allowedCharacters?: number;
  /** It takes milliseconds for each text, so it gets a tenth as many. */
  readonly isCostly?: boolean;
}

export const stamp = '1769938200.123';
export const logTime = '2026-02-02T02:40:00.123Z';
export const sampleKey = keyFromSecret('sample');
export const { fingerprint, sign } = signerOf(sampleKey);

export function bytesOf(text: string): Buffer {
  return Buffer.from(text, 'latin1');
}

export function textOf(bytes: Uint8Array): string {
  return Buffer.from(bytes).toString('latin1');
}

/** Splits a text into two chunks, as a network or a pipe may deliver it. */
export function halvesOf(text: string): [string, string] {
  return [text.slice(0, text.length >> 1), text.slice(text.length >> 1)];
}

let folder: string | undefined;

/** A folder for parsers that read only files. */
export function scratchFolder(): string {
  folder ??= mkdtempSync(join(tmpdir(), 'hearsay-fuzz-'));
  return folder;
}

/** Writes a file there, and returns its path. */
export function scratchFile(name: string, content: string | Uint8Array): string {
  const path = join(scratchFolder(), name);
  // Some file systems wait for the disk when a file is overwritten.
  removePath(path);
  writeFileSync(path, content, { mode: 0o600 });
  return path;
}

export function removeScratchFolder(): void {
  if (folder !== undefined) removePath(folder, { recursive: true });
  folder = undefined;
}
