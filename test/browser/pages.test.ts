/**
 * Opens every picture and page in Chromium, and looks for overlapping texts, horizontal scrolling
 * and problems of accessibility.
 */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { classPage } from '@hearsay/grader/class/class-page';
import { rowOf } from '@hearsay/grader/class/marks-table';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { gradePage, runPage } from '@hearsay/grader/report/page';
import axe from 'axe-core';
import type { Browser, Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { playedView, samplePlayed } from '../../packages/assisted/test/guides/sample-replay.js';
import {
  report,
  sampleGrade,
  sampleReports,
} from '../../packages/grader/test/report/sample-reports.js';
import { root } from '../kit/folders.js';
import { hasBrowser, launchBrowser } from './browser.js';

const pictures = ['docs/pictures', 'docs/studies', 'docs/benchmarks'].flatMap((folder) =>
  readdirSync(join(root, folder)).flatMap((name) =>
    name.endsWith('.svg') ? [`${folder}/${name}`] : [],
  ),
);

const longName = `${'Wolfeschlegelsteinhausenbergerdorff_'.repeat(4)}final.zip`;
const names = ['Garcia Maria', 'محمد بن موسى الخوارزمي', longName];
const rows = names.map((name) => ({ ...rowOf(sampleGrade(name)), page: 'report.html' }));
const failed = { ...rowOf(sampleGrade('Wu Li')), note: 'could not be graded: no seed was found' };

const [name = '', ...oddNames] = names;
const pages: readonly (readonly [title: string, markup: string])[] = [
  ['lab run', runPage('killed-peer', sampleReports())],
  ['lab grade', gradePage(playedView(sampleGrade(name), samplePlayed()))],
  ['lab grade-all', classPage('Peer-to-peer 2025', 'Assignment of 2025', [...rows, failed])],
];
const pagesWithOddNames: typeof pages = [
  ['lab run', runPage(longName, sampleReports(longName))],
  ...oddNames.map(
    (odd) => [`lab grade ${odd.slice(0, 30)}`, gradePage(gradeView(sampleGrade(odd)))] as const,
  ),
];

// The layout does not depend on the color scheme, nor do the colors on the width.
const looks = [
  { width: 1000, colorScheme: 'light', media: 'screen' },
  { width: 1000, colorScheme: 'dark', media: 'screen' },
  { width: 360, colorScheme: 'light', media: 'screen' },
  { width: 700, colorScheme: 'dark', media: 'print' },
] as const;

describe.skipIf(!hasBrowser)('in a browser', () => {
  let browser: Browser;
  let page: Page;
  beforeAll(async () => {
    browser = await launchBrowser();
    // The pages forbid scripts, also those of this test.
    page = await browser.newPage({ bypassCSP: true });
  });
  afterAll(() => browser?.close());

  const script = readFileSync(fileURLToPath(new URL('problems.js', import.meta.url)), 'utf8');
  const problems = (): Promise<string[]> => page.evaluate(`${script}; problemsOf()`);

  async function open(markup: string): Promise<void> {
    await page.goto('about:blank');
    await page.setContent(markup.replaceAll('<details ', '<details open '));
  }

  async function show({ width, ...media }: (typeof looks)[number]): Promise<void> {
    await page.setViewportSize({ width, height: 800 });
    await page.emulateMedia(media);
  }

  test('a click on the bar opens a closed scenario, and its triangle turns', async () => {
    await page.goto('about:blank');
    await page.setContent(runPage('two', [report('first'), report('second')]));
    const openTitles = (): Promise<string[]> => page.locator('[open] h3').allTextContents();
    const triangleOf = (): Promise<string> =>
      page.evaluate(`getComputedStyle(document.querySelector('summary'), '::before').transform`);
    expect([await openTitles(), await triangleOf()]).toEqual([[], 'none']);
    await page.locator('.bar a').first().click();
    expect(await openTitles()).toHaveLength(1);
    expect(await triangleOf()).not.toBe('none');
  });

  test("a student's report begins with a summary that fits on one screen", async () => {
    await page.goto('about:blank');
    await page.setContent(gradePage(playedView(sampleGrade(name), samplePlayed())));
    await show(looks[0]);
    const { y = 0, height = Number.NaN } = (await page.locator('.first').boundingBox()) ?? {};
    expect(y + height).toBeLessThan(800);
    expect(await page.locator('.log:visible').count()).toBe(0);
    await page.locator('.first .fail a').first().click();
    expect(await page.locator('.log:visible').count()).toBe(1);
  });

  test.each(pictures)('no text in %s overlaps another or the edge', async (path) => {
    await page.goto(pathToFileURL(join(root, path)).href);
    expect(await problems()).toEqual([]);
  });

  test.each(pagesWithOddNames)('the layout of %s holds with any name', async (_, markup) => {
    await open(markup);
    for (const look of looks) {
      await show(look);
      expect(await problems(), JSON.stringify(look)).toEqual([]);
    }
  });

  test.each(pages)(
    'the page of %s is accessible on screens, phones and paper',
    async (_, markup) => {
      await open(markup);
      await page.evaluate(axe.source);
      for (const look of looks) {
        await show(look);
        const found = await page.evaluate<axe.AxeResults>('axe.run()');
        const violations = found.violations.flatMap(({ id, nodes }) =>
          nodes.map(({ target, failureSummary }) => `${id}: ${target} ${failureSummary}`),
        );
        expect([...(await problems()), ...violations], JSON.stringify(look)).toEqual([]);
      }
    },
  );
});
