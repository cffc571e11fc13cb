/** The table that `lab selftest --markdown` prints. */
import { expect, test } from 'vitest';
import { selftestMarkdown, type VariationResult } from '../../src/selftest/selftest.js';

function result(name: string, about: string, lost: string[], earned: number): VariationResult {
  const variation = { name, about, loses: lost, replace: [] };
  return { variation, lost, earned, open: [], isAsPromised: true, reports: [] };
}

test('the Markdown table has a row for each variation, with the items that it lost', () => {
  const results = [
    result('reference', 'It is correct.', [], 100),
    result('mute', 'It sends nothing.', ['A peer gossips', 'A peer replies'], 86),
  ];
  expect(selftestMarkdown(results)).toEqual([
    '| submission | what is different | loses | points |',
    '| --- | --- | --- | ---: |',
    '| reference | It is correct. | nothing | 100 |',
    '| mute | It sends nothing. | A peer gossips; A peer replies | 86 |',
  ]);
});
