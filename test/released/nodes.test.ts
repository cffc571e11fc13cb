/** Seeds and peers start from the files that a release wrote, and behave as they did. */
import { X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { chmodSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { connect } from 'node:tls';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  copyOf,
  currentRelease,
  files,
  patiently,
  read,
  readJson,
  readLines,
  releases,
  releasesWith,
  run,
  startNode,
  takeFixedPorts,
} from './harness.js';
import { eventsOf, linesIn, recordOf } from './log-reader.js';

takeFixedPorts();

/** The lines of a data file or a file of known peers, without comments. */
function entriesOf(...path: string[]): string[] {
  return readLines(...path).filter((line) => !line.startsWith('#'));
}

describe.each(releases)('the keys and the known peers of %s', (release) => {
  const mesh = 'peer --overlay mesh --transport tls';
  const keyOf = (name: string) => `--key ${name}.public-test.key --cert ${name}.crt`;
  const fingerprintOf = (name: string) =>
    readJson(files, release, 'keys', `${name}.json`).fingerprint;
  const startFirst = (folder: string) =>
    startNode(`${mesh} --port 9321 ${keyOf('first')} --known-peers known`, folder);

  function keysFolder(): string {
    const folder = copyOf(release, 'keys');
    // Git does not keep this mode.
    for (const name of ['first', 'second'])
      chmodSync(join(folder, `${name}.public-test.key`), 0o600);
    return folder;
  }

  test('a peer has the same fingerprint, and finds the peer that it knew', async () => {
    const folder = keysFolder();
    const second = await startNode(`${mesh} --port 9322 ${keyOf('second')} --stdin`, folder);
    const first = await startFirst(folder);
    expect(first.started.fingerprint).toBe(fingerprintOf('first'));
    await second.printed({ event: 'neighbor', neighbor: '127.0.0.1:9321' });
    second.type('hello again');
    const signer = fingerprintOf('second');
    await first.printed({ event: 'gossip-received', text: 'hello again', signer });
    expect(first.stderr).not.toContain('known');
  });

  test('a peer refuses another key at the address that it knew', async () => {
    const folder = keysFolder();
    const stranger = await startNode(`${mesh} --port 9322`, folder);
    const first = await startFirst(folder);
    await first.printed({
      event: 'key-refused',
      peer: '127.0.0.1:9322',
      known: fingerprintOf('second'),
      fingerprint: stranger.started.fingerprint,
    });
  });
});

test('nodes have the released defaults and JSON log', async () => {
  const folder = copyOf(currentRelease, 'network');
  const released = linesIn(join(folder, 'logs')).map(recordOf);
  rmSync(join(folder, 'logs'), { recursive: true });
  const seed = await startNode('seed', folder);
  const peer = await startNode('peer --port 9311', folder);
  const killed = await startNode('peer --port 9313', folder);
  await seed.printed({ event: 'listed', peer: killed.address });
  const watcher = await startNode('peer --port 9312 --liveness-interval 300ms', folder);
  await watcher.printed({ event: 'neighbor', neighbor: killed.address });
  await watcher.printed({ event: 'gossip-made' });
  await peer.printed({ event: 'gossip-received' });
  await killed.end('SIGKILL');
  await seed.printed({ event: 'removed', peer: killed.address, reason: 'reported' });
  await watcher.printed({ event: 'neighbor-lost', neighbor: killed.address, reason: 'dead' });
  expect(await Promise.all([peer, watcher, seed].map((node) => node.end()))).toEqual([0, 0, 0]);

  for (const { started } of [seed, peer]) {
    const before = released.find(
      ({ event, address }) => event === started.event && address === started.address,
    );
    const varying = ['time', 'version', 'node', 'process', 'rng', 'dataFile'];
    const settings = Object.entries(before ?? {}).filter(([name]) => !varying.includes(name));
    expect(settings.length).toBeGreaterThan(6);
    expect(settings.map(([name]) => [name, String(started[name])])).toEqual(settings);
  }

  const records = linesIn(join(folder, 'logs')).map(recordOf);
  const eventsIn = (all: typeof records) => [
    ...new Set(all.map((one) => `${one.role} ${one.event}`)),
  ];
  expect(eventsIn(records)).toEqual(expect.arrayContaining(eventsIn(released)));
  const types = { text: String, number: Number, list: Array };
  const events = eventsOf(currentRelease);
  for (const record of records) {
    for (const [name = '', kind = ''] of events.get(record.event) ?? []) {
      if (kind.endsWith('?') && !(name in record)) continue;
      const type = types[kind.replace('?', '') as keyof typeof types];
      expect(record[name], `${name} of ${record.event}`).toEqual(expect.any(type));
    }
  }
});

describe.each(releasesWith('voting'))('the data files of the seeds of %s', (release) => {
  test('a seed lists the peers that it had, and not the one that it had removed', async () => {
    const folder = copyOf(release, 'network');
    const [key] = entriesOf(folder, 'public-test-data/seed_9301.txt');
    // These peers answer probes, but do not register.
    for (const port of [9311, 9312, 9313])
      await startNode(`peer --no-seeds --port ${port}`, folder);
    const seed = await startNode('seed --data-dir public-test-data', folder);
    for (const port of [9311, 9312])
      await seed.printed({ event: 'listed', peer: `127.0.0.1:${port}` });
    const newcomer = await startNode('peer --port 9314', folder);
    await newcomer.printed({ event: 'list' });
    const { peers } = newcomer.records.find(({ event }) => event === 'list') ?? { peers: [] };
    expect((peers as string[]).toSorted()).toEqual(
      [9311, 9312, 9314].map((port) => `127.0.0.1:${port}`),
    );
    expect(read(folder, 'public-test-data/seed_9301.txt')).toContain(key?.split(' ')[2]);
  });

  test('a seed that votes has its key, its certificate and what the majority had signed', async () => {
    const folder = copyOf(release, 'voting');
    const data = 'public-test-data/seed_9331.txt';
    const entries = entriesOf(folder, data);
    const valueIn = (lines: readonly string[], name: string) =>
      lines.find((line) => line.startsWith(`${name} `))?.split(' ')[2] ?? '';
    const flags = '--transport tls --decide majority --data-dir public-test-data';
    // It runs alone: no other seed can tell it the list, or mind the age of its certificate.
    const seed = await startNode(`seed --port 9331 ${flags} --status-interval 200ms`, folder);
    const ofOtherSeed = entriesOf(folder, 'public-test-data/seed_9332.txt');
    expect(seed.started.fingerprint).toBe(valueIn(ofOtherSeed, 'voter 127.0.0.1:9331'));
    await expect
      .poll(() => linesIn(join(folder, 'logs')).map(recordOf), patiently)
      .toContainEqual(expect.objectContaining({ event: 'seed-status', peers: ['127.0.0.1:9341'] }));

    const keys = join(files, release, 'keys');
    const [key, cert] = ['first.public-test.key', 'first.crt'].map((name) => read(keys, name));
    const client = connect({ host: '127.0.0.1', port: 9331, key, cert, rejectUnauthorized: false });
    onTestFinished(() => void client.destroy());
    await once(client, 'secureConnect');
    const stored = new X509Certificate(Buffer.from(valueIn(entries, 'own tls'), 'base64'));
    expect(client.getPeerX509Certificate()?.verify(stored.publicKey)).toBe(true);
    client.destroy();

    // A seed writes its file anew when it starts.
    await seed.end();
    for (const entry of entries) expect(read(folder, data)).toContain(entry.split(' ')[2]);
  });
});

describe('a closed network', () => {
  const closed = '--secret-file public-test.secret --network shop';
  const member = `peer ${closed} --profile lan --config config.txt --port 9315`;

  function closedFolder(release: string): string {
    const folder = copyOf(release, 'closed');
    chmodSync(join(folder, 'public-test.secret'), 0o600);
    return folder;
  }

  test.each(releasesWith('closed'))(
    'a peer has the lasting entries of its data file of %s, also after it has rewritten it',
    async (release) => {
      const folder = closedFolder(release);
      const entries = readLines(folder, 'flags.ndjson').map((line) => JSON.parse(line));
      expect(entries).toHaveLength(3);
      for (let start = 0; start < 2; start += 1) {
        const peer = await startNode(`${member} --data-dir data`, folder);
        const { stdout } = await run('hearsay map list flags --json', folder);
        expect(stdout.split('\n').map((line) => JSON.parse(line))).toMatchObject(entries);
        await peer.end('SIGKILL');
      }
    },
  );

  test('a seed and a peer serve the health checks, and each metric with its type and labels', async () => {
    const folder = closedFolder(currentRelease);
    await startNode(`seed ${closed} --http 9303`, folder);
    await startNode(`${member} --http 9317 --redis 9318 --open`, folder);
    const seriesIn = (text: string) =>
      text.replace(/version="[^"]*"/g, 'version').match(/^# TYPE .*|^hearsay_\S+/gm) ?? [];
    for (const [role, port] of Object.entries({ seed: 9303, peer: 9317 })) {
      const get = (path: string) => fetch(`http://127.0.0.1:${port}/${path}`);
      const statuses = () =>
        Promise.all(
          ['healthz', 'readyz', 'readyz?members=2'].map(async (path) => (await get(path)).status),
        );
      await expect.poll(statuses, patiently).toEqual([200, 200, 503]);
      const released = seriesIn(read(folder, `${role}-metrics.txt`));
      expect(released.length).toBeGreaterThan(20);
      expect(seriesIn(await (await get('metrics')).text())).toEqual(
        expect.arrayContaining(released),
      );
    }
  });
});
