// Compiles test/black-box into a temporary project that has `hearsay` installed, and runs it in
// namespaces of its own. No packet leaves them, and no process outlives this one.
//
// The test takes real processes through deploys, kills, freezes, busy spells and partitions, by the
// public API alone, while handlers and Redis clients change their subscriptions. A checker that
// shares no code with Hearsay judges their history, which is kept after a failure. The report also
// shows one member's memory over time. The test has its own helpers, so that a change in test/kit
// cannot weaken it.
import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { buildSync } from 'esbuild';

const root = fileURLToPath(new URL('..', import.meta.url));
const usage = `Usage: npm run black-box -- [options]
It needs Linux, the programs ip, setpriv and unshare, and the right to make namespaces.
  --for TIME       duration, such as 90s, 10m or 1h (default: 1m)
  --rng N          random seed of the schedule (default: random)
  --patience TIME  longest wait for a call, or for the members to catch up (default: 2m)
  --package DIR    built package to test (default: this one)
  --keep           keep the history of a run that passes, too
  --json           print the report as JSON`;

function milliseconds(time) {
  const [, number, unit] = /^([1-9]\d*)([smh])$/.exec(time) ?? [];
  if (unit === undefined) throw new Error(`"${time}" is not a duration.`);
  return number * { s: 1_000, m: 60_000, h: 3_600_000 }[unit];
}

function readSettings() {
  const text = (fallback) => ({ type: 'string', default: fallback });
  const flag = { type: 'boolean', default: false };
  const texts = { for: text('1m'), rng: text(`${randomInt(1e9)}`), patience: text('2m') };
  const options = { ...texts, package: text(root), keep: flag, json: flag, help: flag };
  try {
    const { values } = parseArgs({ options });
    const [forMs, patienceMs] = [values.for, values.patience].map(milliseconds);
    return { ...values, seed: values.rng, forMs, patienceMs };
  } catch (error) {
    console.error(`${error.message}\n${usage}`);
    process.exit(2);
  }
}

const settings = readSettings();
if (settings.help) {
  console.log(usage);
  process.exit();
}
const cwd = mkdtempSync(join(tmpdir(), 'black-box-'));
mkdirSync(join(cwd, 'node_modules'));
symlinkSync(resolve(settings.package), join(cwd, 'node_modules/hearsay'));
buildSync({
  entryPoints: ['run', 'member'].map((name) => join(root, `test/black-box/${name}.ts`)),
  outdir: cwd,
  outExtension: { '.js': '.mjs' },
  bundle: true,
  external: ['hearsay'],
  platform: 'node',
  format: 'esm',
});

const history = join(cwd, 'history.jsonl');
console.error(`Running for ${settings.for} with --rng ${settings.seed}, and writing ${history}.`);
const asRoot = process.getuid?.() === 0 ? [] : ['--map-root-user'];
const isolated = ['--pdeathsig=KILL', 'unshare', ...asRoot, '--net', '--pid', '--kill-child'];
const program = [process.execPath, 'run.mjs', JSON.stringify(settings)];
const run = spawnSync('setpriv', [...isolated, ...program], { cwd, stdio: 'inherit' });
if (run.error) console.error(`${run.error.message}\n${usage}`);
else if (run.status !== 0 || settings.keep) console.error(`The history is kept in ${history}.`);
else rmSync(cwd, { recursive: true });
process.exitCode = run.status ?? 2;
