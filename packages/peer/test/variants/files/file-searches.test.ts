/** File searches: they reach all providers, visit each node once, and end. */

import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { decodeFileMessage, type FileMessage } from '../../../src/variants/files/file-message.js';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';
import { RawFileClient } from '../../helpers/raw-file-client.js';

const contents = Buffer.from('hello');
const clientAddress = { ip: '127.0.0.1', port: 9_000 };

/** Records all searches from now on, with their route. */
function recordSearches(cluster: TestCluster): { route: string; hops: number | undefined }[] {
  const seen: { route: string; hops: number | undefined }[] = [];
  cluster.simulator.tapDatagrams((from, to, bytes) => {
    const message = decodeFileMessage(bytes);
    if (message.ok && message.value.msgtype === 'search') {
      seen.push({ route: `${from} ${to}`, hops: message.value.hops });
    }
  });
  return seen;
}

/** A ring of peers that all know each other. */
function ringOfPeers(count: number): TestCluster {
  const cluster = new TestCluster();
  for (let n = 0; n < count; n += 1) cluster.startSharing(5_001 + n, n === 0 ? [] : [5_000 + n]);
  cluster.simulator.run({ forMs: 10_000 });
  return cluster;
}

test('a node without the file forwards a search, and the answer returns', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]).put('far.txt', contents);
  cluster.simulator.run({ forMs: 2_000 });
  const client = new RawFileClient(cluster, clientAddress);
  expect(client.request(5001, { msgtype: 'search', filename: 'far.txt' })).toMatchObject([
    { msgtype: 'searchresult', atpeer: cluster.addressOf(5002) },
  ]);
  expect(recordsOf(cluster.peerAt(5001), 'search-passed')).toMatchObject([
    { file: 'far.txt', peers: 1, from: '127.0.0.1:9000' },
  ]);
});

test('a search for all providers does not say that the file is missing at its sender', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001).put('near.txt', contents);
  const client = new RawFileClient(cluster, clientAddress);
  client.request(5001, { msgtype: 'search', filename: 'near.txt', searchid: 'a', hops: 1 });
  expect(recordsOf(cluster.peerAt(5001), 'search-passed')).toEqual([]);
});

test('a node answers from its own memory of earlier answers for a minute', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]).put('far.txt', contents);
  cluster.simulator.run({ forMs: 2_000 });
  const client = new RawFileClient(cluster, clientAddress);
  client.request(5001, { msgtype: 'search', filename: 'far.txt' });
  const searches = recordSearches(cluster);
  expect(client.request(5001, { msgtype: 'search', filename: 'far.txt' })).toHaveLength(1);
  expect(searches).toHaveLength(1); // The client's own search.
  cluster.simulator.run({ forMs: FILE_LIMITS.knownProviderMs });
  client.request(5001, { msgtype: 'search', filename: 'far.txt' });
  expect(searches).toHaveLength(3);
});

test('a search uses each connection once, however dense the network, and ends', {
  tags: 'slow',
}, () => {
  const cluster = ringOfPeers(8);
  const searches = recordSearches(cluster);
  const client = new RawFileClient(cluster, clientAddress);
  client.request(5001, { msgtype: 'search', filename: 'nowhere.txt' });
  cluster.simulator.run({ forMs: 60_000 });
  const routes = searches.map(({ route }) => route);
  expect(new Set(routes).size).toBe(routes.length);
  // Each node except the first gets the search, and forwards it to all but its sender.
  expect(routes.length).toBeGreaterThan(8);
  expect(routes.length).toBeLessThanOrEqual(1 + 8 * 7);
});

test('a search is forwarded a limited number of times', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  const received: FileMessage[] = [];
  const next = new RawFileClient(cluster, { ip: '127.0.0.1', port: 7_000 }, (message) => {
    received.push(message);
    if (message.msgtype === 'ping') return { msgtype: 'pong', replyto: message.msgid };
    return undefined;
  });
  next.request(5001, { msgtype: 'getpeerlist' });
  const client = new RawFileClient(cluster, clientAddress);
  const hopsHeard = (): unknown[] =>
    received.flatMap((message) => (message.msgtype === 'search' ? [message.hops] : []));
  for (const [n, hops] of [0, 1, 5, 1_000, undefined].entries()) {
    client.request(5001, { msgtype: 'search', filename: `${n}`, searchid: `${n}`, hops });
  }
  const { searchHopsMax } = FILE_LIMITS;
  expect(hopsHeard()).toEqual([0, 4, searchHopsMax - 1, searchHopsMax - 1]);
});

test('a search that may not be forwarded does not end the searches of others for the same name', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]).put('far.txt', contents);
  cluster.simulator.run({ forMs: 2_000 });
  const other = new RawFileClient(cluster, { ip: '127.0.0.1', port: 9_001 });
  const search = { msgtype: 'search', filename: 'far.txt' };
  other.request(5001, { ...search, hops: 0 });
  expect(new RawFileClient(cluster, clientAddress).request(5001, search)).toHaveLength(1);
});

test('a classic program that forwards each search to all causes no broadcast storm', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]);
  cluster.simulator.run({ forMs: 2_000 });
  const others = [cluster.addressOf(5001), cluster.addressOf(5002)];
  let asked = 0;
  const classic: RawFileClient = new RawFileClient(
    cluster,
    { ip: '127.0.0.1', port: 7_000 },
    (message) => {
      if (message.msgtype === 'ping') return { msgtype: 'pong', replyto: message.msgid };
      if (message.msgtype !== 'search') return undefined;
      for (const other of others) {
        asked += 1;
        classic.send(other, { msgtype: 'search', msgid: asked, filename: message.filename });
      }
      return undefined;
    },
  );
  for (const port of [5001, 5002]) classic.request(port, { msgtype: 'getpeerlist' });
  const searches = recordSearches(cluster);
  new RawFileClient(cluster, clientAddress).request(5001, {
    msgtype: 'search',
    filename: 'nowhere.txt',
  });
  cluster.simulator.run({ forMs: 60_000 });
  expect(asked).toBeGreaterThan(0);
  expect(searches.length).toBeLessThan(20);
});

test('endless searches of one sender are answered at first, and then a few times per second', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001).put('near.txt', contents);
  const client = new RawFileClient(cluster, clientAddress);
  cluster.simulator.run({ forMs: 1_000 });
  const ask = (msgid: number): void =>
    client.send(cluster.addressOf(5001), { msgtype: 'search', msgid, filename: 'near.txt' });
  for (let n = 0; n < 1_000; n += 1) ask(n);
  cluster.simulator.run({ forMs: 10 });
  expect(client.received).toHaveLength(FILE_LIMITS.searchesPerClientMax);
  cluster.simulator.run({ forMs: 1_000 });
  for (let n = 0; n < 1_000; n += 1) ask(n);
  cluster.simulator.run({ forMs: 10 });
  const { searchesPerClientMax, searchesPerSecondMax } = FILE_LIMITS;
  expect(client.received).toHaveLength(searchesPerClientMax + searchesPerSecondMax);
});

test('searches of many senders together are forwarded up to a common limit', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]);
  cluster.simulator.run({ forMs: 2_000 });
  const searches = recordSearches(cluster);
  for (let n = 0; n < 100; n += 1) {
    const client = new RawFileClient(cluster, { ip: `127.0.1.${n}`, port: 9_000 });
    for (const filename of ['a', 'b', 'c', 'd', 'e']) {
      const searched = `${filename}${n}`;
      client.send(cluster.addressOf(5001), { msgtype: 'search', msgid: 1, filename: searched });
    }
  }
  cluster.simulator.run({ forMs: 10 });
  expect(searches).toHaveLength(500 + FILE_LIMITS.forwardedSearchesMax);
  expect(FILE_LIMITS.forwardedSearchesPerSecondMax).toBeLessThan(FILE_LIMITS.forwardedSearchesMax);
});

test('a node still finds files itself when the searches of others use up the limit', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]).put('far.txt', contents);
  cluster.simulator.run({ forMs: 2_000 });
  const client = new RawFileClient(cluster, clientAddress);
  const { searchesPerClientMax } = FILE_LIMITS;
  for (let n = 0; n < searchesPerClientMax; n += 1) {
    client.send(cluster.addressOf(5001), { msgtype: 'search', msgid: n, filename: `no ${n}` });
  }
  cluster.simulator.run({ forMs: 10 });
  cluster.peerAt(5001).type('/search far.txt');
  cluster.simulator.run({ forMs: 100 });
  expect(cluster.peerAt(5001).printed).toEqual(['far.txt is at 127.0.0.1:5002']);
});

test('/search says so if no peer has the file', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  cluster.startSharing(5002, [5001]);
  cluster.simulator.run({ forMs: 2_000 });
  cluster.peerAt(5001).type('/search zork');
  cluster.simulator.run({ forMs: FILE_LIMITS.findMs + 100 });
  expect(cluster.peerAt(5001).printed).toEqual(['no peer that was asked has zork']);
});

test('of very many providers a limited number is returned, and each neighbor names some of them', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  /** A neighbor that falsely names forty providers. */
  function liar(port: number): void {
    const self: RawFileClient = new RawFileClient(cluster, { ip: '127.0.0.1', port }, (message) => {
      if (message.msgtype === 'ping') return { msgtype: 'pong', replyto: message.msgid };
      if (message.msgtype !== 'search') return undefined;
      for (let n = 0; n < 40; n += 1) {
        const atpeer = { ip: '127.0.0.1', port: 10 * port + n };
        const replyto = message.msgid;
        self.send(cluster.addressOf(5001), { msgtype: 'searchresult', replyto, atpeer });
      }
      return undefined;
    });
    self.request(5001, { msgtype: 'getpeerlist' });
  }
  const client = new RawFileClient(cluster, clientAddress);
  const { foundProvidersMax, namedProvidersMax } = FILE_LIMITS;
  liar(1_000);
  expect(client.request(5001, { msgtype: 'search', filename: 'a' })).toHaveLength(
    namedProvidersMax,
  );
  liar(2_000);
  liar(3_000);
  expect(client.request(5001, { msgtype: 'search', filename: 'b' })).toHaveLength(
    foundProvidersMax,
  );
});
