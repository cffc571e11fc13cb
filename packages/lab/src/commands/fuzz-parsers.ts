/** `lab fuzz-parsers`: gives each parser many almost valid texts. */

import { once } from 'node:events';
import { count } from '@hearsay/common/options/builders';
import { Random } from '@hearsay/common/random';
import { interruptedCode, jsonOption } from '@hearsay/runtime/cli/command';
import { usedBytes } from '@hearsay/simulator/threads/used-memory';
import { mutate } from '../parser-fuzzing/mutate.js';
import { type Parser, removeScratchFolder } from '../parser-fuzzing/parser.js';
import { labCommand, rngOption } from './lab-command.js';

/** Maximum milliseconds per text. */
const slowMs = 100;
/** Allowed memory growth, for caches and compiled code. */
const grownBytesMax = 16_777_216;
/** Maximum characters of a failing text that are printed. */
const shownMax = 300;
/** Texts between two checks for Ctrl-C. */
const batch = 2_000;

const program = {
  name: 'lab fuzz-parsers',
  summary: 'Gives each parser many almost valid texts; none may crash it or slow it down.',
  examples: {
    'lab fuzz-parsers': '100,000 texts for each parser',
    'lab fuzz-parsers --inputs 1000000 --rng 2': 'a million other texts',
  },
  options: {
    inputs: count('--inputs N', '100000', [1, 1_000_000_000, 1_000_000], {
      help: 'number of texts for each parser; a tenth for some slow ones',
    }),
    rng: rngOption,
    json: jsonOption,
  },
};

interface ParserResult {
  readonly parser: string;
  readonly inputs: number;
  readonly taken: number;
  readonly slowestMs: number;
  readonly grownBytes: number;
  /** The first failing text, and what it did. */
  readonly harm: { readonly text: string; readonly how: string } | null;
}

const isGood = ({ harm, grownBytes }: ParserResult) => harm === null && grownBytes <= grownBytesMax;

export const fuzzParsersCommand = labCommand(program, async ({ inputs: all, rng }, cli) => {
  const signal = cli.catchInterrupt();
  const { colors } = cli.style;
  // The parsers are loaded only now, since `lab --help` loads this file.
  const { parsers } = await import('../parser-fuzzing/parsers.js');
  const nameColumns = Math.max(...parsers.map(({ name }) => name.length));
  const results: ParserResult[] = [];
  for (const parser of parsers) {
    const inputs = parser.isCostly ? Math.ceil(all / 10) : all;
    const result = await fuzzParser(parser, inputs, new Random(rng), (done) => {
      cli.progress.show(`${parser.name}: ${Math.floor((100 * done) / inputs)} %`);
      return !signal.aborted;
    }).finally(removeScratchFolder);
    if (signal.aborted) return interruptedCode;
    results.push(result);
    const sign = isGood(result) ? colors.green('passed') : colors.red('FAILED');
    const share = ((100 * result.taken) / inputs).toFixed(1).padStart(4);
    const count = String(inputs).padStart(String(all).length);
    const grown = (Math.max(0, result.grownBytes) / 1_048_576).toFixed(1);
    cli.print([
      `${sign}  ${parser.name.padEnd(nameColumns)} ${count} texts, ${share} % accepted, ` +
        `slowest ${result.slowestMs.toFixed(1)} ms, ${grown} MiB of memory`,
      ...harmLines(result),
    ]);
  }
  cli.printJson(results);
  return results.every(isGood) ? 0 : 1;
});

/** `--json` prints the whole text. */
function harmLines({ harm }: ParserResult): string[] {
  if (harm === null) return [];
  const text = JSON.stringify(harm.text);
  const more = text.length > shownMax ? `… (${harm.text.length} characters)` : '';
  return [`  ${harm.how}: ${text.slice(0, shownMax)}${more}`];
}

export async function fuzzParser(
  parser: Parser,
  inputs: number,
  random: Random,
  shouldContinue: (done: number) => boolean,
): Promise<ParserResult> {
  // The first calls compile code and fill caches, which is not growth.
  for (const sample of parser.samples) await parser.accepts(sample);
  const beforeBytes = usedBytes().all;
  let [taken, slowestMs, harm]: [number, number, ParserResult['harm']] = [0, 0, null];
  let allowedMs = 0;
  for (let done = 0; done < inputs; done += 1) {
    if (done % batch === 0) {
      await new Promise((resolve) => setImmediate(resolve));
      if (!shouldContinue(done)) break;
    }
    const sample = parser.samples[random.below(parser.samples.length)] ?? '';
    const text = mutate(sample, random);
    try {
      const startMs = performance.now();
      if (await catchingCallbacks(parser.accepts(text))) taken += 1;
      const tookMs = performance.now() - startMs;
      if (tookMs <= slowestMs) continue;
      // Other programs may have slowed the parser, so its CPU time decides.
      const ownMs = Math.min(tookMs, await leastProcessorMs(parser, [text], slowestMs));
      slowestMs = Math.max(slowestMs, ownMs);
      if (ownMs <= Math.max(slowMs, allowedMs)) continue;
      // The speed of a shared machine changes, so only a fresh measurement may fail a text.
      allowedMs = await allowanceMs(parser);
      if (ownMs > allowedMs) harm ??= { text, how: `took ${ownMs.toFixed(0)} ms` };
    } catch (error) {
      harm ??= { text, how: `threw ${error}` };
    }
  }
  const grownBytes = usedBytes().all - beforeBytes;
  return { parser: parser.name, inputs, taken, slowestMs, grownBytes, harm };
}

/** Also rejects if the parser throws in a callback, which would end the process. */
async function catchingCallbacks(result: boolean | Promise<boolean>): Promise<boolean> {
  if (typeof result === 'boolean') return result;
  const ended = new AbortController();
  const thrown = once(process, 'uncaughtException', { signal: ended.signal });
  const crash = thrown.then(([error]) => Promise.reject(error));
  return Promise.race([result, crash]).finally(() => ended.abort());
}

/** The best of three runs, or the first that takes at most `enoughMs`. */
async function leastProcessorMs(
  { accepts }: Parser,
  texts: readonly string[],
  enoughMs = 0,
): Promise<number> {
  let leastMs = Number.POSITIVE_INFINITY;
  for (let run = 0; run < 3 && leastMs > enoughMs; run += 1) {
    const before = process.cpuUsage();
    for (const text of texts) await accepts(text);
    const { user, system } = process.cpuUsage(before);
    leastMs = Math.min(leastMs, (user + system) / 1_000);
  }
  return leastMs;
}

function allowanceMs(parser: Parser): Promise<number> {
  const { samples, allowedCharacters = 0 } = parser;
  const rounds = Math.ceil(allowedCharacters / samples.join('').length);
  return leastProcessorMs(parser, Array.from({ length: rounds }, () => samples).flat());
}
