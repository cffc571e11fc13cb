/** The plan files of every release open, and mean as much of what they meant as still exists. */
import { readFileSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { ALL_LIMITS } from '../../src/all-limits.js';
import { removedLimits, renamedLimits } from '../../src/migrations/former-limits.js';
import { storedPlanSchema } from '../../src/migrations/stored-plan.js';
import { parsePlan } from '../../src/plans/plan.js';

// This row keeps the renaming under test, whatever rows the table has.
vi.mock(import('../../src/migrations/former-limits.js'), async (original) => {
  const tables = await original();
  return { ...tables, renamedLimits: { ...tables.renamedLimits, formerMax: 'peersMax' as const } };
});

test('a stored plan can name every limit that a release had', () => {
  const text = readFileSync(new URL('released-limit-names.txt', import.meta.url), 'utf8');
  const names = text.trim().split(/\s+/);
  const stored = Object.fromEntries(names.map((name, n) => [name, n + 1]));
  const { limits } = storedPlanSchema.parse({ limits: stored });
  const kept = names.filter((name) => !removedLimits.includes(name));
  expect(Object.entries(limits).sort()).toEqual(
    kept.map((name) => [renamedLimits[name] ?? name, stored[name]]).sort(),
  );
});

test('a renamed limit keeps its value, and a removed limit is dropped', () => {
  const limits = { formerMax: 5, idleStreamMs: 6, streamsMax: 7 };
  expect(storedPlanSchema.parse({ limits }).limits).toEqual({ peersMax: 5, streamsMax: 7 });
});

test('no present limit has a name that the migration would change or drop', () => {
  const formerNames = [...Object.keys(renamedLimits), ...removedLimits];
  expect(formerNames.filter((name) => name in ALL_LIMITS)).toEqual([]);
});

test.each([{}, { graph: 'ring' }, { graph: 'line', overlay: 'mesh' }] as const)(
  'the share `old` of a stored plan with %j becomes the share of classic relays',
  (shape) => {
    expect(storedPlanSchema.parse({ ...shape, agent: { old: 0.3, topics: 3 } })).toEqual(
      parsePlan({ ...shape, agent: { classic: 0.3, topics: 3 } }),
    );
  },
);

test.each([
  { transport: 'tls' },
  { transport: 'udp' },
  { overlay: 'mesh' },
  { lan: {} },
  { maps: {} },
] as const)(
  'a stored plan with %j admits no classic relays, and loses the share `old`',
  (shape) => {
    expect(storedPlanSchema.parse({ ...shape, agent: { old: 0.3 } })).toEqual(
      parsePlan({ ...shape, agent: {} }),
    );
    expect(() => parsePlan({ ...shape, agent: { classic: 0.3 } })).toThrow('classic relays need');
  },
);

test.each([
  [{ limits: { noSuchMax: 1 } }, 'limits'],
  [{ limits: { constructor: 1 } }, 'limits'],
  [{ limits: [1] }, 'limits'],
  [{ agent: { old: 'many' } }, 'agent'],
  [{ agent: 3 }, 'agent'],
])('the migration leaves the mistake in %j for the schema to report', (stored, key) => {
  expect(storedPlanSchema.safeParse(stored).error?.issues[0]?.path[0]).toBe(key);
});
