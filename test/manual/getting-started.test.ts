/**
 * Follows docs/learn/getting-started.md with real processes, and compares what they print with the
 * lines that the lesson shows. Only the ports and the folder differ.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Session } from '../e2e/documents-harness.js';
import { type Block, Markdown } from '../markdown.js';

const { blocks } = new Markdown('docs/learn/getting-started.md');
/** Lets a node print to its pipe what it prints to a wide terminal. */
const asInTerminal =
  'NO_COLOR=1 NODE_OPTIONS=--import=data:text/javascript,process.stdout.isTTY=true';

/** A log line without what differs between runs: its numbers, hash, paths and length of a list. */
function shapeOf(line: string): string {
  return line
    .replace(/ config=\S+/, '')
    .replace(/\b[0-9a-f]{64}\b/, 'HASH')
    .replace(/ list from .+/, ' list from SEED: PEERS')
    .replace(/\d+/g, 'N');
}

/** The shapes of the lines that the lesson shows below a block. */
function shownBelow(block: Block): string[] {
  const below = blocks[blocks.indexOf(block) + 1];
  return below?.info === '' ? below.lines.map(shapeOf) : [];
}

test('each step of the lesson prints the lines that the lesson shows', async () => {
  const [clean, seeds, peers, received, ...others] = blocks.filter(
    ({ info }) => info === 'sh lesson',
  ) as [Block, Block, Block, Block];
  expect(others, 'this test follows every step').toEqual([]);
  const session = new Session();
  const { folder } = session;
  const search = async ({ lines }: Block): Promise<string[]> => {
    const { stdout } = await session.run(lines.join('\n'), folder);
    return stdout.trim().split('\n').map(shapeOf);
  };
  try {
    await session.begin();
    expect((await session.run(`${clean.lines[0]} && mkfifo keyboard`, folder)).exit).toBe(0);

    for (const command of seeds.lines) {
      const seed = session.start(`${asInTerminal} exec ${command}`, folder);
      await seed.printed(/ seed-started /);
      expect(seed.stdout.trim().split('\n').map(shapeOf)).toEqual(shownBelow(seeds));
    }

    const terminals = [];
    for (const command of peers.lines) {
      const keyboard = terminals.length === 0 ? '--stdin <> keyboard' : '';
      const peer = session.start(`${asInTerminal} exec ${command} ${keyboard}`, folder);
      await peer.printed(/ majority-reached /);
      // Like a reader, the test starts the next peer only after the seeds have listed this one.
      const listings = `grep -l ' listed peer=127.0.0.1:${command.slice(-4)}' logs/seedlog_*.txt`;
      await expect
        .poll(async () => (await session.run(`${listings} | wc -l`, folder)).stdout.trim())
        .toBe('2');
      terminals.push(peer);
    }
    const last = terminals.at(-1) as (typeof terminals)[number];
    await expect
      .poll(() => last.stdout.split('\n').map(shapeOf))
      .toEqual(expect.arrayContaining(shownBelow(peers)));

    const typed = blocks.find(({ info }) => info === 'text typed')?.lines[0];
    writeFileSync(join(folder, 'keyboard'), `${typed}\n`);
    await expect.poll(() => search(received)).toEqual(shownBelow(received));
  } finally {
    await session.end();
  }
});
