/** No check may lack a real run that keeps its rule, or one that breaks it. */

import { expect, test } from 'vitest';
import { checkNames } from '../../src/judge/check-registry.js';
import { proofRuns, proofsOf } from '../run/proofs/proofs.js';

test.each(['pass', 'fail'] as const)('each check has a real run that must %s', (wanted) => {
  const proofs = proofRuns.flatMap(proofsOf).filter(({ verdict }) => verdict === wanted);
  const lacking = checkNames.filter((name) => proofs.every(({ check }) => check !== name));
  expect(lacking, 'add a run in packages/assisted/test/run/proofs').toEqual([]);
});
