/** The `lab` command, with one file in `commands/` for each subcommand. */
import { isWholePackage } from './commands/package-kind.js';
import { runSubcommand, type Subcommands } from './subcommands.js';

const subcommands: Subcommands = {
  start: [
    'starts seeds and peers, and shows them live',
    async () => (await import('./commands/start.js')).startCommand('lab start'),
  ],
  run: [
    'runs scenarios against real processes',
    async () => (await import('./commands/run.js')).runCommand,
  ],
  watch: [
    'shows a folder of logs as a network in the browser',
    async () => (await import('./commands/watch.js')).watchCommand,
  ],
  graph: [
    'starts six nodes that gossip over UDP',
    async () => (await import('./commands/graph.js')).graphCommand,
  ],
  adapt: [
    'drafts an adapter, which describes a program to the grader',
    async () => (await import('./commands/adapt.js')).adaptCommand,
  ],
  check: [
    'shows what an adapter understands of a program',
    async () => (await import('./commands/check.js')).checkCommand,
  ],
  grade: ['grades one submission', async () => (await import('./commands/grade.js')).gradeCommand],
  'grade-all': [
    'grades a class',
    async () => (await import('./commands/grade-all.js')).gradeAllCommand,
  ],
  review: [
    'lets you decide open and failed items in the browser',
    async () => (await import('./commands/review.js')).reviewCommand,
  ],
  gradescope: [
    'makes the autograder archive for Gradescope',
    async () => (await import('./commands/gradescope.js')).gradescopeCommand,
  ],
  merge: [
    'combines the results of a run that --shard has split',
    async () => (await import('./commands/merge.js')).mergeCommand,
  ],
  sim: [
    'runs and checks a simulated network',
    async () => (await import('./commands/sim.js')).simCommand,
  ],
  study: [
    'answers a question about gossip by simulations',
    async () => (await import('./commands/study.js')).studyCommand,
  ],
  soak: [
    'kills or freezes peers, and measures their removal',
    async () => (await import('./commands/soak.js')).soakCommand,
  ],
  fuzz: [
    'runs simulations with random faults',
    async () => (await import('./commands/fuzz.js')).fuzzCommand,
  ],
  'fuzz-parsers': [
    'gives random input to every parser',
    async () => (await import('./commands/fuzz-parsers.js')).fuzzParsersCommand,
  ],
  selftest: [
    'tests the grader on programs with known defects',
    async () => (await import('./commands/selftest.js')).selftestCommand,
  ],
};

const headings = {
  start: 'Run the assignment:',
  adapt: 'Grade other programs:',
  sim: 'Simulate large networks:',
  soak: 'Test Hearsay itself:',
} as const;

const examples: Record<string, string> = isWholePackage
  ? {
      'lab start': 'starts a network and shows it live',
      'lab run scenarios/gossip.yaml': 'tests a network',
      'lab soak --runs 4': 'kills peers and checks the others',
      'lab start --help': 'the flags of a command',
    }
  : { 'lab grade ../submission --rubric course/rubric.yaml': "grades by the course's rubric" };

await runSubcommand(
  {
    name: 'lab',
    summary: 'Starts, tests and grades networks of the assignment.',
    examples,
    headings,
  },
  subcommands,
  isWholePackage ? undefined : { name: 'autograder archive', commands: ['grade'] },
);
