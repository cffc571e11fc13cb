/**
 * simulator.md shows two plans, and links to the schema as the reference of all others.
 * manual/documents-lab.test.ts runs its commands.
 */
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { parsePlan, planSchema } from '@hearsay/simulator/plans/plan';
import { expect, test } from 'vitest';
import { Markdown } from './markdown.js';

const simulator = new Markdown('docs/guides/simulator.md');

test('each plan that simulator.md shows can be played', () => {
  const shown = simulator.blocks.filter(({ info }) => info.startsWith('yaml '));
  expect(shown.length).toBeGreaterThan(0);
  for (const { lines } of shown) {
    const read = parseYaml('plan.yaml', lines.join('\n'), planSchema);
    expect(read.ok && parsePlan(read.value.value).faults.length).toBeGreaterThan(0);
  }
});
