/** The `hearsay course` command. */
import { isWholePackage } from './commands/package-kind.js';
import { runSubcommand } from './subcommands.js';

await runSubcommand(
  {
    name: 'course',
    summary: 'Sets the assignment as a course: one contract, small stages and a grader.',
    examples: {
      'course init mine --language python': 'writes the handout and a starter',
      'course test': 'tests the program in the current folder',
    },
  },
  {
    init: [
      'writes the handout, the config and a starter into a folder',
      async () => (await import('./commands/course-init.js')).initCommand,
    ],
    test: [
      'tests your seed and peer, stage by stage',
      async () => (await import('./commands/course-test.js')).testCommand,
    ],
    kit: [
      'makes what students get, without solutions or hidden stages',
      async () => (await import('./commands/course-kit.js')).kitCommand,
    ],
  },
  isWholePackage ? undefined : { name: 'kit', commands: ['init', 'test'] },
);
