/**
 * Lets sockets read into one shared buffer. By default, Node allocates memory for each read. With
 * large messages, that garbage causes several full collections a second.
 *
 * Node's option `onread` does the same, but only for sockets that the program has dialed. So this
 * module sets the fields behind that option itself, in the versions of Node that CI tests.
 */

import type { Socket } from 'node:net';

/** The longest frame fits into one read. */
const bufferBytes = 262_144;
const testedVersionMax = 26;
const { node, bun, deno } = process.versions;
const isTested = !bun && !deno && Number.parseInt(node, 10) <= testedVersionMax;

let sharedBuffer: Buffer | undefined;

/**
 * Replaces the `data` events of a socket that has no unread bytes. Where that is not possible, the
 * events go on. A TLS socket may deliver some more chunks after it was paused.
 *
 * @param onChunk gets bytes that the next read of any socket overwrites.
 */
export function readIntoSharedBuffer(socket: Socket, onChunk: (chunk: Buffer) => void): void {
  const { _handle: handle } = socket as { _handle?: { useUserBuffer?(buffer: Buffer): void } };
  const [bufferKey, callbackKey] = ['kBuffer', 'kBufferCb'].map((name) =>
    Object.getOwnPropertySymbols(socket).find(({ description }) => description === name),
  );
  if (!isTested || !handle?.useUserBuffer || !bufferKey || !callbackKey) return;
  sharedBuffer ??= Buffer.allocUnsafeSlow(bufferBytes);
  const buffer = sharedBuffer;
  Reflect.set(socket, bufferKey, buffer);
  Reflect.set(socket, callbackKey, (length: number) => onChunk(buffer.subarray(0, length)));
  handle.useUserBuffer(buffer);
}
