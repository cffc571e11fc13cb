/** `npm run compare`: reads the flags, compares the programs, and prints the report. */
import { randomInt } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { isInHistory, lastRelease } from '../released/git-history.js';
import { accepted } from './accepted.js';
import { type Difference, findDifferences, type Versions } from './differences.js';
import { generateProgram } from './generator.js';
import { runProgram } from './run.js';
import { type Finding, shrink } from './shrink.js';
import { loadVersion } from './versions.js';

const usage = `Usage: npm run compare -- [options]
It exits with 1 if main loses, refuses or stalls something that the release delivers.
  --rng N           random seed of the first program; each next one adds 1 (default: random)
  --runs N          number of programs (default: 100)
  --file PATH       run this saved program instead, and print what happens in both versions
  --release COMMIT  the older version (default: the last release)
  --main COMMIT     the newer version (default: the files of this clone)
With --release, the list of accepted differences does not apply.`;

type Settings = ReturnType<typeof readSettings>;

function readSettings(args: string[], root: string) {
  const text = { type: 'string' } as const;
  const { values } = parseArgs({
    args,
    options: { rng: text, runs: text, file: text, release: text, main: text },
  });
  const { file, main, release = lastRelease(root) } = values;
  for (const commit of main === undefined ? [release] : [release, main])
    if (!isInHistory(root, commit)) throw new Error(`Git's history lacks the commit ${commit}.`);
  return {
    rng: wholeNumber(values.rng ?? `${randomInt(1e9)}`),
    runs: wholeNumber(values.runs ?? '100'),
    savedProgram: file === undefined ? undefined : readFileSync(file, 'utf8'),
    release,
    main,
    accepted: values.release === undefined ? accepted : [],
    /** The flags that a repetition needs too. */
    versionFlags: (values.release ? ` --release ${release}` : '') + (main ? ` --main ${main}` : ''),
  };
}

function wholeNumber(text: string): number {
  if (/^\d+$/.test(text)) return Number(text);
  throw new Error(`"${text}" is not a whole number.`);
}

/**
 * Returns the exit code.
 * @public scripts/compare.js imports it from the bundle.
 */
export async function compare(args: string[], root: string): Promise<number> {
  if (args.includes('--help')) {
    console.log(usage);
    return 0;
  }
  let settings: Settings;
  try {
    settings = readSettings(args, root);
  } catch (error) {
    console.error(`${(error as Error).message}\n${usage}`);
    return 2;
  }
  const comparison = new Comparison(settings, {
    release: await loadVersion(root, settings.release),
    main: await loadVersion(root, settings.main),
  });
  const { savedProgram } = settings;
  const passes = await (savedProgram === undefined
    ? comparison.search()
    : comparison.replay(savedProgram));
  return passes ? 0 : 1;
}

class Comparison {
  constructor(
    private readonly settings: Settings,
    private readonly versions: Versions,
  ) {}

  async search(): Promise<boolean> {
    const { rng, runs, release, main = 'this clone' } = this.settings;
    console.log(`Comparing ${main} with ${release} on ${runs} programs, from --rng ${rng}.`);
    const failures = new Map<number, Finding>();
    const uses = new Map(this.settings.accepted.map(([, reason]) => [reason, new Set<number>()]));
    for (let seed = rng; seed < rng + runs; seed++) {
      const program = generateProgram(seed);
      const [difference] = await findDifferences(program, this.versions, (candidate) => {
        const reason = this.reasonFor(candidate);
        if (reason !== undefined) uses.get(reason)?.add(seed);
        return reason === undefined;
      });
      if (difference === undefined) continue;
      console.log(`--rng ${seed}: ${sentenceOf(difference)}`);
      failures.set(seed, { program, difference });
    }
    for (const [reason, seeds] of uses)
      console.log(`Accepted in ${seeds.size} programs: ${reason}`);
    const [first] = failures;
    if (first !== undefined) await this.printShrunk(...first);
    console.log(`${failures.size} of ${runs} programs fail.`);
    if (failures.size > 1) console.log('To shrink another one, give its --rng with --runs 1.');
    return failures.size === 0;
  }

  async replay(program: string): Promise<boolean> {
    const release = await runProgram(program, this.versions.release, 0);
    const main = await runProgram(program, this.versions.main, 0, release);
    console.log(['=== release', ...release.story, '', '=== main', ...main.story, ''].join('\n'));
    const differences = await findDifferences(program, this.versions, () => true);
    for (const difference of differences) {
      const reason = this.reasonFor(difference);
      console.log(`${sentenceOf(difference)}${reason ? ` This is accepted: ${reason}` : ''}`);
    }
    if (differences.length === 0) console.log('Main achieves all that the release does.');
    return differences.every((difference) => this.reasonFor(difference) !== undefined);
  }

  private async printShrunk(seed: number, finding: Finding): Promise<void> {
    console.log(`Shrinking the program of --rng ${seed}, which can take minutes.`);
    const matters = (difference: Difference) => this.reasonFor(difference) === undefined;
    const { program, difference } = await shrink(finding, this.versions, matters);
    const path = `runs/compare/${seed}.js`;
    const command = `npm run compare -- --file ${path}${this.settings.versionFlags}`;
    const text = `// ${sentenceOf(difference)}\n// ${command}\n${program}`;
    mkdirSync('runs/compare', { recursive: true });
    writeFileSync(path, text);
    console.log(`\n${text}`);
  }

  private reasonFor(difference: Difference): string | undefined {
    return this.settings.accepted.find(([applies]) => applies(difference))?.[1];
  }
}

function sentenceOf({ name, instead }: Difference): string {
  return `With the release, ${name}. With main, ${instead}.`;
}
