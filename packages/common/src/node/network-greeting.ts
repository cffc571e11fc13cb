/**
 * Keeps networks apart by their names. A node with a name begins each connection that it dials with
 * the line `Network:NAME`, and sends nothing more until it has received the same line. A node
 * without a name never begins that exchange, and answers it with `Network:`.
 */

const greetingPattern = /^Network:[\w./-]*\n$/;

export function greetingOf(networkName = ''): Buffer {
  return Buffer.from(`Network:${networkName}\n`);
}

/** Whether the first bytes of a connection are the greeting of any network. */
export function isGreeting(chunk: Uint8Array): boolean {
  return chunk.length < 80 && greetingPattern.test(Buffer.from(chunk).toString('latin1'));
}

/**
 * Compares received bytes with those that are still expected of a greeting.
 * @returns what remains of both, or undefined if they differ.
 */
export function matchGreeting(expected: Buffer, chunk: Uint8Array) {
  const length = Math.min(expected.length, chunk.length);
  if (!expected.subarray(0, length).equals(chunk.subarray(0, length))) return undefined;
  return { expected: expected.subarray(length), rest: chunk.subarray(length) };
}
