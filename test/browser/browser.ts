/** The browser is CHROME_PATH, or `chromium` on PATH; without one its tests are skipped. */
import { existsSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';

const onPath = (process.env.PATH ?? '').split(delimiter).map((folder) => join(folder, 'chromium'));
export const browserPath = process.env.CHROME_PATH || onPath.find(existsSync);

export const hasBrowser = browserPath !== undefined;
if (!hasBrowser) {
  console.warn('No chromium on PATH and no CHROME_PATH: pictures and pages are not looked at.');
}

export function launchBrowser(): Promise<Browser> {
  return chromium.launch({
    executablePath: browserPath as string,
    // As root Chromium only starts without its sandbox.
    chromiumSandbox: process.getuid?.() !== 0,
  });
}
