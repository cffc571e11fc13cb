/** The `hearsay` command: all other commands under the name of the package. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { projectFolder } from '@hearsay/runtime/project-folder';

/** These talk to a running peer. */
const controlCommands = {
  members: 'lists the members of the network',
  publish: 'sends a text or a file',
  ask: 'sends a query, and prints the answers',
  monitor: 'prints messages and member changes as they come',
  map: 'reads and changes the shared maps',
  tag: "changes a running peer's tags",
  leave: 'makes a running peer leave the network',
  forget: 'lets a member with a new TLS key return',
};

const program = {
  name: 'hearsay',
  summary: 'Runs, tests and grades gossip networks.',
  examples: {
    'hearsay start': 'a live network on this machine',
    'hearsay peer --port 6010': 'one peer',
    'hearsay members': 'the members that it knows',
    'hearsay peer --help': 'the options of a command',
  },
  commands: {
    start: 'starts seeds and peers, and shows them live',
    seed: 'keeps the list of peers',
    peer: 'joins a network, sends and forwards messages',
    lab: 'runs scenarios, grades programs and simulates networks',
    course: 'starts and tests your own program, stage by stage',
    mesh: 'runs a member of an encrypted full mesh',
    secret: 'prints a new secret for a closed network',
    ...controlCommands,
  },
  headings: {
    start: 'Run the assignment:',
    lab: 'Test and grade programs:',
    mesh: 'Run an encrypted network:',
    members: 'Talk to a running peer:',
  } as const,
  options: {},
};

const typed = process.argv.slice(2);
// `hearsay help peer` is `hearsay peer --help`.
const args = typed[0] === 'help' ? [...typed.slice(1), '--help'] : typed;

if (Object.hasOwn(controlCommands, args[0] ?? '')) {
  process.argv.splice(2, typed.length, ...args);
  await import(pathToFileURL(join(projectFolder, 'dist/tools/peer-control.js')).href);
} else if (args[0] === 'course') {
  process.argv.splice(2, typed.length, ...args.slice(1));
  await import(pathToFileURL(join(projectFolder, 'dist/tools/course.js')).href);
} else if (args[0] === 'secret') {
  const { secretCommand } = await import('./secret-command.js');
  process.exitCode = await secretCommand.run(args.slice(1));
} else if (args[0] === 'start') {
  const { startCommand } = await import('./commands/start.js');
  const { exitAfterOutput } = await import('./subcommands.js');
  process.exitCode = await startCommand('hearsay start').run(args.slice(1));
  await exitAfterOutput();
} else if (Object.hasOwn(program.commands, args[0] ?? '')) {
  const [command, ...rest] = args;
  const role = command === 'mesh' ? 'peer' : `${command}`;
  const launcher = join(projectFolder, `packages/${role}/bin/${command}.js`);
  process.argv.splice(2, typed.length, ...rest);
  // By this a node knows that npm has started it, and ends with npm.
  process.env.npm_lifecycle_script &&= process.env.npm_lifecycle_script.replace('hearsay', role);
  await import(pathToFileURL(launcher).href);
} else {
  const { printHelpOrError } = await import('@hearsay/runtime/cli/command');
  process.exitCode = printHelpOrError(program, args);
}
