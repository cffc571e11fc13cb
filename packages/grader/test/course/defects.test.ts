/** Each demand of the handout has a planted defect, and each such defect fails its stage. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { courseFolder, type Edition } from '../../src/grade/course-file.js';
import { defects, quotesWithoutDemand } from './defects.js';
import { courseOf, failuresOf, play, solutionWith, withVotes } from './solution.js';

/** The sentences and table rows of the contract, each with an edition that has it. */
function contractSentences(): { text: string; edition: Edition }[] {
  const handout = readFileSync(join(courseFolder, 'handout.md'), 'utf8');
  const contract = handout.split(/^## /m).find((part) => part.startsWith('The contract')) ?? '';
  const codeAndHeadings = /^The contract|```[^`]*```|^#.*|^\|.*\n\| ---.*|\*\*A.*?\*\*/gm;
  const parts = contract.replace(codeAndHeadings, '').split('<!-- ');
  return parts.flatMap((part) => {
    const edition = Number(/^\d{4}/.exec(part) ?? 2025) as Edition;
    const texts = part.replace(/^\w+ -->/, '').split(/(?<=\.)\s|(?<=\|)\n/);
    return texts
      .map((text) => ({ text: text.replace(/\s+/g, ' ').trim(), edition }))
      .filter(({ text }) => text !== '');
  });
}

const sentences = contractSentences();
const quotes = [...new Set(defects.map(({ quote }) => quote)), ...quotesWithoutDemand];
const sentencesWith = (quote: string) => sentences.filter(({ text }) => text.includes(quote));

test('every sentence of the contract has a defect, unless it demands nothing', () => {
  expect(sentences.filter(({ text }) => !quotes.some((one) => text.includes(one)))).toEqual([]);
});

test('every quotation is from exactly one sentence of the contract', () => {
  expect(quotes.filter((quote) => sentencesWith(quote).length !== 1)).toEqual([]);
});

test('every stage has a defect that it must find', () => {
  expect(new Set(defects.map(({ stage }) => stage))).toEqual(
    new Set(courseOf(2026).stages.map(({ id }) => id)),
  );
});

test.for(defects.map((defect) => [defect.stage, defect.mistake, defect] as const))(
  'the stage %s fails a program that %s',
  async ([stage, , { quote, rule, changes }]) => {
    const edition = sentencesWith(quote)[0]?.edition;
    const folder = solutionWith(...changes, ...(edition === 2026 ? [withVotes] : []));
    const reports = await play(folder, [stage], edition);
    const conversation = failuresOf(reports)[stage]?.join('\n');
    expect(reports[0]?.outcomes, conversation).toMatchObject([{ verdict: 'fail', rule }]);
    // A mistyped change would fail any stage.
    expect(JSON.stringify(reports)).not.toMatch(/(Syntax|Indentation|Name|Attribute)Error/);
  },
);
