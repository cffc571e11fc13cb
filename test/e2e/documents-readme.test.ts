/** Follows README.md with real processes. Only the ports, the folder and one interval differ. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { codeIn, Markdown } from '../markdown.js';
import { Session } from './documents-harness.js';

const readme = new Markdown('README.md');
const linesOf = (fence: string) => readme.blocks.find(({ info }) => info === fence)?.lines ?? [];
const withoutNumbers = (line: string) => line.replace(/\d+/g, 'N');

test("the README shows the seeds of the project's config.txt", () => {
  const lines = readFileSync(join(root, 'config.txt'), 'utf8').match(/^\d.+$/gm);
  expect(linesOf('text config.txt')).toEqual(lines);
});

test('after the kill, the logs have the lines and the proofs that the README shows', async () => {
  const session = new Session();
  await session.begin();
  const search = async (command: string) =>
    (await session.run(command, session.folder)).stdout.split('\n').filter((line) => line !== '');
  const nodes = [];
  for (const command of linesOf('sh terminals')) {
    const isPeer = command.includes(' peer ');
    const node = session.start(`exec ${command} ${isPeer ? '--liveness-interval 2s' : ''}`);
    nodes.push(node);
    await node.printed(/ (seed-started|majority-reached) /);
    const listings = `grep -l ' listed peer=127.0.0.1:${command.slice(-4)}' logs/seedlog_*.txt`;
    if (isPeer) await expect.poll(() => search(listings)).toHaveLength(2);
  }
  // A peer is reported only if it has answered a liveness request of its neighbor before.
  const replies = `grep 'liveness-received.*Reply.*:6003"' logs/peerlog_6001.txt`;
  await expect.poll(async () => (await search(replies)).length).toBeGreaterThan(1);
  await nodes.at(-1)?.interrupt();

  // On a busy machine, the short interval can also give a live peer a strike.
  const steps = `(${linesOf('sh after-kill').join('; ')}) | grep '=127.0.0.1:6003 ' | tail -6`;
  await expect
    .poll(async () => (await search(steps)).map(withoutNumbers))
    .toEqual(linesOf('').map(withoutNumbers));

  const rules = readme.tablesBelow('The proof of each rule')[0]?.rows ?? [];
  expect(rules).toHaveLength(14);
  for (const [rule, , file, proofs = ''] of rules) {
    expect(codeIn(proofs), rule).not.toEqual([]);
    for (const proof of codeIn(proofs)) {
      const command = `grep '] ${proof} ' logs/${file === 'both' ? '' : file}*.txt`;
      await expect.poll(() => search(command), { message: `${rule}: ${proof}` }).not.toEqual([]);
    }
  }
});
