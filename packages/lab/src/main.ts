/** The `lab` command, with one file in `commands/` for each subcommand. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Command, printHelpOrError } from '@hearsay/runtime/cli/command';
import { projectFolder } from '@hearsay/runtime/project-folder';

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

/** The archive of `lab gradescope` has no node of Hearsay, and only the command `grade`. */
const isAutograder = !existsSync(join(projectFolder, 'dist/nodes.cjs'));
const isIncluded = (command: string) => !isAutograder || command === 'grade';
const gradeExample = 'lab grade ../submission --rubric course/rubric.yaml';

const typed = process.argv.slice(2);
// `lab help start` is `lab start --help`.
const args = typed[0] === 'help' ? [...typed.slice(1, 2), '--help'] : typed;
const [name = '', ...rest] = args;
const load = Object.hasOwn(loaders, name) ? loaders[name] : undefined;
if (load === undefined) {
  process.exitCode = printHelpOrError(await describeLab(), args);
} else if (isIncluded(name)) {
  process.exitCode = await (await load()).run(rest);
} else {
  const fix = `install Hearsay to use \`lab ${name}\``;
  process.stderr.write(`lab: this autograder archive has only \`lab grade\`: ${fix}\n`);
  process.exitCode = 2;
}

async function describeLab() {
  const summaries = Object.entries(loaders)
    .filter(([one]) => isIncluded(one))
    .map(async ([one, load]) => [one, (await load()).summary]);
  return {
    name: 'lab',
    summary: 'Starts, tests and grades networks of the assignment.',
    examples: isAutograder
      ? { [gradeExample]: "grades by the course's rubric" }
      : {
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
