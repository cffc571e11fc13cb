/**
 * simulator.md lists the plans, faults and properties of the simulator. e2e/documents-lab.test.ts
 * runs its commands.
 */
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { faultSchemas, parsePlan, planSchema } from '@hearsay/simulator/plans/plan';
import { properties } from '@hearsay/simulator/properties/properties';
import { expect, test } from 'vitest';
import { codeIn, Markdown, plain } from './markdown.js';

const simulator = new Markdown('docs/guides/simulator.md');

/** A schema as JSON Schema describes it; only what is used here. */
interface Described {
  readonly description?: string;
  readonly default?: unknown;
  readonly properties?: Readonly<Record<string, Described>>;
  readonly anyOf?: readonly Described[];
}

const described = (schema: { toJSONSchema(options: object): unknown }): Described =>
  schema.toJSONSchema({ io: 'input', unrepresentable: 'any' }) as Described;

/** Every part of a plan that says something of itself: its path, that, and its default. */
function partsOf({ properties: parts = {} }: Described, prefix = ''): [string, string, unknown][] {
  return Object.entries(parts).flatMap(([key, part]) => {
    const inner = part.anyOf?.find((one) => one.properties !== undefined) ?? part;
    const own: [string, string, unknown][] =
      part.description === undefined ? [] : [[prefix + key, part.description, part.default]];
    return [...own, ...partsOf(inner, `${prefix}${key}.`)];
  });
}

const rowsBelow = (heading: string) => simulator.tablesBelow(heading)[0]?.rows ?? [];

test("simulator.md's table of a plan is its schema, with the defaults", () => {
  const rows = rowsBelow('The plan').map(([part = '', says, usual = '']) => {
    const [text] = codeIn(usual);
    return [plain(part), says, text === undefined ? undefined : JSON.parse(text)];
  });
  const parts = partsOf(described(planSchema));
  const isGroup = (value: unknown) => JSON.stringify(value) === '{}';
  expect(rows).toEqual(
    parts.map(([part, says, usual]) => [part, says, isGroup(usual) ? undefined : usual]),
  );
});

test("simulator.md's table of faults has every kind, with all that goes with it", () => {
  const faults = Object.entries(faultSchemas).map(([kind, schema]) => {
    const { description, properties: parts = {} } = described(schema);
    return [kind, description, Object.keys(parts).filter((part) => part !== 'kind')];
  });
  const rows = rowsBelow('Fault types').map(([kind = '', says, parts = '']) => {
    return [plain(kind), says, codeIn(parts)];
  });
  expect(rows).toEqual(faults);
});

test("simulator.md's table of properties has all of them", () => {
  const rows = rowsBelow('Properties').map(([name = '', says]) => [plain(name), says]);
  expect(rows).toEqual(Object.entries(properties));
});

test('the plan that simulator.md shows can be played', () => {
  const shown = simulator.blocks.filter(({ info }) => info.startsWith('yaml '));
  expect(shown.length).toBeGreaterThan(0);
  for (const { lines } of shown) {
    const read = parseYaml('plan.yaml', lines.join('\n'), planSchema);
    expect(read.ok && parsePlan(read.value.value).faults.length).toBeGreaterThan(0);
  }
});
