/** The `hearsay course` command. */
import { isWholePackage } from './commands/package-kind.js';
import { runSubcommand } from './subcommands.js';

await runSubcommand(
  {
    name: 'course',
    summary: 'Sets the assignment as a course: one contract, small stages and a tester.',
    examples: {
      'course init mine --language python': 'writes the handout and a starter',
      'course test': 'tests the program in the current folder',
    },
  },
  {
    init: async () => (await import('./commands/course-init.js')).initCommand,
    test: async () => (await import('./commands/course-test.js')).testCommand,
    kit: async () => (await import('./commands/course-kit.js')).kitCommand,
  },
  isWholePackage ? undefined : { name: 'kit', commands: ['init', 'test'] },
);
