/**
 * Repeats the simulated runs in `corpus`, each of which failed once. The known failures still fail,
 * and must break exactly the properties in their names. All run as processes, so that a run that
 * never ends can be ended.
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { knownFailuresFolder, readPlanFileName } from '@hearsay/simulator/fuzz/fuzz-plans';
import type { Breach } from '@hearsay/simulator/properties/properties';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { Session } from './documents-harness.js';

const known = `corpus/${knownFailuresFolder}`;

/** Git keeps no empty folder, so there is none when all defects are fixed. */
function plansIn(folder: string): string[] {
  const names = existsSync(join(root, folder)) ? readdirSync(join(root, folder)) : [];
  return names.filter((name) => name !== knownFailuresFolder);
}

function simulate(path: string) {
  return new Session().run(`node packages/lab/bin/lab.js sim ${path} --json`, root);
}

test.each(plansIn('corpus'))('%s holds all properties', async (file) => {
  const { exit, transcript } = await simulate(`corpus/${file}`);
  expect(exit, transcript).toBe(0);
});

test.each(plansIn(known))('%s still fails as expected', async (file) => {
  const path = `${known}/${file}`;
  const { properties, rng } = readPlanFileName(file);
  const { exit, stdout, transcript } = await simulate(path);
  expect(exit, `This plan passes now. Keep it so with: git mv ${path} corpus/`).not.toBe(0);
  expect(exit, transcript).toBe(1);
  const breaches: Breach[] = JSON.parse(stdout).breaches;
  const broken = [...new Set(breaches.map(({ property }) => property))].sort();
  const advice =
    'This plan fails differently now. If your change has caused no new defect, type: ' +
    `git mv ${path} ${known}/${broken.join('+')}-${rng}.yaml`;
  expect(broken, `${transcript}\n${advice}`).toEqual(properties.sort());
});
