/** The other systems are named as they were started, with their versions. */
import { benchmarks } from '@hearsay/bench/benchmarks';
import { missingRequirementOf, versionsIn } from '@hearsay/bench/installed';
import { serfFigures } from '@hearsay/bench/systems/serf';
import { expect, test } from 'vitest';

test.each(['processes', 'detection', 'rest'])('%s measures both profiles of serf', (name) => {
  const values = benchmarks[name]?.points('full').flatMap((point) => Object.values(point));
  expect(values).toEqual(expect.arrayContaining(['serf', 'serf -profile=local']));
});

test('an answer has a figure for each measured profile of serf', () => {
  const rows = [{ system: 'serf' }, { system: 'serf -profile=local' }];
  const figureOf = (system: string) => `${system.length} ms`;
  expect(serfFigures(rows, figureOf)).toBe('serf: 4 ms, serf -profile=local: 19 ms');
  expect(serfFigures(rows.slice(0, 1), figureOf)).toBe('serf: 4 ms');
});

test('only measured systems are listed with their versions', () => {
  expect(versionsIn([{ system: 'hearsay', nodes: 50, lost: null }])).toEqual([]);
  const [gossipsub, ...others] = versionsIn([
    { system: 'gossipsub, signed' },
    { system: 'hearsay' },
  ]);
  expect(gossipsub).toMatch(/^gossipsub \d+\.\d+\.\d+$/);
  expect(others).toEqual([]);
});

test('a trial of Hearsay alone needs nothing installed', () => {
  expect(missingRequirementOf({ system: 'hearsay, no log', nodes: 50 })).toBeUndefined();
});

test.each([
  [{ program: 'serf -profile=local' }, 'serf'],
  [{ system: 'redis' }, 'redis-server'],
  [{ system: 'nats', nodes: 50 }, 'nats-server'],
])('a missing program is named with the command that installs it: %o', (point, program) => {
  expect(missingRequirementOf(point, import.meta.dirname)).toBe(
    `the program ${program} (Debian: apt-get install ${program})`,
  );
});
