/** Opens the page of a network in a browser, as users get it from the commands. */
import { readFileSync } from 'node:fs';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { commands, runWell } from '../kit/programs.js';
import { launchBrowser } from './browser.js';

export function lab(...args: string[]) {
  return runWell([...commands.lab, ...args]);
}

/** A browser and a temporary folder for the tests of one suite. */
export function useBrowser() {
  const folder = scratchFolder();
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
  });

  /**
   * The test fails if the page throws, breaks its policy, opens a dialog or asks another origin.
   */
  async function open(url: string, options: BrowserContextOptions = {}): Promise<Page> {
    const page = await browser.newPage({ viewport: { width: 1280, height: 800 }, ...options });
    const problems: string[] = [];
    const home = url.slice(0, url.lastIndexOf('/') + 1);
    page.on('pageerror', (error) => problems.push(error.message));
    page.on('dialog', (dialog) => problems.push(`dialog: ${dialog.message()}`));
    page.on('console', (line) => /Policy|Trusted/.test(line.text()) && problems.push(line.text()));
    page.on(
      'request',
      (request) =>
        /^(blob|data):/.test(request.url()) ||
        request.url().startsWith(home) ||
        problems.push(request.url()),
    );
    onTestFinished(async () => {
      await page.close();
      expect(problems).toEqual([]);
    });
    await page.goto(url);
    await page.locator('h1', { hasNotText: 'Loading' }).waitFor();
    return page;
  }
  return { folder, open };
}

/** Waits for the text of an element, with single spaces between its parts. */
export function textOf(page: Page, selector: string) {
  const read = async () =>
    (await page.locator(selector).allInnerTexts()).join(' | ').replace(/\s+/g, ' ').trim();
  return expect.poll(read);
}

export async function save(page: Page, format: 'PNG' | 'SVG'): Promise<Buffer> {
  const [download] = await Promise.all([
    page.waitForEvent('download'),
    page.getByText(format, { exact: true }).click(),
  ]);
  return readFileSync(await download.path());
}

/** The texts of the pictures, with their places in the map. */
export async function labelsOf(page: Page): Promise<Map<string, { x: number; y: number }>> {
  const texts = `${await save(page, 'SVG')}`.matchAll(
    /<text x="([^"]+)" y="([^"]+)"[^>]*>([^<]*)</g,
  );
  return new Map([...texts].map(([, x, y, text = '']) => [text, { x: Number(x), y: Number(y) }]));
}

/** The centers of the dots that travel over the map, found in the pixels of their canvas. */
export function dotsOf(page: Page): Promise<{ x: number; y: number }[]> {
  return page.locator('.dots').evaluate((canvas) => {
    const { width, height } = canvas;
    const data = canvas.getContext('2d')?.getImageData(0, 0, width, height).data ?? [];
    const dots: { x: number; y: number }[] = [];
    // A tail is too thin to have paint on all these sides of a point.
    const sides = [-3 * width - 3, -3 * width + 3, 3 * width - 3, 3 * width + 3];
    for (let index = 0; index < width * height; index += 1) {
      if (!sides.every((side) => data[4 * (index + side) + 3] === 255)) continue;
      const [x, y] = [index % width, Math.floor(index / width)];
      if (dots.every((dot) => Math.hypot(dot.x - x, dot.y - y) > 10)) dots.push({ x, y });
    }
    return dots;
  });
}

export async function secondsOf(page: Page): Promise<number> {
  return Number.parseFloat((await page.locator('.clock b').textContent()) ?? '');
}
