/** Assertions about decoded messages. */
import { expect } from 'vitest';
import { decodeStandard } from '../../src/protocol/codec.js';
import type { Message } from '../../src/protocol/message.js';

export const sampleTimestamp = '1700000000.123';

export function expectDecoded(text: string, message: Message): void {
  expect(decodeStandard(text)).toEqual({ ok: true, value: message });
}

export function expectMalformed(text: string, what: string): void {
  expect(decodeStandard(text)).toEqual({
    ok: false,
    error: `malformed ${what}`,
  });
}
