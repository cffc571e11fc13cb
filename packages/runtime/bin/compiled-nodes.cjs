// Runs a command of dist/nodes.cjs, the bundle of seed and peer. Compiling it is a third of a
// node's start, so the first node stores V8's compiled code for later ones.
//
// The cache lies beside the bundle. So only a user who could replace the bundle can plant code in
// it, and it disappears with the installation. V8 notices neither a damaged cache nor a changed
// source of the same length, so the file starts with a checksum of both. A node works without the
// cache, and NODE_DEBUG=hearsay prints what has happened to it.
const { createHash, randomUUID } = require('node:crypto');
const fs = require('node:fs');
const { createRequire, enableCompileCache } = require('node:module');
const { dirname, join } = require('node:path');
const { debuglog } = require('node:util');
const { Script } = require('node:vm');

const dist = join(__dirname, '../../../dist');
const bundle = join(dist, 'nodes.cjs');
const checksumBytes = 32;
/** V8 compiles a function at its first call, so a node that runs on stores a fuller cache. */
const storeAgainMs = 1_000;
const debug = debuglog('hearsay');

/** @param {'seed' | 'peer' | 'mesh'} command */
exports.runNode = (command) => {
  const file = join(
    dist,
    `${command}-${process.version}-${process.platform}-${process.arch}.cache`,
  );
  const source = fs.readFileSync(bundle);
  const cachedData = attempt(() => readCache(file, source));
  if (cachedData === undefined && !attempt(checkWritable)) {
    // Node can keep compiled code itself, but never checks who owns the folder.
    const folder = attempt(privateFolder);
    if (folder) enableCompileCache(folder);
    return require(bundle)[command]();
  }
  const code = `(function (exports, require) {${source.toString('latin1')}\n})`;
  const script = new Script(code, { filename: bundle, cachedData });
  const commands = {};
  script.runInThisContext()(commands, createRequire(bundle));
  commands[command]();
  // V8 rejects a cache that was made with other flags.
  if (script.cachedDataRejected === false) return debug('code cache: used');
  const store = () => storeCache(file, source, script);
  attempt(store);
  setTimeout(attempt, storeAgainMs, store).unref();
};

function readCache(file, source) {
  const stored = fs.readFileSync(file);
  const data = stored.subarray(checksumBytes);
  if (checksumOf(source, data).equals(stored.subarray(0, checksumBytes))) return data;
  throw new Error(`${file} is outdated or damaged`);
}

/** Other nodes may read or store the cache at the same time, so it appears in one step. */
function storeCache(file, source, script) {
  const data = script.createCachedData();
  const draft = `${file}.${randomUUID()}`;
  try {
    fs.writeFileSync(draft, Buffer.concat([checksumOf(source, data), data]), { mode: 0o644 });
    fs.renameSync(draft, file);
    debug('code cache: stored');
  } finally {
    fs.rmSync(draft, { force: true });
  }
}

function checksumOf(source, data) {
  return createHash('sha256').update(source).update(data).digest();
}

function checkWritable() {
  fs.accessSync(dist, fs.constants.W_OK);
  return true;
}

/** A temporary folder in which no other user can plant code. Throws if there is none. */
function privateFolder() {
  const temporary = fs.realpathSync(require('node:os').tmpdir());
  const user = process.geteuid?.();
  // Windows has a temporary folder for each user.
  if (user === undefined) return join(temporary, 'hearsay-code');
  const folder = join(temporary, `hearsay-code-${user}`);
  const [writableByOthers, sticky] = [0o022, 0o1000];
  for (let path = folder; path !== dirname(path); path = dirname(path)) {
    const { uid, mode } = fs.lstatSync(dirname(path));
    // In a sticky folder, only the owner of an entry can replace it.
    if ((uid !== user && uid !== 0) || (mode & writableByOthers && !(mode & sticky)))
      throw new Error(`another user can change ${dirname(path)}`);
  }
  fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
  const stats = fs.lstatSync(folder);
  if (stats.isDirectory() && stats.uid === user && (stats.mode & 0o077) === 0) return folder;
  throw new Error(`another user can change ${folder}`);
}

function attempt(work) {
  try {
    return work();
  } catch (error) {
    debug('code cache: %s', error.message);
    return undefined;
  }
}
