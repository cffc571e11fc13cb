// Loads dist/nodes.cjs, the bundle of seed and peer. Compiling it is a third of a node's start, so
// the build stores V8's compiled code. That fits only the Node that made it; any other compiles.
const { existsSync, readFileSync } = require('node:fs');
const { createRequire, enableCompileCache } = require('node:module');
const { join } = require('node:path');
const { Script } = require('node:vm');

const dist = join(__dirname, '../../../dist');
const bundle = join(dist, 'nodes.cjs');
const cacheFile = join(dist, `nodes-${process.version}-${process.platform}-${process.arch}.cache`);

/**
 * @param {string} source
 * @param {Buffer} [cachedData] V8 ignores it if its version or its flags differ.
 */
function compile(source, cachedData) {
  return new Script(`(function (exports, require) {${source}\n})`, {
    filename: bundle,
    cachedData,
  });
}

/** @returns {Record<string, () => void>} the commands by their names. */
function loadNodes() {
  if (!existsSync(cacheFile)) {
    // From Node 22 on, Node keeps compiled code itself, in the temporary folder.
    enableCompileCache?.();
    return require(bundle);
  }
  const commands = {};
  const script = compile(readFileSync(bundle, 'utf8'), readFileSync(cacheFile));
  script.runInThisContext()(commands, createRequire(bundle));
  return commands;
}

module.exports = { bundle, cacheFile, compile, loadNodes };
