/** Opens the page of a network in a browser, as users get it from the commands. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Browser, BrowserContextOptions, Page } from 'playwright-core';
import { afterAll, beforeAll, expect, onTestFinished } from 'vitest';
import { root } from '../markdown.js';
import { launchBrowser } from './browser.js';

export const labFile = join(root, 'packages/lab/bin/lab.js');
/** The machine may be busy with other networks. */
export const patience = { timeout: 30_000 };

export function lab(...args: string[]) {
  return promisify(execFile)(process.execPath, [labFile, ...args]);
}

/** A browser and a temporary folder for the tests of one suite. */
export function useBrowser() {
  const folder = mkdtempSync(join(tmpdir(), 'network-page-'));
  let browser: Browser;
  beforeAll(async () => {
    browser = await launchBrowser();
  });
  afterAll(async () => {
    await browser?.close();
    rmSync(folder, { recursive: true, force: true });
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
  return expect.poll(read, patience);
}

export async function secondsOf(page: Page): Promise<number> {
  return Number.parseFloat((await page.locator('.clock b').textContent()) ?? '');
}
