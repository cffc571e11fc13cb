/**
 * Proves the comparison on history. 0.3.0 had two regressions that all other checks had missed. The
 * programs run in the order of their seeds, and this test only recognizes what they find.
 */
import { expect, test } from 'vitest';
import { root, scratchFolder } from '../kit/folders.js';
import { isInHistory } from '../released/git-history.js';
import { type Difference, findDifferences } from './differences.js';
import { generateProgram } from './generator.js';
import { runProgram } from './run.js';
import { loadVersion } from './versions.js';

const [version020, version030] = ['fcae024f', 'edbd10c8'];
const programsMax = 1_000;

const regressions = {
  /** `unsubscribe` discards the messages that a loop has yet to read. */
  'dropped jobs'({ name, kind, release }: Difference): boolean {
    const [, me, text] = /^(\S+) gets "(.+)" in its loop$/.exec(name) ?? [];
    const lineOf = (event: string) => release.story.findIndex((line) => line.includes(event));
    const whileQueued = release.story.slice(lineOf(`completes publish(${text})`), lineOf(name));
    return kind === 'message' && whileQueued.join().includes(`${me} calls unsubscribe`);
  },
  /** A member restarts after its contact has ended, and the others never dial it. */
  'a member that stays alone'({ name, release, main }: Difference): boolean {
    const me = /^(\S+) sees the member/.exec(name)?.[1];
    const life = main.lives.find((one) => one.me === me);
    const inspection = release.achievements.get(name);
    if (life === undefined || inspection === undefined || life.me.endsWith('#1')) return false;
    return life.firstNeighborAtMs > inspection.atMs;
  },
};

test('with 0.2.0 as the release and 0.3.0 as main, it finds the dropped jobs and the member that stays alone', {
  timeout: 1_800_000,
}, async ({ skip }) => {
  for (const commit of [version020, version030])
    skip(!isInHistory(root, commit), `Git's history lacks the commit ${commit}`);
  const load = (commit?: string) => loadVersion(root, commit, scratchFolder());
  const versions = { release: await load(version020), main: await load(version030) };
  const today = await load();
  const unfound = new Map(Object.entries(regressions));
  for (let rng = 1; rng <= programsMax && unfound.size > 0; rng++) {
    const program = generateProgram(rng);
    const differences = await findDifferences(program, versions, () => true);
    for (const [regression, isShownBy] of unfound) {
      const difference = differences.find(isShownBy);
      if (difference === undefined) continue;
      // Both regressions are fixed, so a difference that remains today has another cause.
      const { achievements } = await runProgram(program, today, 0, difference.release);
      if (!achievements.has(difference.name)) continue;
      console.log(`--rng ${rng} finds ${regression}: ${difference.name}`);
      unfound.delete(regression);
    }
  }
  expect([...unfound.keys()]).toEqual([]);
});
