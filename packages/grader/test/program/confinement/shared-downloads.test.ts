/** Later hand-ins get the packages of earlier ones, but nothing that a hand-in has made up. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import { folderWith } from '../../../../../test/kit/folders.js';
import { SharedDownloads } from '../../../src/program/confinement/shared-downloads.js';
import { filesBelow } from '../../../src/program/submission/program-folder.js';

// The shared files are removed at the exit of the process, which Vitest skips.
beforeEach(() => void vi.stubEnv('TMPDIR', folderWith()));
afterEach(() => void vi.unstubAllEnvs());

/** Serves `the PATH` for each path, or refuses everything with this status. */
async function mirror(status = 200) {
  const requests: string[] = [];
  const server = createServer(({ url = '' }, response) => {
    requests.push(url);
    response.writeHead(url.includes('own') ? 404 : status).end(`the ${url}`);
  });
  onTestFinished(() => void server.close());
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = `<mirrors><mirror><url>${url}/</url><mirrorOf>*</mirrorOf></mirror></mirrors>`;
  return { requests, url, settings };
}

/** The contents of the files that a hand-in with this manifest gets. */
async function receivedBy(downloads: SharedDownloads, manifest: string, settings = '') {
  const home = folderWith({ '.m2/settings.xml': settings });
  await downloads.fill(home, folderWith({ [manifest]: '' }), new AbortController().signal);
  const paths = filesBelow(home).filter((path) => !path.endsWith('settings.xml'));
  return paths.map((path) => readFileSync(join(home, path), 'utf8'));
}

const mavenCache = {
  '.m2/repository/a/own/1/own-1.jar': 'made by the hand-in',
  '.m2/repository/a/b/1/b-1.jar': 'the /a/b/1/b-1.jar',
  '.m2/repository/a/b/1/b-1.pom': 'changed by the hand-in',
  '.m2/repository/a/b/2-SNAPSHOT/b-2-SNAPSHOT.jar': 'the /a/b/2-SNAPSHOT/b-2-SNAPSHOT.jar',
};

test("Maven's files are downloaded once more, and shared only if the mirror has the same", async () => {
  const { requests, settings } = await mirror();
  const downloads = new SharedDownloads();
  await downloads.collect(folderWith(mavenCache));
  expect(await receivedBy(downloads, 'seed.py', settings)).toEqual([]);
  expect(requests).toEqual([]);
  for (const _ of [1, 2])
    expect(await receivedBy(downloads, 'pom.xml', settings)).toEqual(['the /a/b/1/b-1.jar']);
  expect(requests).toHaveLength(3);
  await downloads.collect(folderWith({ '.m2/repository/a/b/1/b-1.jar': 'changed later' }));
  expect(await receivedBy(downloads, 'pom.xml', settings)).toEqual(['the /a/b/1/b-1.jar']);
});

test('a mirror that refuses is asked only once, and the hand-in goes on without packages', async () => {
  const { requests, settings } = await mirror(429);
  const downloads = new SharedDownloads();
  await downloads.collect(folderWith(mavenCache));
  expect(await receivedBy(downloads, 'pom.xml', settings)).toEqual([]);
  expect(requests).toHaveLength(1);
});

test("Go's modules come from the first server of GOPROXY", async () => {
  vi.stubEnv('GOPROXY', `${(await mirror()).url},direct`);
  const downloads = new SharedDownloads();
  const path = 'example.org/a/@v/v1.0.0.zip';
  await downloads.collect(folderWith({ [`go/pkg/mod/cache/download/${path}`]: `the /${path}` }));
  expect(await receivedBy(downloads, 'go.mod')).toEqual([`the /${path}`]);
});

test("npm's files are shared only under their true hashes", async () => {
  const pathOf = (text: string) =>
    createHash('sha512')
      .update(text)
      .digest('hex')
      .replace(/(..)(..)/, '.npm/_cacache/content-v2/sha512/$1/$2/');
  const downloads = new SharedDownloads();
  await downloads.collect(folderWith({ [pathOf('true')]: 'true', [pathOf('other')]: 'changed' }));
  expect(await receivedBy(downloads, 'package.json')).toEqual(['true']);
});
