/** The `lab` command, with one file in `commands/` for each subcommand. */
import { type Command, printHelpOrError } from '@hearsay/runtime/cli/command';

/** The commands are loaded on demand, since all of their libraries together take half a second. */
const loaders: Readonly<Record<string, () => Promise<Command>>> = {
  start: async () => (await import('./commands/start.js')).startCommand,
  watch: async () => (await import('./commands/watch.js')).watchCommand,
  run: async () => (await import('./commands/run.js')).runCommand,
  adapt: async () => (await import('./commands/adapt.js')).adaptCommand,
  check: async () => (await import('./commands/check.js')).checkCommand,
  grade: async () => (await import('./commands/grade.js')).gradeCommand,
  'grade-all': async () => (await import('./commands/grade-all.js')).gradeAllCommand,
  review: async () => (await import('./commands/review.js')).reviewCommand,
  gradescope: async () => (await import('./commands/gradescope.js')).gradescopeCommand,
  merge: async () => (await import('./commands/merge.js')).mergeCommand,
  selftest: async () => (await import('./commands/selftest.js')).selftestCommand,
  sim: async () => (await import('./commands/sim.js')).simCommand,
  study: async () => (await import('./commands/study.js')).studyCommand,
  fuzz: async () => (await import('./commands/fuzz.js')).fuzzCommand,
  'fuzz-parsers': async () => (await import('./commands/fuzz-parsers.js')).fuzzParsersCommand,
  graph: async () => (await import('./commands/graph.js')).graphCommand,
  soak: async () => (await import('./commands/soak.js')).soakCommand,
};

const typed = process.argv.slice(2);
// `lab help start` is `lab start --help`.
const args = typed[0] === 'help' ? [...typed.slice(1, 2), '--help'] : typed;
const [name = '', ...rest] = args;
const load = Object.hasOwn(loaders, name) ? loaders[name] : undefined;
process.exitCode =
  load === undefined ? printHelpOrError(await describeLab(), args) : await (await load()).run(rest);

async function describeLab() {
  const summaries = Object.entries(loaders).map(async ([one, load]) => [
    one,
    (await load()).summary,
  ]);
  return {
    name: 'lab',
    summary: 'Starts, tests and grades networks of the assignment.',
    examples: {
      'lab start': 'starts a network and shows it live',
      'lab run scenarios/gossip.yaml': 'tests a network',
      'lab soak --runs 4': 'kills peers and checks the others',
      'lab start --help': 'the flags of a command',
    },
    commands: Object.fromEntries(await Promise.all(summaries)),
    options: {},
  };
}

// Node 20 sometimes waits forever in a busy loop for connections that were reset while they closed.
// So the process exits here, after its output has been written.
const outputs = [process.stdout, process.stderr];
// If a reader has gone (`| head`), there is nothing left to wait for, and the exit code stays.
for (const out of outputs) out.on('error', () => {});
await Promise.all(outputs.map((out) => new Promise((resolve) => out.write('', resolve))));
process.exit();
