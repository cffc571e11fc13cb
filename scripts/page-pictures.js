// `npm run page-pictures`: makes the screenshots in docs/pictures/, from the plans in
// examples/seeing/ and from a graded program. Needs Chromium: CHROME_PATH, or /usr/bin/chromium.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { chromium } from 'playwright-core';

const root = fileURLToPath(new URL('..', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'page-pictures-'));

const pictures = [
  { name: 'five', link: 't=10.6' },
  { name: 'fifty', link: 't=12&node=127.0.0.1:6040' },
  { name: 'thousand', link: 't=27', colorScheme: 'dark' },
  { name: 'split', link: 't=25&tab=seeds' },
  { name: 'false-accusation', link: 't=9.9&node=127.0.0.1:6004&tab=events' },
  { name: 'lost-message', link: 't=6.16&line=peerlog_6012.txt:36&tab=messages' },
  { name: 'verdict', link: 'run=told-seed&verdict=removed', makePage: gradeMutant },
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

const browser = await chromium.launch({
  executablePath: process.env.CHROME_PATH || '/usr/bin/chromium',
  // As root Chromium only starts without its sandbox.
  chromiumSandbox: process.getuid?.() !== 0,
});
try {
  for (const { name, link, colorScheme = 'light', makePage = simulate } of pictures) {
    const url = `${pathToFileURL(makePage(name))}#${link}`;
    const page = await browser.newPage({ viewport: { width: 1200, height: 820 }, colorScheme });
    await page.goto(url);
    await page.locator('.panel :is(li, tbody tr)').first().waitFor();
    await page.screenshot({ path: join(root, `docs/pictures/${name}.png`) });
    process.stdout.write(`docs/pictures/${name}.png\n`);
  }
} finally {
  await browser.close();
  rmSync(folder, { recursive: true });
}
