import { expect, expectTypeOf, test } from 'vitest';
import {
  choice,
  count,
  defaultsOf,
  described,
  flag,
  time,
  unset,
} from '../../src/options/builders.js';

const help = 'what it does';

test('a default is parsed from the text that the help shows', () => {
  const options = {
    intervalMs: time('--interval TIME', '1.5s', ['1ms', '1h'], { help }),
    how: choice('--how HOW', 'slow', ['slow', 'fast'], { help }),
    rng: count('--rng N', unset('random'), [0, 9], { help }),
    forMs: time('--for TIME', described('for ever', 0), ['1s', '1h'], { help }),
    quiet: flag('--quiet', { help }),
  };
  const defaults = defaultsOf(options);
  expect(defaults).toStrictEqual({
    intervalMs: 1_500,
    how: 'slow',
    rng: undefined,
    forMs: 0,
    quiet: false,
  });
  expect(options.intervalMs).toMatchObject({
    flag: '--interval',
    placeholder: 'TIME',
    fallbackText: '1.5s',
  });
  expect(options.rng.fallbackText).toBe('random');
  expectTypeOf(defaults.intervalMs).toEqualTypeOf<number>();
  expectTypeOf(defaults.how).toEqualTypeOf<'slow' | 'fast'>();
  expectTypeOf(defaults.rng).toEqualTypeOf<number | undefined>();
});

test('a table whose default is out of its own range cannot be built', () => {
  expect(() => count('--strikes N', '0', [1, 100], { help })).toThrow("invalid value '0'");
});

test.each([
  [count('--n N', '3', [1, 100], { help }), 'Use a whole number from 1 to 100, like 3.'],
  [count('--n N', '3', [1, 100, 40], { help }), 'Use a whole number from 1 to 100, like 40.'],
  [time('--t TIME', '13s', ['50ms', '1h'], { help }), 'Use a duration from 50ms to 1h, like 13s.'],
  [
    time('--t TIME', unset('off'), ['1s', '2m'], { help }),
    'Use a duration from 1s to 2m, like 1s.',
  ],
])(
  'an error names the range and an example, which is the default unless given (%#)',
  (row, error) => {
    expect(row.parse('x')).toEqual({ ok: false, error });
  },
);
