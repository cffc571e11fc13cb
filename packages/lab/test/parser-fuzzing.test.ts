import { Random } from '@hearsay/common/random';
import { fuzzParser } from '@hearsay/lab/commands/fuzz-parsers';
import { mutate } from '@hearsay/lab/parser-fuzzing/mutate';
import { parsers } from '@hearsay/lab/parser-fuzzing/parsers';
import { expect, test } from 'vitest';

test.each(parsers)('the $name parser accepts all its samples', ({ accepts, samples }) => {
  expect(samples.filter((sample) => !accepts(sample))).toEqual([]);
});

test('mutated texts are mostly rejected, sometimes accepted, and nearly always different', () => {
  const random = new Random(3);
  for (const { name, accepts, samples } of parsers) {
    const texts = Array.from({ length: 2_000 }, (_, n) =>
      mutate(samples[n % samples.length] ?? '', random),
    );
    const taken = texts.filter((text) => accepts(text)).length;
    expect(taken, name).toBeGreaterThan(5);
    expect(taken, name).toBeLessThan(2_000);
    expect(new Set(texts).size).toBeGreaterThan(1_000);
  }
});

test('a parser that computes for 120 ms on a wrong text fails', async () => {
  const samples = ['127.0.0.1:5001'];
  const accepts = (text: string) => {
    if (samples.includes(text)) return true;
    const [beganMs, before] = [performance.now(), process.cpuUsage()];
    while (performance.now() - beganMs < 120 || process.cpuUsage(before).user < 120_000);
    return false;
  };
  const { harm } = await fuzzParser(
    { name: 'slow', accepts, samples },
    1,
    new Random(1),
    () => true,
  );
  expect(harm?.how).toMatch(/^took \d+ ms$/);
});
