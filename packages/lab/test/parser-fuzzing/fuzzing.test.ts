import { Random } from '@hearsay/common/random';
import { fuzzParser } from '@hearsay/lab/commands/fuzz-parsers';
import { mutate } from '@hearsay/lab/parser-fuzzing/mutate';
import { type Parser, removeScratchFolder } from '@hearsay/lab/parser-fuzzing/parser';
import { parsers } from '@hearsay/lab/parser-fuzzing/parsers';
import { afterAll, expect, onTestFinished, test, vi } from 'vitest';

afterAll(removeScratchFolder);

async function acceptedOf({ accepts }: Parser, texts: readonly string[]): Promise<string[]> {
  const accepted: string[] = [];
  for (const text of texts) if (await accepts(text)) accepted.push(text);
  return accepted;
}

test.each(parsers)('the $name parser accepts all its samples', async (parser) => {
  expect(await acceptedOf(parser, parser.samples)).toEqual(parser.samples);
});

test.each(parsers)(
  'the $name parser accepts some changed texts, and refuses some',
  async (parser) => {
    const { samples } = parser;
    const random = new Random(3);
    const texts = Array.from({ length: 300 }, (_, n) =>
      mutate(samples[n % samples.length] ?? '', random),
    );
    const changed = [...new Set(texts)].filter((text) => !samples.includes(text));
    expect(changed.length).toBeGreaterThan(200);
    const accepted = await acceptedOf(parser, changed);
    expect(accepted.length).toBeGreaterThan(5);
    expect(accepted.length).toBeLessThan(changed.length);
  },
);

test('a parser that throws fails, and the result has the text', async () => {
  const accepts = async (text: string) => JSON.parse(text) !== undefined;
  const parser = { name: 'throwing', accepts, samples: ['[1, 2]'] };
  const { harm } = await fuzzParser(parser, 50, new Random(1), () => true);
  expect(harm?.how).toMatch(/^threw SyntaxError/);
  expect(() => JSON.parse(harm?.text ?? '0')).toThrow(SyntaxError);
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

test.each([
  ['passes', 900, false],
  ['fails', 1_100, true],
])('on a machine that slows down, a parser %s with the work of %i valid texts', async (...row) => {
  const [, work, isTooSlow] = row;
  const sample = '127.0.0.1:5001';
  let [nowMs, msPerWork] = [0, 1];
  const clocks = [
    vi.spyOn(performance, 'now').mockImplementation(() => nowMs),
    vi
      .spyOn(process, 'cpuUsage')
      .mockImplementation((before) => ({ user: 1_000 * nowMs - (before?.user ?? 0), system: 0 })),
  ];
  onTestFinished(() => {
    for (const clock of clocks) clock.mockRestore();
  });
  const accepts = (text: string) => {
    nowMs += msPerWork * (text === sample ? 1 : work);
    return text === sample;
  };
  const slowDown = () => {
    msPerWork *= 2;
    return true;
  };
  const allowedCharacters = 1_000 * sample.length;
  const parser = { name: 'steady', accepts, samples: [sample], allowedCharacters };
  const { harm } = await fuzzParser(parser, 5_000, new Random(1), slowDown);
  expect(harm !== null).toBe(isTooSlow);
});
