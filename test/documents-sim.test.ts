/**
 * simulator.md shows one plan, and links to the schema as the reference of all others.
 * e2e/documents-lab.test.ts runs its commands.
 */
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { faultSchemas, parsePlan, planSchema } from '@hearsay/simulator/plans/plan';
import { expect, test } from 'vitest';
import { Markdown } from './markdown.js';

const simulator = new Markdown('docs/guides/simulator.md');

/** A schema as JSON Schema describes it; only what is used here. */
interface Described {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Described>>;
  readonly anyOf?: readonly Described[];
}

const described = (schema: { toJSONSchema(options: object): unknown }): Described =>
  schema.toJSONSchema({ io: 'input', unrepresentable: 'any' }) as Described;

/** The paths of all keys that have no description. */
function undescribedIn({ properties = {} }: Described, prefix = ''): string[] {
  return Object.entries(properties).flatMap(([key, part]) => {
    // A group that may be null is the first of two choices.
    const inner = part.anyOf?.[0] ?? part;
    const own = part.description === undefined ? [prefix + key] : [];
    return [...own, ...undescribedIn(inner, `${prefix}${key}.`)];
  });
}

test('the schema describes every key of a plan and every kind of fault', () => {
  expect(undescribedIn(described(planSchema))).toEqual([]);
  const faults = Object.entries(faultSchemas);
  expect(faults.filter(([, schema]) => schema.description === undefined)).toEqual([]);
});

test('the plan that simulator.md shows can be played', () => {
  const shown = simulator.blocks.filter(({ info }) => info.startsWith('yaml '));
  expect(shown.length).toBeGreaterThan(0);
  for (const { lines } of shown) {
    const read = parseYaml('plan.yaml', lines.join('\n'), planSchema);
    expect(read.ok && parsePlan(read.value.value).faults.length).toBeGreaterThan(0);
  }
});
