/**
 * Reads the defaults, steps and YAML files in the grader's pages with the real schemas. The tables
 * of keys and steps must repeat the schemas' descriptions. The other tables of scenario-files.md
 * and adapter-files.md are generated: `npm run cli-docs` updates them.
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { adapterSchema, placeholders } from '@hearsay/assisted/adapters/adapter';
import { fieldMeanings } from '@hearsay/assisted/adapters/template';
import { rubricSchema } from '@hearsay/assisted/grading/rubric-file';
import type { Check } from '@hearsay/assisted/judge/check';
import { checks } from '@hearsay/assisted/judge/check-registry';
import {
  actionNames,
  manners,
  modifiersOf,
  provocations,
  scenarioSchema,
} from '@hearsay/assisted/run/scenario/scenario';
import { correctionsSchema } from '@hearsay/grader/grade/corrections';
import { parseYaml } from '@hearsay/grader/yaml/yaml-file';
import { expect, test } from 'vitest';
import { root } from './kit/folders.js';
import { codeIn, Markdown, plain } from './markdown.js';

const scenarios = new Markdown('docs/reference/scenario-files.md');
const adapters = new Markdown('docs/reference/adapter-files.md');
const guide = (name: string): Markdown => new Markdown(`docs/guides/${name}.md`);

/** The rows of one table below a heading. */
function rowsBelow(document: Markdown, heading: string, index = 0): readonly (readonly string[])[] {
  const rows = document.tablesBelow(heading)[index]?.rows ?? [];
  expect(rows.length, `"${heading}" has a table`).toBeGreaterThan(0);
  return rows;
}

/** A schema as JSON Schema describes it; only what is used here. */
interface Described {
  readonly description?: string;
  readonly properties?: Readonly<Record<string, Described>>;
  readonly items?: Described | false;
}

type Schema = Parameters<typeof parseYaml>[2];

function described(schema: Schema): Described {
  return schema.toJSONSchema({ io: 'input', unrepresentable: 'any' }) as Described;
}

/**
 * Every part of a file with its description; a point leads into a part. A part that only groups
 * others needs no description.
 */
function partsOf({ properties = {} }: Described, prefix = ''): [string, string][] {
  return Object.entries(properties).flatMap(([key, part]) => {
    const inner = partsOf(part.items || part, `${prefix}${key}.`);
    if (part.description === undefined && inner.length > 0) return inner;
    return [[`${prefix}${key}`, part.description ?? ''], ...inner];
  });
}

/** A value as a YAML file, with a text written into the place that a path leads to. */
function fileWith(value: unknown, path: readonly string[], text: string): string {
  const [key, ...rest] = path;
  if (key === undefined) return text;
  const parts = Object.entries((value ?? {}) as Readonly<Record<string, unknown>>);
  const others = parts.filter(([name]) => name !== key).map(([name, one]) => [name, fileOf(one)]);
  const inner = fileWith(parts.find(([name]) => name === key)?.[1], rest, text);
  return `{ ${[...others, [key, inner]].map((pair) => pair.join(': ')).join(', ')} }`;
}

const fileOf = (value: unknown): string => JSON.stringify(value);

/** What a file says by a schema; all that is wrong with it, if anything is. */
function read(text: string, schema: Schema): unknown {
  const result = parseYaml('file', text, schema);
  return result.ok ? result.value.value : result.error;
}

/** A default as a file would have it; a text with special characters stands in quotes. */
function asYaml(text: string): string {
  return /^(['[]|[\w. +-]*$)/.test(text) ? text : `'${text}'`;
}

/**
 * Compares a table of parts with a schema: the parts, what they say, and that nothing changes where
 * the stated default is written out. It stands in a third column, or in brackets after the meaning.
 */
function compare(
  rows: readonly (readonly string[])[],
  parts: readonly [string, string][],
  schema: Schema,
  minimal: unknown,
  prefix: readonly string[] = [],
): void {
  const cells = rows.map(([part = '', says = '', third]) => {
    const [, meaning = says, stated = third] = /^(.*) \(default: (.*)\)$/.exec(says) ?? [];
    return [part, meaning, stated];
  });
  expect(cells.map(([part = '', says]) => [plain(part), says])).toEqual(parts);
  const usual = read(fileOf(minimal), schema);
  for (const [part = '', , stated = ''] of cells) {
    const texts = codeIn(stated).map(asYaml);
    if (texts.length === 0) continue;
    const path = [...prefix, ...plain(part).split('.')];
    const file = fileWith(minimal, path, texts.length === 1 ? `${texts[0]}` : `[${texts}]`);
    expect(read(file, schema), `the default of ${part}`).toEqual(usual);
  }
}

const leastScenario = { title: 'A scenario', steps: [{ start: 'everything' }] };
const leastAdapter = { name: 'A program', seed: { run: 'seed' }, peer: { run: 'peer' } };
const leastRubric = { title: 'A rubric', items: [{ item: 'x', points: 1, 'shown-by': ['a/b'] }] };

test("scenario-files.md's table of a file is its schema, with the defaults", () => {
  const parts = partsOf(described(scenarioSchema)).filter(([part]) => !part.startsWith('steps.'));
  compare(rowsBelow(scenarios, 'Keys'), parts, scenarioSchema, leastScenario);
});

test("scenario-files.md's tables of steps have all actions and what goes with them, with examples", () => {
  const { properties = {} } = described(scenarioSchema).properties?.steps?.items || {};
  const says = (key: string): string => properties[key]?.description ?? '';
  const keyOf = (example = ''): string => plain(example).split(':')[0] as string;
  const actions = rowsBelow(scenarios, 'Steps');
  expect(actions.map(([example, ...rest]) => [keyOf(example), ...rest])).toEqual(
    actionNames.map((name) => [
      name,
      says(name),
      (modifiersOf[name] ?? []).map((modifier) => `\`${modifier}\``).join(' '),
    ]),
  );
  const modifiers = rowsBelow(scenarios, 'Steps', 1);
  const others = Object.keys(properties).filter((key) => !actionNames.some((name) => name === key));
  expect(modifiers.map(([example, meaning]) => [keyOf(example), meaning])).toEqual(
    others.map((key) => [key, says(key)]),
  );
  const lone = actions.map(([example = '']) => plain(example));
  const besides = modifiers.map(([example = '']) => {
    const owner = actions.find(([, , beside = '']) => codeIn(beside).includes(keyOf(example)));
    return `${plain(owner?.[0] ?? '')}\n    ${plain(example)}`;
  });
  for (const step of [...lone, ...besides]) {
    const file = `title: An example\nsteps:\n  - ${step}\n`;
    expect(read(file, scenarioSchema), step).toMatchObject({ title: 'An example' });
  }
});

type Meanings = readonly (readonly [name: string, meaning: string])[];

/** A page in which each table, named by its header line or its heading, has these rows. */
function withTables({ path }: Markdown, tables: Readonly<Record<string, Meanings>>): string {
  let page = readFileSync(join(root, path), 'utf8');
  for (const [start, meanings] of Object.entries(tables)) {
    const at = page.indexOf(`\n${start}\n`);
    if (at < 0) throw new Error(`${path} has no line "${start}"`);
    const rows = meanings.map(([name, meaning]) => `| \`${name}\` | ${meaning} |\n`).join('');
    const rest = page.slice(at).replace(/(?<=^\| ---.*\n)(\|.*\n)*/m, () => rows);
    page = page.slice(0, at) + rest;
  }
  return page;
}

test('the generated tables of scenario-files.md are current', async () => {
  const all: [string, Check][] = Object.entries(checks);
  const holding = (holds: Check['holds']): Meanings =>
    all.flatMap(([name, check]) => (check.holds === holds ? [[name, check.expected]] : []));
  const page = withTables(scenarios, {
    '| `manner` | the guest |': Object.entries(manners),
    '| `send` | the guest sends |': Object.entries(provocations),
    '### Expectations with a deadline': holding('once'),
    '### Expectations that hold until the end': holding('always'),
    '### Expectations that take a count': all.flatMap(([name, { takes }]) =>
      takes.count === undefined ? [] : [[name, takes.count]],
    ),
  });
  await expect(page).toMatchFileSnapshot(join(root, scenarios.path));
});

test("scenario-files.md's table of a rubric is its schema", () => {
  // Advice has the keys of an item.
  const parts = partsOf(described(rubricSchema)).filter(([part]) => !part.startsWith('advice.'));
  compare(rowsBelow(scenarios, 'Rubric keys'), parts, rubricSchema, leastRubric);
});

test("adapter-files.md's tables of an adapter are its schema, with the defaults", () => {
  const parts = partsOf(described(adapterSchema));
  // Seeds and peers are started alike; messages and log lines have tables of their own.
  const own = parts.filter(([part]) => !/^(peer|dialect|lines)\./.test(part));
  compare(rowsBelow(adapters, 'Keys'), own, adapterSchema, leastAdapter);
  const messages = partsOf(described(adapterSchema).properties?.dialect ?? {});
  const dialect = rowsBelow(adapters, 'Message formats');
  compare(dialect, messages, adapterSchema, leastAdapter, ['dialect']);
});

test('the generated tables of adapter-files.md are current', async () => {
  const inBraces = (fields: Readonly<Record<string, string>>): Meanings =>
    Object.entries(fields).map(([name, meaning]) => [`{${name}}`, meaning]);
  const logLines = partsOf(described(adapterSchema).properties?.lines ?? {});
  const page = withTables(adapters, {
    '## Fields in commands': inBraces(placeholders),
    '## Fields in templates': inBraces(fieldMeanings),
    '## Log lines': logLines
      .filter(([part]) => part.includes('.'))
      .map(([part, says]) => [part, says.replace(/^(seed|peer): /, '')]),
  });
  await expect(page).toMatchFileSnapshot(join(root, adapters.path));
});

const schemas: readonly [sign: RegExp, schema: Schema][] = [
  [/^steps:/m, scenarioSchema],
  [/^items:/m, rubricSchema],
  [/^seed:/m, adapterSchema],
  [/^/, correctionsSchema],
];

test.each(['scenarios', 'grading-a-class'].map(guide))(
  'every YAML file that $path shows can be read',
  ({ blocks }) => {
    const files = new Map<string, string>();
    for (const { info, lines } of blocks) {
      const [, more, name] = /^yaml (\+?)(\S+)$/.exec(info) ?? [];
      if (name === undefined) continue;
      files.set(name, [...(more ? [files.get(name)] : []), ...lines].join('\n'));
    }
    expect(files.size).toBeGreaterThan(0);
    for (const [name, text] of files) {
      const [, schema] = schemas.find(([sign]) => sign.test(text)) ?? [];
      expect(schema && parseYaml(name, text, schema)).toMatchObject({ ok: true });
    }
  },
);

test("adapters.md's example of an adapter is that of the reference submission", () => {
  const example = guide('adapters').blocks.find(({ lines }) => lines[0] === 'name: reference');
  const file = readFileSync(join(root, 'packages/lab/reference/adapter.yaml'), 'utf8');
  expect(example?.lines.join('\n')).toBe(file.replaceAll(/^#.*\n/gm, '').trim());
});
