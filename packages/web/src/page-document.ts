/**
 * The HTML around the page's script. Its content security policy allows this script and this style
 * sheet by their hashes, and forbids making markup from text.
 */
import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { cssVariables, darkColors, lightColors } from './colors.js';
import type { PageData } from './model/packed-run.js';
import { pageFolder } from './page-folder.js';

export interface PageDocument {
  readonly html: string;
  readonly policy: string;
}

const generator = '<meta name="generator" content="Hearsay">';

/** @param start the first lines of a file. */
export function isSavedPage(start: string): boolean {
  return start === '' || start.includes(generator);
}

export function pageDocument({ title, runs, packedRuns }: PageData): PageDocument {
  // A run may also have its recording.
  const infos = runs.map(({ id, title, verdicts }) => ({ id, title, verdicts }));
  const script = pageFile('main.js');
  const style =
    `:root { ${cssVariables(lightColors)} }\n` +
    `@media (prefers-color-scheme: dark) { :root { ${cssVariables(darkColors)} } }\n` +
    pageFile('style.css');
  const policy = [
    "default-src 'none'",
    `script-src ${hashOf(script)}`,
    `style-src ${hashOf(style)}`,
    'img-src data:',
    ...(packedRuns === undefined ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join('; ');
  // No text of the data can end its element.
  const json = JSON.stringify({ title, runs: infos, packedRuns }).replaceAll('<', '\\u003c');
  const html = `<!doctype html>
<html lang="en"><head><meta charset="utf-8">${generator}
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta name="color-scheme" content="light dark">
<link rel="icon" href="data:,">
<title>Hearsay</title><style>${style}</style></head>
<body><noscript>This page needs JavaScript. Save the file and open it in a browser.</noscript>
<script type="application/json" id="data">${json}</script>
<script>${script}</script>
</body></html>
`;
  return { html, policy };
}

/** A script or a style sheet that was built for the browser. */
export function pageFile(name: string): string {
  return readFileSync(new URL(name, pageFolder), 'utf8');
}

/** How a content security policy allows this script or style sheet. */
export function hashOf(text: string): string {
  return `'sha256-${createHash('sha256').update(text).digest('base64')}'`;
}
