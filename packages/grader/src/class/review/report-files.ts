/**
 * Serves a student's report, logs and hand-in during a review. The student controls these folders,
 * so no link leads out of them, sources are plain text, and pages get an origin of their own.
 */

import { createReadStream, readdirSync, realpathSync, statSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { basename, extname, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { html, type Markup } from '@hearsay/common/html';
import { attempt } from '@hearsay/common/result';
import { send } from '@hearsay/web/server';
import { isInside } from '../../program/submission/submission-files.js';
import { networkPageName } from '../../report/network-page.js';
import { pageOf } from '../../report/page-parts.js';
import { pageName } from '../../report/write-report.js';
import { jsonHash } from '../saved-grading.js';
import type { Question } from './questions.js';

/** Each page narrows this by its own policy. */
const policy =
  "sandbox allow-scripts allow-downloads; default-src 'none'; script-src 'unsafe-inline'; " +
  "style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";

/** The browser shows these documents itself. */
const documentTypes: Readonly<Record<string, string>> = {
  '.pdf': 'application/pdf',
  '.png': 'image/png',
  '.jpg': 'image/jpeg',
  '.jpeg': 'image/jpeg',
};
const downloadPattern = /\.(docx?|od[tps]|rtf|pages|pptx?|xlsx?|mp4|mov|zip|tar|t?gz|rar|7z)$/i;

/** The name under which a part of a hand-in is served. No report's folder has a plus sign. */
export function handInName(path: string): string {
  return `${jsonHash(path).slice(0, 8)}+${basename(path)}`;
}

/** @param url begins with the name of a report's folder or of a hand-in. A path may follow. */
export async function sendReportFile(
  response: ServerResponse,
  questions: readonly Question[],
  url: string,
): Promise<void> {
  const [name, ...parts] = attempt(() => decodeURIComponent(url).split('/')) ?? [];
  const report = questions.find(({ folder }) => folder && basename(folder) === name)?.folder;
  const handIns = new Set(questions.flatMap(({ handIn }) => handIn.map(({ path }) => path)));
  const folder = report ?? handIns.values().find((one) => handInName(one) === name);
  const below = parts.join('/');
  const path = folder && attempt(() => realpathSync(join(folder, below)));
  const refuse = () => send(response, 404, 'text/plain', 'The results have no such file.\n');
  if (!path || !isInside(realpathSync(folder), path)) return refuse();
  response.setHeader('Content-Security-Policy', policy);
  const status = statSync(path);
  if (status.isDirectory()) {
    const header = { kind: report ? 'Logs' : 'Hand-in', title: `${basename(folder)}/${below}` };
    return send(response, 200, 'text/html', pageOf({ ...header, total: '' }, listing(path, url)));
  }
  if (!status.isFile()) return refuse();
  const isPage = report !== undefined && [pageName, networkPageName].includes(below);
  const documentType = documentTypes[extname(path).toLowerCase()];
  // A browser's viewer does not work in a sandbox, and runs no script in the page's origin.
  if (documentType) response.setHeader('Content-Security-Policy', "frame-ancestors 'none'");
  const textType = `${isPage ? 'text/html' : 'text/plain'}; charset=utf-8`;
  const otherType = downloadPattern.test(path) ? 'application/octet-stream' : textType;
  response.writeHead(200, { 'Content-Type': documentType ?? otherType });
  // The browser may close the connection before the end of the file.
  await pipeline(createReadStream(path), response).catch(() => {});
}

function listing(folder: string, url: string): Markup {
  // The address of a hand-in has no slash at its end, since it may be a single file.
  const base = url.endsWith('/') ? '.' : `./${url.split('/').at(-1)}`;
  const links = readdirSync(folder, { withFileTypes: true }).map((entry) => {
    const slash = entry.isDirectory() ? '/' : '';
    const target = encodeURIComponent(entry.name) + slash;
    return html`<li><a href="${base}/${target}">${entry.name}${slash}</a></li>`;
  });
  return html`<ul>${links}</ul>`;
}
