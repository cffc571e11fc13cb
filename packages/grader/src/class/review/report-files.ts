/**
 * Serves a student's report and logs during a review. The student's program has written into that
 * folder, so no link leads out of it, logs are plain text, and pages get an origin of their own.
 */

import { createReadStream, readdirSync, realpathSync, statSync } from 'node:fs';
import type { ServerResponse } from 'node:http';
import { basename, join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { html } from '@hearsay/common/html';
import { attempt } from '@hearsay/common/result';
import { send } from '@hearsay/web/server';
import { isInside } from '../../program/submission/submission-files.js';
import { networkPageName } from '../../report/network-page.js';
import { pageOf } from '../../report/page-parts.js';
import { pageName } from '../../report/write-report.js';

/** Each page narrows this by its own policy. */
const policy =
  "sandbox allow-scripts; default-src 'none'; script-src 'unsafe-inline'; " +
  "style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";

/** @param url begins with the name of one of the `folders`, and goes on with a path in it. */
export async function sendReportFile(
  response: ServerResponse,
  folders: readonly string[],
  url: string,
): Promise<void> {
  const [name, ...parts] = attempt(() => decodeURIComponent(url).split('/')) ?? [];
  const folder = folders.find((one) => basename(one) === name);
  const below = parts.join('/');
  const path = folder && attempt(() => realpathSync(join(folder, below)));
  const refuse = () => send(response, 404, 'text/plain', 'The results have no such file.\n');
  if (!path || !isInside(realpathSync(folder), path)) return refuse();
  response.setHeader('Content-Security-Policy', policy);
  const status = statSync(path);
  if (status.isDirectory())
    return send(response, 200, 'text/html', listing(path, `${name}/${below}`));
  if (!status.isFile()) return refuse();
  const type = [pageName, networkPageName].includes(below) ? 'text/html' : 'text/plain';
  response.writeHead(200, { 'Content-Type': `${type}; charset=utf-8` });
  // The browser may close the connection before the end of the file.
  await pipeline(createReadStream(path), response).catch(() => {});
}

function listing(folder: string, title: string): string {
  const links = readdirSync(folder, { withFileTypes: true }).map((entry) => {
    const slash = entry.isDirectory() ? '/' : '';
    const target = encodeURIComponent(entry.name) + slash;
    return html`<li><a href="./${target}">${entry.name}${slash}</a></li>`;
  });
  return pageOf({ kind: 'Logs', title, total: '' }, html`<ul>${links}</ul>`);
}
