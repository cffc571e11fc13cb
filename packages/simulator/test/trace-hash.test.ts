import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { TraceHash } from '../src/trace-hash.js';

test('the log hash equals the SHA-256 of all lines, whatever their length and content', async () => {
  const unit = fc.constantFrom('a', ' ', 'ü', '€', '😀', '\ud800');
  // Lengths around those at which lines are hashed together or alone.
  const repeated = fc
    .tuple(unit, fc.constantFrom(0, 1, 100, 2_729, 2_730, 2_731, 8_191, 8_192, 20_000))
    .map(([text, times]) => text.repeat(times));
  await fc.assert(
    fc.property(fc.array(repeated, { maxLength: 20 }), fc.nat(20), (lines, lookAfter) => {
      const logHash = new TraceHash();
      const hash = createHash('sha256');
      lines.forEach((line, n) => {
        logHash.add(line);
        hash.update(`${line}\n`, 'utf8');
        if (n === lookAfter) expect(logHash.digest()).toBe(hash.copy().digest('hex'));
      });
      expect(logHash.digest()).toBe(hash.digest('hex'));
      expect(logHash.lineCount).toBe(lines.length);
    }),
  );
});
