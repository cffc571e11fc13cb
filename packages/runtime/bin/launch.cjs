// Runs a command from dist/. The launchers are committed, so that npm links them before the build.
// Those of seed and peer are CommonJS, which spares them the start of Node's loader of ES modules.
const { existsSync, writeSync } = require('node:fs');
const { join } = require('node:path');
const { nodeProblem } = require('./node-version.cjs');

// Linux drops a signal for the first process of a container, unless that process has a handler.
// This one stands in for the default action whenever the command has no handler of its own.
if (process.pid === 1) {
  for (const [signal, number] of Object.entries({ SIGHUP: 1, SIGINT: 2, SIGTERM: 15 })) {
    process.on(signal, () => {
      if (process.listenerCount(signal) === 1) process.exit(128 + number);
    });
  }
}

/**
 * @param {string} command
 * @param {string} [tool] its entry point in dist/tools, unless it is a node.
 */
exports.launch = (command, tool) => {
  if (process.argv.length === 3 && process.argv[2] === '--version') {
    return writeSync(1, `${require('../../../package.json').version}\n`);
  }
  const problem = nodeProblem(process.versions);
  if (problem !== undefined) refuse(command, problem);
  const bundle = tool === undefined ? 'nodes.cjs' : `tools/${tool}.js`;
  if (!existsSync(join(__dirname, '../../../dist', bundle)))
    refuse(command, 'not built yet. In the project folder, run: npm ci && npm run build');
  const { isatty } = require('node:tty');
  // Node forgets that nohup has had SIGHUP ignored. What nohup leaves is a lack of terminals.
  if (![0, 1, 2].some((file) => isatty(file))) process.on('SIGHUP', () => {});
  if (tool !== undefined) return import(`../../../dist/${bundle}`);
  return require('./compiled-nodes.cjs').runNode(command);
};

function refuse(command, problem) {
  writeSync(2, `${command}: ${problem}\n`);
  process.exit(2);
}
