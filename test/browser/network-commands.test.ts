/**
 * The page from real processes: a live network, a graded program, and a hostile folder.
 *
 * One test needs a lost point, and on a busy machine the lab rightly leaves that point open.
 * @module-tag alone
 */

import { hash } from 'node:crypto';
import { once } from 'node:events';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { writeGrade } from '@hearsay/grader/report/write-report';
import { decode, decodeFrames } from 'modern-gif';
import type { Page } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { hostileText, sampleGrade } from '../../packages/grader/test/report/sample-reports.js';
import { linked, logLine, made, started } from '../../packages/web/test/sample-logs.js';
import { root } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { commands, Program, runToEnd, runWell } from '../kit/programs.js';
import { browserPath, hasBrowser } from './browser.js';
import { dotsOf, lab, labelsOf, secondsOf, textOf, useBrowser } from './network-page.js';

/** Starts a command that serves a page, and returns the address that it prints. */
async function serve(...args: string[]) {
  const server = new Program([...commands.lab, ...args, '--web-port', '0']);
  const stop = () => server.end('SIGINT');
  onTestFinished(async () => void (await stop()));
  return { url: await server.printed(/http:\/\/127\.0\.0\.1:\d+\//), stop };
}

/** The ports of the peers on the map, clockwise from the top. */
async function orderOf(page: Page, seeds: readonly number[]): Promise<number[]> {
  const peers = [...(await labelsOf(page))]
    .map(([text, at]) => [Number.parseInt(text, 10), at] as const)
    .filter(([port]) => port > 1_000 && !seeds.includes(port));
  const mean = (axis: 'x' | 'y') => peers.reduce((sum, [, at]) => sum + at[axis], 0) / peers.length;
  const angleOf = ({ x, y }: { x: number; y: number }) =>
    (Math.atan2(x - mean('x'), mean('y') - y) + 6.5) % (2 * Math.PI);
  return peers.sort(([, a], [, b]) => angleOf(a) - angleOf(b)).map(([port]) => port);
}

describe.skipIf(!hasBrowser)('the page of real processes', () => {
  const { folder, open } = useBrowser();

  test('start --web shows a forged report and a death; new lines do not move a chosen moment, and L returns', async () => {
    const [config, logs] = [join(folder, 'config.txt'), join(folder, 'logs')];
    const ports = [await freePort(), await freePort(), await freePort()];
    writeFileSync(config, ports.map((port) => `127.0.0.1:${port}\n`).join(''));
    // The logs of an earlier network are not shown.
    mkdirSync(logs);
    writeFileSync(
      join(logs, 'peerlog_6999.txt'),
      started(6999) + logLine(6999, 1, { event: 'stopped', reason: 'SIGINT' }),
    );
    const { url, stop } = await serve('start', '--web', '--config', config, '--log-dir', logs);
    const page = await open(url);
    await textOf(page, 'h1').toBe('3 seeds, 5 peers; all connected');
    await textOf(page, '[data-action=live]').toBe('Live');
    await expect.poll(() => dotsOf(page)).not.toEqual([]);
    await textOf(page, '.narration').toContain('sent a message that reached 4 peers');
    const liveOrder = await orderOf(page, ports);
    expect(liveOrder).toHaveLength(5);
    const name = (await page.locator('.panel [data-node]').last().getAttribute('data-node')) ?? '';
    const port = name.split(':')[1];
    const forger = connect(ports[0] as number, '127.0.0.1');
    onTestFinished(() => void forger.destroy());
    await once(forger, 'connect');
    forger.write(`Dead Node:${name}:1770000000.5:127.0.0.1:7000\n`);
    await textOf(page, '.accusation').toContain(
      `False report: peer ${port} was running. The report came to seed ${ports[0]} from 127.0.0.1:${forger.localPort}. It names 127.0.0.1:7000 `,
    );
    await page.locator('[type=range]').fill('100');
    await expect.poll(() => secondsOf(page)).toBe(0.1);
    const endMs = async () => Number(await page.locator('[type=range]').getAttribute('max'));
    const beforeMs = await endMs();
    const pid = /process=(\d+)/.exec(readFileSync(join(logs, `peerlog_${port}.txt`), 'utf8'))?.[1];
    process.kill(Number(pid), 'SIGKILL');
    await expect.poll(endMs).toBeGreaterThan(beforeMs + 2_000);
    expect(await secondsOf(page)).toBe(0.1);
    await page.keyboard.press('L');
    await textOf(page, `.panel tr:has([data-node="${name}"])`).toContain('silent since');
    await textOf(page, '.accusation').toMatch(
      new RegExp(`^Correct report: peer ${port} .*removed it`),
    );
    // Its replacement has joined.
    await textOf(page, 'h1').toBe('3 seeds, 5 peers; all connected');
    expect(await stop()).toBe(0);
    await textOf(page, '[role=alert]').toContain('lab watch FOLDER');
    // Afterwards the page opens at the last moment before the shutdown.
    const later = await open((await serve('watch', logs)).url);
    await textOf(later, 'h1').toBe('3 seeds, 5 peers; all connected');
    expect((await orderOf(later, ports)).filter((one) => liveOrder.includes(one))).toEqual(
      liveOrder,
    );
  });

  test('npm run page-pictures records a map that moves, as wide as the one in the manual', async () => {
    const script = join(root, 'scripts/page-pictures.js');
    const args = [script, 'gossip.gif', '--seconds', '1', '--out', folder];
    await runWell([process.execPath, ...args], { variables: { CHROME_PATH: browserPath } });
    const frames = decodeFrames(readFileSync(join(folder, 'gossip.gif')));
    const stored = decode(readFileSync(join(root, 'docs/pictures/gossip.gif')));
    expect(frames.map(({ width }) => width)).toEqual(Array(21).fill(stored.width));
    const different = new Set(frames.map(({ data }) => hash('sha1', Buffer.from(data))));
    expect(different.size).toBeGreaterThan(10);
  });

  test('Why were points lost? The report, and the verdict in the page, lead to the moment and the log line', async () => {
    const [mine, runs, rubric] = ['mine', 'runs', 'mine/rubric.yaml'].map((name) =>
      join(folder, name),
    ) as [string, string, string];
    cpSync(join(root, 'packages/lab/reference'), mine, { recursive: true });
    cpSync(join(root, 'scenarios'), join(folder, 'scenarios'), { recursive: true });
    // This seed believes any report, as the older editions allow.
    const seed = join(mine, 'seed.py');
    writeFileSync(seed, readFileSync(seed, 'utf8').replace('review(dead_node', 'remove(dead_node'));
    writeFileSync(
      rubric,
      `title: Strict\nitems:\n  - { item: Seeds check reports, points: 4, shown-by: [forged-report/living-stay-listed] }\n`,
    );
    await lab('grade', mine, '--rubric', rubric, '--runs-dir', runs, '--quick');
    const report = await open(pathToFileURL(join(runs, 'latest/report.html')).href);
    await report.locator('.first').getByRole('link', { name: 'Seeds check reports' }).click();
    const evidence = report.locator('.outcome .log li', { hasText: 'Removed' }).first();
    const [, time, file, number, text = ''] =
      /^([\d.]+) s(\S+):(\d+): (.*) \(peer/.exec((await evidence.textContent()) ?? '') ?? [];
    expect(
      readFileSync(join(runs, `latest/forged-report/${file}`), 'utf8').split('\n')[
        Number(number) - 1
      ],
    ).toContain(text);
    await evidence.getByRole('link').click();
    await textOf(report, '.verdict [aria-current=true]').toContain(`${file}:${number} ${text}`);
    expect(Math.abs((await secondsOf(report)) - Number(time))).toBeLessThan(0.051);
    await textOf(report, '.accusation h2').toBe('False report: peer 2 was running.');

    await expect(
      lab('watch', join(runs, 'latest'), '--out', join(runs, 'latest/report.html')),
    ).rejects.toThrow('would be lost');
    const mailed = join(folder, 'mailed.html');
    cpSync(join(runs, 'latest/network.html'), mailed);
    const { url } = await serve('watch', join(runs, 'latest/forged-report'));
    for (const page of [await open(pathToFileURL(mailed).href), await open(url)]) {
      await page.locator('.verdicts button').first().click();
      await textOf(page, '.verdict').toMatch(
        /^not met living-stay-listed points 0 of 4 points for “Seeds check reports”/,
      );
      await page
        .locator('.verdict li', { hasText: `${file}:${number}` })
        .getByRole('button')
        .click();
      await expect.poll(() => secondsOf(page)).toBe(await secondsOf(report));
    }
  });

  test('markup that a graded program has sent stays text in its verdict and evidence', async () => {
    const run = join(folder, 'hostile-run');
    mkdirSync(run);
    writeGrade(gradeView(sampleGrade(hostileText)), run);
    const page = await open(
      `${pathToFileURL(join(run, 'network.html'))}#run=stopped-peer&verdict=receipts-logged`,
    );
    await textOf(page, '.verdict').toContain('</script><script>alert(1)</script>');
    expect(await page.locator('img, script').count()).toBe(2);
  });

  test('markup in the names and lines of a folder stays text, served and in a file', async () => {
    const logs = join(folder, '<img src=x onerror=alert(1)>');
    const markup = '<img/src=x/onerror=alert(3)>';
    mkdirSync(logs);
    const lines = [
      started(6001).replace('127.0.0.1:6001', markup),
      started(6001),
      linked(6001, 1, '</script><script>alert(4)</script>'),
      linked(6001, 2, '__proto__'),
      made(6001, 3, 1, hostileText),
      logLine(6001, 4, { event: 'dead-reported', peer: markup, message: hostileText }),
      `${hostileText}\n${'<b>'.repeat(1_000_000)}\n`,
    ];
    writeFileSync(
      join(logs, 'peerlog_<svg onload=alert(5)>.txt'),
      Buffer.concat([Buffer.from(lines.join('')), Buffer.from([0xff, 0xc3, 0x0a])]),
    );
    writeFileSync(join(logs, 'story.txt'), `     0.002  ${markup}\n`);
    const file = join(folder, 'hostile.html');
    await lab('watch', logs, '--out', file);
    for (const url of [pathToFileURL(file).href, (await serve('watch', logs)).url]) {
      const page = await open(
        `${url}#tab=events&all=1&node=127.0.0.1:6001&run=${encodeURIComponent(markup)}`,
      );
      await textOf(page, '.panel').toContain(
        '<script>alert(1)</script><img src=x onerror=alert(2)>',
      );
      await page.getByRole('button', { name: 'Clear' }).click();
      await textOf(page, '.accusation').toContain(markup);
      for (const tab of ['nodes', 'messages', 'events']) {
        await page.locator(`[data-tab=${tab}]`).click();
        await page.locator('.panel button').last().click();
        expect(await page.locator('body :is(img, svg, b b), script').count()).toBe(2);
      }
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByText('SVG', { exact: true }).click(),
      ]);
      expect(readFileSync(await download.path(), 'utf8')).not.toMatch(/<(img|script)/);
    }
  });
});

test.each([
  [['no-such-folder'], 'no-such-folder does not exist: name a folder with logs'],
  [
    [join(root, 'rubrics'), '--out', 'never.html'],
    'has no logs: name a folder with seedlog and peerlog files',
  ],
  [[join(root, 'rubrics'), '--out', 'peerlog_6001.txt'], 'Use a file name that ends in .html'],
])('lab watch %j exits with 2, names the remedy and writes nothing', async (args, remedy) => {
  expect(await runToEnd([...commands.lab, 'watch', ...args])).toMatchObject({
    exit: 2,
    stdout: '',
    stderr: expect.stringContaining(remedy),
  });
  expect(existsSync('never.html')).toBe(false);
});

test('the page is served on 127.0.0.1 only, also if HEARSAY_HOST is set for the nodes; a taken port is an error', async () => {
  process.env.HEARSAY_HOST = '0.0.0.0';
  onTestFinished(() => void delete process.env.HEARSAY_HOST);
  const { url, stop } = await serve('watch', join(root, 'rubrics'));
  expect((await fetch(url)).status).toBe(200);
  await expect(
    fetch(url.replace('127.0.0.1', '127.0.0.2'), { signal: AbortSignal.timeout(5_000) }),
  ).rejects.toThrow();
  const { port } = new URL(url);
  expect(
    await runToEnd([...commands.lab, 'watch', join(root, 'rubrics'), '--web-port', port]),
  ).toMatchObject({
    exit: 2,
    stderr: `lab: port ${port} is taken: choose another --web-port\n`,
  });
  expect(await stop()).toBe(0);
});
