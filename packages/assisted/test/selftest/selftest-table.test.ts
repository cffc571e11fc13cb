/** What `lab selftest` expects of a mutant, and the table that `--markdown` prints. */
import { expect, test } from 'vitest';
import {
  differencesOf,
  selftestMarkdown,
  type VariationResult,
} from '../../src/selftest/selftest.js';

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

test('a mutant must leave open exactly the items that its crash hides', () => {
  const mutant = { name: 'exits', about: '', loses: ['runs'], hides: ['secrets'], replace: [] };
  expect(differencesOf(mutant, ['runs'], ['secrets'])).toEqual([]);
  expect(differencesOf(mutant, ['runs'], ['secrets', 'pings'])).toEqual(['open: pings']);
  expect(differencesOf(mutant, ['secrets'], [])).toEqual([
    'should have lost, but did not: runs',
    'lost, but should not have: secrets',
    'should be open, but is not: secrets',
  ]);
});
