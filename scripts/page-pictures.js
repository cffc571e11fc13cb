// `npm run page-pictures`: makes the screenshots and the recording in docs/pictures/, from the
// plans in examples/seeing/ and from a graded program. `npm run page-pictures -- gossip.gif` makes
// only the named files, `--out DIR` writes them into another folder, and `--seconds N` sets the
// length of the recording. Needs Chromium: CHROME_PATH, or /usr/bin/chromium.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, parse, relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { decode } from 'fast-png';
import { encode } from 'modern-gif';
import { chromium } from 'playwright-core';

const root = fileURLToPath(new URL('..', import.meta.url));
const { values, positionals } = parseArgs({
  options: {
    out: { type: 'string', default: join(root, 'docs/pictures') },
    seconds: { type: 'string', default: '17.9' },
  },
  allowPositionals: true,
});
using scratch = mkdtempDisposableSync(join(tmpdir(), 'page-pictures-'));
const folder = scratch.path;

const pictures = [
  { file: 'gossip.gif', link: 't=16.8', viewport: { width: 700, height: 900 }, take: record },
  { file: 'five.png', link: 't=9', take: playAndShoot },
  { file: 'lost-message.png', link: 't=6.16&line=peerlog_6012.txt:36&tab=messages' },
  { file: 'verdict.png', link: 'run=told-seed&verdict=removed', makePage: gradeMutant },
];

function lab(...args) {
  const { status } = spawnSync(process.execPath, [join(root, 'scripts/lab.js'), ...args], {
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  if (status !== 0) throw new Error(`lab ${args.join(' ')} has failed`);
}

function simulate(name) {
  const [logs, file] = [join(folder, name), join(folder, `${name}.html`)];
  lab('sim', join(root, `examples/seeing/${name}.yaml`), '--trace', logs);
  lab('watch', logs, '--out', file);
  return file;
}

/** The reference submission, with a seed that removes no peer. */
function gradeMutant() {
  const [submission, runs] = [join(folder, 'submission'), join(folder, 'runs')];
  cpSync(join(root, 'packages/lab/reference'), submission, { recursive: true });
  const seed = join(submission, 'seed.py');
  writeFileSync(seed, readFileSync(seed, 'utf8').replace('self.review(dead_node[1])', 'pass'));
  lab('grade', submission, '--quick', '--runs-dir', runs);
  return join(runs, 'latest/network.html');
}

async function playAndShoot(page) {
  await page.keyboard.press('Space');
  await page.clock.runFor(1_500);
  return page.screenshot();
}

/** Plays the page, and takes the map with its narration as a GIF that loops. */
async function record(page) {
  // The page draws every 16 ms, and a GIF counts in steps of 10 ms.
  const [lengthMs, stepMs, delay] = [1_000 * Number(values.seconds), 48, 50];
  const clip = await page.locator('.map').boundingBox();
  const frames = [];
  await page.keyboard.press('Space');
  for (let ms = 0; ms < lengthMs; ms += stepMs) {
    await page.clock.runFor(stepMs);
    frames.push({ ...withAlpha(decode(await page.screenshot({ clip }))), delay });
  }
  const [{ width, height }] = frames;
  return Buffer.from(await encode({ width, height, frames, maxColors: 127 }));
}

function withAlpha({ width, height, channels, data }) {
  const rgba = new Uint8ClampedArray(4 * width * height).fill(255);
  for (let index = 0; index < rgba.length; index += 1)
    if (index % 4 < 3) rgba[index] = data[channels * (index >> 2) + (index % 4)];
  return { width, height, data: rgba };
}

async function draw(browser, picture) {
  const { file, link, makePage = simulate, take = (page) => page.screenshot() } = picture;
  const page = await browser.newPage({
    viewport: picture.viewport ?? { width: 1200, height: 820 },
  });
  // The page's time passes only when this script says so, so each run gives the same frames.
  await page.clock.install({ time: 0 });
  await page.goto(`${pathToFileURL(makePage(parse(file).name))}#${link}`);
  await page.locator('.panel :is(li, tbody tr)').first().waitFor();
  await page.clock.pauseAt(600_000);
  const path = join(values.out, file);
  writeFileSync(path, await take(page));
  process.stdout.write(`${relative('.', path)}\n`);
}

const files = pictures.map(({ file }) => file);
const wanted = positionals.length > 0 ? positionals : files;
await using browser = await chromium.launch({
  executablePath: process.env.CHROME_PATH || '/usr/bin/chromium',
  // As root Chromium only starts without its sandbox.
  chromiumSandbox: process.getuid?.() !== 0,
});
for (const file of wanted) {
  if (!files.includes(file)) throw new Error(`${file} is not one of ${files.join(', ')}`);
  await draw(browser, pictures[files.indexOf(file)]);
}
