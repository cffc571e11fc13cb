/** The `lab` command, with one file in `commands/` for each subcommand. */
import { isWholePackage } from './commands/package-kind.js';
import { type Loaders, runSubcommand } from './subcommands.js';

const loaders: Loaders = {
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

const examples: Record<string, string> = isWholePackage
  ? {
      'lab start': 'starts a network and shows it live',
      'lab run scenarios/gossip.yaml': 'tests a network',
      'lab soak --runs 4': 'kills peers and checks the others',
      'lab start --help': 'the flags of a command',
    }
  : { 'lab grade ../submission --rubric course/rubric.yaml': "grades by the course's rubric" };

await runSubcommand(
  { name: 'lab', summary: 'Starts, tests and grades networks of the assignment.', examples },
  loaders,
  isWholePackage ? undefined : { name: 'autograder archive', commands: ['grade'] },
);
