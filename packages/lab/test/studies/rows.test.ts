/** The figures that summarize many runs. */

import { medianOf } from '@hearsay/common/averages';
import { formatNumber, formatPercent } from '@hearsay/common/number-format';
import { expect, test } from 'vitest';
import { textWidth } from '../../src/studies/figure.js';
import { coverage, messagesBetween } from '../../src/studies/measures.js';
import { groupsOf, medianAt } from '../../src/studies/rows.js';

test('a median is the middle number, or the mean of the two middle ones', () => {
  expect(medianOf([5, 1, 3])).toBe(3);
  expect(medianOf([4, 1, 3, 100])).toBe(3.5);
  expect(medianOf([])).toBeNull();
});

test('medians use only the selected rows, without missing values', () => {
  const rows = [
    { links: 1, share: 0.5 },
    { links: 2, share: 0.9 },
    { links: 1, share: null },
    { links: 1, share: 0.7 },
  ];
  expect(medianAt(rows, 'share', { links: 1 })).toBe(0.6);
  expect(groupsOf(rows, ['links']).map((group) => group.length)).toEqual([3, 1]);
});

test('coverage is the share of possible deliveries that were made in time', () => {
  const ways = { hops: [], receivers: [], senders: [] };
  const message = { ...ways, author: 'peer 1', expectedReceivers: 4 };
  const messages = [
    { ...message, madeAtMs: 10, delaysMs: [5, 20, 300] },
    { ...message, madeAtMs: 20, delaysMs: [7] },
  ];
  expect(coverage(messages, 20)).toBe(3 / 8);
  expect(coverage(messagesBetween(messages, 10, 20), 1_000)).toBe(3 / 4);
  expect(coverage(messagesBetween(messages, 21), 1_000)).toBeNull();
});

test('a share just below 1 is not written as 100 %', () => {
  expect([1, 0.9999, 0.9994, 0.5, 0].map((share) => formatPercent(share))).toEqual([
    ...['100 %', '99.9 %', '99.9 %', '50.0 %', '0.0 %'],
  ]);
  expect(formatPercent(0.999, 0)).toBe('99 %');
  expect([formatNumber(12_345), formatNumber(1.25, 1)]).toEqual(['12,345', '1.3']);
});

test('the text width is close to that of DejaVu Sans', () => {
  // Chromium measures 7.838 times the font size.
  expect(Math.abs(textWidth('Hearsay, 42 ms', 100, false) - 783.8)).toBeLessThan(30);
  expect(textWidth('iiii', 100, false)).toBeLessThan(textWidth('mm', 100, false));
  expect(textWidth('links', 100, true)).toBeGreaterThan(textWidth('links', 100, false));
});
