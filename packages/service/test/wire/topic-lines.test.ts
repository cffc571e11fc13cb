import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fitsLine } from '../../src/wire/compat/topic-lines.js';

test('a text fits into a line exactly if its JSON does', async () => {
  const texts = fc.string({ unit: fc.constantFrom(...'a"\\\n\u0001\u007fé€😀'), size: 'large' });
  const property = fc.property(texts, (text) => {
    const bytes = Buffer.byteLength(JSON.stringify({ topic: 't', text })) + 7;
    expect([fitsLine('t', text, bytes), fitsLine('t', text, bytes - 1)]).toEqual([true, false]);
  });
  await fc.assert(property, { seed: 1 });
});
