import { expect, test } from 'vitest';
import { attempt } from '../src/result.js';

test('an attempt returns the value of its work, even a false one', () => {
  expect(attempt(() => JSON.parse('0'))).toBe(0);
});

test('an attempt returns undefined if its work throws', () => {
  expect(attempt(() => JSON.parse('{'))).toBeUndefined();
});
