// `npm run planted-defects`: checks that CI's plans notice serious defects. It plants each
// defect in a temporary copy of the compiled service, and runs the plans of the profile `streams`
// until one fails. The exit code is 1 if a defect survives, or if it no longer fits the code.
import './prepare.js';
import { cpSync, mkdtempDisposableSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** Each defect replaces a function of a module. `wrap` gets the true one, and returns the other. */
const defects = [
  {
    name: 'Gaps are never reported.',
    module: 'delivery/subscription-table.js',
    target: 'SubscriptionTable.prototype.report',
    wrap: () => () => {},
  },
  {
    name: 'Every gap is vague.',
    module: 'delivery/subscription-table.js',
    target: 'SubscriptionTable.prototype.report',
    wrap: (report) =>
      function (gaps) {
        const vague = [...gaps].map(([sink, gap]) => [sink, { ...gap, exact: false, topics: {} }]);
        report.call(this, new Map(vague));
      },
  },
  {
    name: 'A subscription accepts messages of any age.',
    module: 'delivery/moment.js',
    target: 'precedes',
    wrap: () => (one, other) => one.serial < other.serial,
  },
  {
    name: 'Backfill is off.',
    module: 'streams/sources.js',
    target: 'Sources.prototype.backfill',
    wrap: () => () => false,
  },
  {
    name: 'No copies are made.',
    module: 'streams/copies.js',
    target: 'Copies.prototype.require',
    wrap: () => () => {},
  },
  {
    name: 'A subscriber gives up at once.',
    module: 'streams/source.js',
    target: 'Source.prototype.mayGiveUp',
    wrap: () => () => true,
  },
];

const root = fileURLToPath(new URL('..', import.meta.url));
/** The simulator and the packages that it imports. */
const packages = ['common', 'runtime', 'seed', 'service', 'peer', 'simulator'];
const checks = readFileSync(join(root, '.ci/check'), 'utf8');
const planCount = Number(/^streams_plans=(\d+)$/m.exec(checks)[1]);

/** @returns the folder with the copies of the packages. */
function copyWith({ module, target, wrap }, folder) {
  const copies = join(folder, 'node_modules/@hearsay');
  for (const name of packages)
    for (const part of ['package.json', 'dist'])
      cpSync(join(root, 'packages', name, part), join(copies, name, part), { recursive: true });
  const file = join(copies, 'service/dist', module);
  const check = `if (typeof ${target} !== 'function') throw new Error('there is no ${target}');`;
  const code = readFileSync(file, 'utf8');
  writeFileSync(file, `${code}\n${check}\n${target} = (${wrap})(${target});\n`);
  return copies;
}

/** @returns a function that runs the plan of a random seed, and returns its first breach. */
async function loadSimulator(packagesFolder) {
  const load = (path) => import(pathToFileURL(join(packagesFolder, 'simulator/dist', path)).href);
  const { SimulationRun } = await load('simulation-run.js');
  const { randomStreamsPlan } = await load('plans/random-plan.js');
  return (rng) => {
    const run = new SimulationRun(randomStreamsPlan(rng));
    while (!run.isOver && run.breaches.length === 0) run.advance(1_000);
    return run.breaches[0];
  };
}

/** A plan that also fails without the defect proves nothing, nor does a defect that throws. */
async function hunt(defect, folder) {
  const playWithDefect = await loadSimulator(copyWith(defect, folder));
  const play = await loadSimulator(join(root, 'packages'));
  for (let rng = 1; rng <= planCount; rng += 1) {
    const breach = playWithDefect(rng);
    if (breach === undefined || play(rng) !== undefined) continue;
    if (/^(Type|Reference)Error/.test(breach.found)) throw new Error(breach.found);
    return { isCaught: true, text: `Plan ${rng} breaks ${breach.property}.` };
  }
  return { isCaught: false, text: `All ${planCount} plans pass.` };
}

using scratch = mkdtempDisposableSync(join(tmpdir(), 'hearsay-defects-'));
// The copies find the other dependencies here.
symlinkSync(join(root, 'node_modules'), join(scratch.path, 'node_modules'), 'junction');
for (const [index, defect] of defects.entries()) {
  const { isCaught, text } = await hunt(defect, join(scratch.path, `${index}`)).catch((error) => ({
    isCaught: false,
    text: `The defect does not fit the code, so update this script: ${error.message}`,
  }));
  console.log(`${isCaught ? 'caught' : 'FAILED'}  ${defect.name} ${text}`);
  if (!isCaught) process.exitCode = 1;
}
