/** Where a file is not valid YAML, one line says what to correct, and the correction helps. */
import { expect, test } from 'vitest';
import { z } from 'zod';
import { formatProblem } from '../../src/yaml/problem.js';
import { parseYaml } from '../../src/yaml/yaml-file.js';

const schema = z.strictObject({
  title: z.string(),
  network: z.strictObject({ seeds: z.int().optional(), peers: z.int().optional() }).optional(),
  steps: z.array(
    z.strictObject({
      start: z.string().optional(),
      expect: z.string().optional(),
      about: z.string().optional(),
      rule: z.enum(['A11', 'A12']).optional(),
      within: z.string().optional(),
    }),
  ),
});

const valid = `title: A test
network: { peers: 3 }
steps:
  - start: everything
  - expect: removed
    about: peer 2
    rule: A12
    within: 5s
  - start: peer 2
`;

function problemsOf(text: string): string[] {
  const read = parseYaml('a.yaml', text, schema);
  return read.ok ? [] : read.error.map(formatProblem);
}

test.each([
  ['a key too far left', '    rule', '   rule', '7:4: add 1 space before `rule`'],
  ['a key too far right', '    rule', '     rule', '7:6: remove 1 space before `rule`'],
  ['a key below the dash', '    about', '  about', '6:3: add 2 spaces before `about`'],
  ['the last key below the dash', '    within', '  within', '8:3: add 2 spaces before `within`'],
  ['a dash too far left', '  - start: peer', ' - start: peer', '9:2: add 1 space before the dash'],
  ['a first dash too far right', '  - start', '   - start', '4:4: remove 1 space before the dash'],
  ['a first line too far right', 'title', ' title', '1:2: remove 1 space before `title`'],
  ['a later line too far right', 'network', ' network', '2:2: remove 1 space before `network`'],
  ['a dash without its space', '- start', '-start', '4:3: write a dash and a space before `start'],
  ['a typographic dash', '- expect', '– expect', '5:3: write a dash and a space before `expect'],
  ['a colon without its space', 'rule: ', 'rule:', '7:5: write `rule: A12`'],
  ['a missing colon', 'rule: ', 'rule ', '7:5: write `rule: A12`'],
  ['an open bracket', ' }', '', '2:1: add the closing `}` at the end of this line'],
  [
    'two keys in a line',
    '\n    within',
    ', within',
    '7:5: write `within: 5s` on a line of its own',
  ],
  [
    'a step that is too far right',
    / {2}- expect.*5s/s,
    (step: string) => step.replace(/^/gm, ' '),
    '5:4: remove 1 space before the dash and in the 3 lines below',
  ],
] as const)('%s is corrected', { tags: 'slow' }, (_, part, mistake, problem) => {
  expect(problemsOf(valid)).toEqual([]);
  const problems = problemsOf(valid.replace(part, mistake as string));
  expect(problems).toEqual([expect.stringContaining(`a.yaml:${problem}`)]);
});

test('several mistakes are reported together, with the words that are wrong', () => {
  const text = valid
    .replace('title', 'titel')
    .replace('    about', '  about')
    .replace('    rule: A12', '  rule: A99');
  expect(problemsOf(text)).toEqual([
    'a.yaml:1:1: `titel` is not known here; did you mean `title`?',
    'a.yaml:6:3: add 2 spaces before `about`',
    'a.yaml:7:3: add 2 spaces before `rule`',
    'a.yaml:7:5: `rule`: write A11 or A12',
  ]);
});

test('if no correction helps, the error of the library is reported', () => {
  expect(problemsOf('title: A test\n  - start: everything\n  - start: peer 1\n')).toEqual([
    expect.stringContaining('is not valid YAML: '),
  ]);
});
