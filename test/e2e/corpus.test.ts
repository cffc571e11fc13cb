/**
 * Repeats the simulated runs in `corpus`, each of which failed once. The known failures still fail,
 * and must break exactly the properties in their names. All run in a thread, so that a run that
 * never ends can be ended.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { knownFailuresFolder, readPlanFileName } from '@hearsay/simulator/fuzz/fuzz-plans';
import { storedPlanSchema } from '@hearsay/simulator/migrations/stored-plan';
import { type Breach, breachLines } from '@hearsay/simulator/properties/properties';
import { WorkerPool } from '@hearsay/simulator/threads/worker-pool';
import { afterAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { root } from '../kit/folders.js';

const known = `corpus/${knownFailuresFolder}`;
const stallMs = 120_000;
const pool = new WorkerPool(1, stallMs);
afterAll(() => pool.close());

/** Git keeps no empty folder, so there is none when all defects are fixed. */
function plansIn(folder: string): string[] {
  const names = existsSync(join(root, folder)) ? readdirSync(join(root, folder)) : [];
  return names.filter((name) => name !== knownFailuresFolder);
}

async function breachesOf(path: string): Promise<readonly Breach[]> {
  const plan = storedPlanSchema.parse(parse(readFileSync(join(root, path), 'utf8')));
  return (await pool.run({ plan })).outcome.breaches;
}

test.each(plansIn('corpus'))('%s holds all properties', async (file) => {
  const breaches = await breachesOf(`corpus/${file}`);
  expect(breaches.flatMap(breachLines), `npx hearsay lab sim corpus/${file}`).toEqual([]);
});

test.each(plansIn(known))('%s still fails as expected', async (file) => {
  const path = `${known}/${file}`;
  const { properties, rng } = readPlanFileName(file);
  const breaches = await breachesOf(path);
  expect(breaches, `This plan passes now. Keep it so with: git mv ${path} corpus/`).not.toEqual([]);
  const broken = [...new Set(breaches.map(({ property }) => property))].sort();
  const advice =
    'This plan fails differently now. If your change has caused no new defect, type: ' +
    `git mv ${path} ${known}/${broken.join('+')}-${rng}.yaml`;
  expect(broken, [...breaches.flatMap(breachLines), advice].join('\n')).toEqual(properties.sort());
});
