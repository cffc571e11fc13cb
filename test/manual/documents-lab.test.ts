/**
 * Follows the documents from top to bottom: writes the files that they show, types the commands in
 * `sh lab` and `sh yours` blocks, and compares the output with the block below, except for numbers.
 * `…` stands for any text. If the machine was too busy for the lab, the page is repeated alone.
 */
import { appendFileSync, cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { numberAt } from '@hearsay/lab/studies/rows';
import { expect, test } from 'vitest';
import { commandsOf, startsOwnNode } from '../document-blocks.js';
import { Session } from '../e2e/documents-harness.js';
import { root } from '../kit/folders.js';
import { type Block, documents, type Markdown } from '../markdown.js';
import { handIn, setUpCourse } from './documents-course.js';

const documentMs = 900_000;

const isTyped = (block: Block): boolean =>
  /^sh (lab|yours)$/.test(block.info) && !startsOwnNode(block);
const followed = documents().filter(({ blocks }) => blocks.some(isTyped));

/** How a command is changed so that it takes seconds. */
const shortcuts: readonly [RegExp, string][] = [
  // CI runs the first 300 plans of each kind.
  [/( fuzz .*--runs) 20/, '$1 2'],
  // Both parts of two. Exit code 1 says that a submission has no grade.
  [/^(.*)3\/20(.*)$/, 'for n in 1 2; do $1$n/2$2 || [ $? = 1 ] || exit 2; done'],
  [/-of-20$/, '-of-2'],
  // The reader's copy of the default rubric is cut down to one scenario.
  [/ grade \.\.\/mine /, '$&--rubric rubrics/2025.yaml '],
  [/^npm run bench -- (?=--)/, '$&parts '],
  [/^npm run bench (?!.*--quick).*/, '$& --quick'],
];

/** What the reader has before some commands, and what the commands must leave behind. */
interface Recipe {
  readonly command: RegExp;
  readonly prepare?: (project: string, command: string) => void;
  readonly exits?: readonly number[];
  readonly check?: (read: (path: string) => string, stdout: string) => void;
}

const recipes: readonly Recipe[] = [
  {
    command: / grade \.\.\/mine /,
    check: (_, stdout) => expect(stdout).toMatch(/ 100 +0 +0 +of 100 points\n(.+\n)*report: /),
  },
  {
    command: / grade \.\.\/submission /,
    prepare: (project, command) => {
      const [, kind] = /rubrics\/(graph|files)/.exec(command) ?? [];
      handIn(join(project, '../submission'), kind && `reference-${kind}`);
    },
    check: (_, stdout) => expect(stdout).toMatch(/ (\d+) +0 +0 +of \1 points/),
  },
  {
    // One student needs an adapter, one has brought it, and one has handed in no program.
    command: / adapt \.\.\/class$/,
    prepare: (project) => {
      rmSync(join(project, '../class/Garcia Maria/adapter.yaml'));
      // The lab waits until the program reports a killed peer.
      replaceIn(join(project, '../class/Garcia Maria/peer.py'), 'default=13', 'default=1');
      for (const name of ['adapter.yaml', 'peer.py', 'seed.py']) {
        rmSync(join(project, '../class/Okafor Ada', name));
      }
    },
    exits: [1],
    check: (read) => expect(read('../class/Garcia Maria.yaml')).toContain('run: python3 peer.py'),
  },
  { command: / grade-all (?!.*--(moodle|shard))/, exits: [1] },
  {
    command: / grade-all .*--moodle/,
    check: (read) => expect(read('runs/class-class/moodle.csv')).toContain('Submitted,100,100.00'),
  },
  {
    command: / merge /,
    exits: [1],
    check: (read) => {
      expect(read('runs/class-class/marks.csv')).toMatch(/^Garcia Maria,.*\b100\b/m);
      const report = read('runs/class-class/reports/Kim-Jun/report.html');
      expect(report, 'corrections.yaml counts').toContain('the loop sends eleven messages');
    },
  },
  {
    // With tiny sizes, a goal may be missed.
    command: / --goals$/,
    exits: [0, 1],
    check: (_, stdout) => expect(stdout).toMatch(/\bgoal/),
  },
  {
    // `npm run figures` rewrites the manual, so it gets a copy.
    command: / --out docs\//,
    prepare: (project) => {
      for (const name of ['README.md', 'docs', 'test', 'vitest.config.ts']) {
        cpSync(join(root, name), join(project, name), { recursive: true });
      }
    },
  },
  {
    // It accepts only the results of a full run.
    command: /^npm run figures$/,
    prepare: (project) => replaceIn(join(project, 'docs/benchmarks/maps.json'), 'quick', 'full'),
    check: (read) => {
      const { rows } = JSON.parse(read('docs/benchmarks/maps.json'));
      const page = read('docs/reference/performance.md');
      expect(page).toContain('maps.ts): 1 round');
      expect(page).toContain(`100,000 keys | ${numberAt(rows, 'joinMs', {})} ms`);
    },
  },
];

function replaceIn(file: string, text: string, by: string): void {
  writeFileSync(file, readFileSync(file, 'utf8').replace(text, by));
}

/** The exit code that belongs to an output: 2 for errors in files, 1 for failures. */
function exitOf(shown: readonly string[]): number {
  if (shown.some((line) => /^\S+:\d+:\d+: /.test(line))) return 2;
  return shown.some((line) => line.startsWith('FAIL')) ? 1 : 0;
}

/** A line without its numbers, unless it is about a simulated run, which repeats exactly. */
function normalized(line: string): string {
  if (/^(network|gossip|copies|files|trace|properties) {2,}/.test(line)) return line;
  const withoutTimes = line
    .replaceAll(/\d+(\.\d+)? m?s\b/g, '# s')
    // On a busy machine a failed scenario runs again, in a folder of its own.
    .replace(/-again$/, '');
  return withoutTimes.replaceAll(/\d+/g, '#').trimEnd();
}

/** The lines that the document shows and the command did not print. */
function missing(shown: readonly string[], printed: readonly string[]): string[] {
  const found = printed.map(normalized);
  return shown.filter((line) => {
    const [begin = ''] = normalized(line).split('…');
    return !found.some((one) => (line.includes('…') ? one.startsWith(begin) : one === begin));
  });
}

class BusyError extends Error {}

/** Types the commands of a block, and compares what they print with the block below it. */
async function follow(session: Session, project: string, blocks: readonly Block[], block: Block) {
  const below = blocks[blocks.indexOf(block) + 1];
  const read = (path: string): string => readFileSync(join(project, path), 'utf8');
  const commands = commandsOf(block);
  const [, written] = / --out (\S+\.yaml)$/.exec(commands.at(-1) ?? '') ?? [];
  const isOutput = below?.section === block.section && below.info === (written ? 'yaml' : '');
  const shown = isOutput && commands.length > 0 ? below.lines : [];
  const printed: string[] = [];
  for (const line of commands) {
    const recipe = recipes.find(({ command }) => command.test(line));
    recipe?.prepare?.(project, line);
    const command = shortcuts.reduce((text, [long, short]) => text.replace(long, short), line);
    const { exit, stdout, stderr, transcript } = await session.run(command, project);
    if (transcript.includes('the machine was too busy to tell')) throw new BusyError(transcript);
    printed.push(...stdout.split('\n'), ...stderr.split('\n'));
    const exits = recipe?.exits ?? [line === commands.at(-1) ? exitOf(shown) : 0];
    expect(exits, transcript).toContain(exit);
    recipe?.check?.(read, stdout);
  }
  if (written !== undefined) printed.push(...read(written).split('\n'));
  // Stand-ins give other points, and the examples in a draft depend on what the lab happens to see.
  const beginning = (line: string) => `${(written ? line.split(':')[0] : line)?.trim()}…`;
  const left =
    block.info === 'sh yours'
      ? missing(
          shown.map(beginning),
          printed.map((line) => line.trim()),
        )
      : missing(shown, printed);
  expect(left, printed.join('\n')).toEqual([]);
}

async function followPage({ blocks }: Markdown): Promise<void> {
  const session = new Session();
  try {
    const project = setUpCourse(session.folder);
    for (const block of blocks) {
      const [, more, name] = /^yaml (\+?)([^/]+)$/.exec(block.info) ?? [];
      const text = `${block.lines.join('\n')}\n`;
      if (name !== undefined) (more ? appendFileSync : writeFileSync)(join(project, name), text);
      if (isTyped(block)) await follow(session, project, blocks, block);
    }
  } finally {
    await session.end();
  }
}

const undecided = new Set<Markdown>();

test.concurrent.each(followed)(
  '$path can be followed from top to bottom',
  { timeout: documentMs },
  (page) =>
    followPage(page).catch((error) => {
      if (!(error instanceof BusyError)) throw error;
      undecided.add(page);
    }),
);

test('the pages that met a busy machine can be followed alone', {
  timeout: documentMs,
  retry: 2,
}, async () => {
  for (const page of undecided) {
    await followPage(page);
    undecided.delete(page);
  }
});
