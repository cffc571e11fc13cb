/** The parts of file sharing at their limits, each tested alone. */
import type { Address } from '@hearsay/common/address';
import type { PartialFile } from '@hearsay/common/node/file-store';
import { Timers } from '@hearsay/common/node/timers';
import { Download } from '@hearsay/peer/variants/files/download';
import { type FileContext, SecretTokens } from '@hearsay/peer/variants/files/file-context';
import { FileSearches } from '@hearsay/peer/variants/files/file-searches';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { describe, expect, test } from 'vitest';
import {
  decodeFileMessage,
  type FileBlockRequest,
  type FileMessage,
} from '../../../src/variants/files/file-message.js';
import { FILE_LIMITS } from '../../../src/variants/files/limits.js';
import { testContent } from '../../helpers/raw-file-client.js';

const other: Address = { ip: '10.0.0.1', port: 5001 };
const provider: Address = { ip: '10.0.0.2', port: 5002 };

/** Records what is sent, and has a clock that the test moves. */
class FileContextHarness {
  readonly sent: FileMessage[] = [];
  readonly context: FileContext;
  private nowMs = 0;

  constructor(limits: Partial<AllLimits> = {}) {
    this.context = {
      runtime: {
        monotonicMs: () => this.nowMs,
        sendDatagram: (_, bytes) => {
          const message = decodeFileMessage(bytes);
          if (message.ok) this.sent.push(message.value);
        },
      },
      timers: new Timers({ monotonicMs: () => this.nowMs, wakeAt: () => {} }),
      limits: { ...ALL_LIMITS, ...limits },
      secretTokens: new SecretTokens('desk'),
    };
  }

  advance(forMs: number): void {
    const untilMs = this.nowMs + forMs;
    const { timers } = this.context;
    for (
      let dueMs = timers.nextDueMs();
      dueMs !== undefined && dueMs <= untilMs;
      dueMs = timers.nextDueMs()
    ) {
      this.nowMs = Math.max(this.nowMs, dueMs);
      timers.fireDue(this.nowMs);
    }
    this.nowMs = untilMs;
  }
}

describe('searches', () => {
  const searchesAt = (harness: FileContextHarness): FileSearches =>
    new FileSearches(harness.context, { filePeers: () => [other], searchForwarded: () => {} });
  const search = (searchid: string) =>
    ({ msgtype: 'search', msgid: 1, filename: searchid, searchid }) as const;

  test('are recognized by their IDs, the last searchesMax of them', () => {
    const harness = new FileContextHarness({ searchesMax: 2 });
    const searches = searchesAt(harness);
    const passesOn = (searchid: string): boolean => {
      const before = harness.sent.length;
      searches.handleRequest(search(searchid), provider, undefined);
      return harness.sent.length > before;
    };
    expect(['a', 'b', 'a', 'b', 'c', 'a'].map(passesOn)).toEqual([
      ...[true, true, false, false],
      ...[true, true], // The third has pushed out the first.
    ]);
  });

  test('leave the locations of files, of the last knownFilesMax', () => {
    const harness = new FileContextHarness({ knownFilesMax: 2 });
    const searches = searchesAt(harness);
    for (const filename of ['a', 'b', 'c']) {
      searches.start(filename, () => {});
      const asked = harness.sent.at(-1);
      if (asked?.msgtype === 'search') searches.handleResult(asked.msgid, provider, other);
    }
    harness.advance(FILE_LIMITS.searchMs);
    const isAnswered = (filename: string): boolean => {
      searches.handleRequest({ msgtype: 'search', msgid: 1, filename }, other, undefined);
      return harness.sent.at(-1)?.msgtype === 'searchresult';
    };
    expect(['a', 'b', 'c'].map(isAnswered)).toEqual([false, true, true]);
  });
});

describe('a download', () => {
  const sizeBytes = 1_000_000;
  const file = { name: 'a', size: sizeBytes, sha256: '0'.repeat(64) };

  function begin(
    harness: FileContextHarness,
    append: PartialFile['append'] = () => undefined,
  ): Download {
    const partialFile = {
      resumeOffset: 0,
      append,
      close: () => {},
      check: () => 'whole' as const,
    };
    return new Download(harness.context, file, partialFile, FILE_LIMITS.blockBytes, () => {});
  }

  const requests = (harness: FileContextHarness): FileBlockRequest[] =>
    harness.sent.filter((message) => message.msgtype === 'getfile');

  /** Answers all requests a millisecond later, except those for some blocks. */
  function answerAll(
    harness: FileContextHarness,
    download: Download,
    isMissing = (_offset: number) => false,
  ): void {
    const asked = requests(harness);
    harness.sent.length = 0;
    harness.advance(1);
    for (const { msgid: replyto, offset = 0, length = 0 } of asked) {
      if (isMissing(offset)) continue;
      const filecontents = new Uint8Array(length);
      download.receive({ msgtype: 'filecontents', replyto, filecontents, offset });
    }
  }

  test('never has more than windowBytesMax in flight from one provider', () => {
    const harness = new FileContextHarness();
    const download = begin(harness);
    download.add(provider, undefined);
    let most = 0;
    for (let round = 0; round < 40; round += 1) {
      most = Math.max(most, requests(harness).length);
      answerAll(harness, download);
    }
    expect(most).toBe(Math.ceil(FILE_LIMITS.windowBytesMax / FILE_LIMITS.blockBytes));
  });

  test('stops at aheadBytesMax until the oldest missing block arrives', () => {
    const harness = new FileContextHarness({ aheadBytesMax: 10 * FILE_LIMITS.blockBytes });
    const download = begin(harness);
    download.add(provider, undefined);
    let furthest = 0;
    for (let round = 0; round < 10; round += 1) {
      furthest = Math.max(furthest, ...requests(harness).map(({ offset = 0 }) => offset));
      answerAll(harness, download, (offset) => offset === 0);
    }
    expect(furthest).toBe(9 * FILE_LIMITS.blockBytes);
    expect(download.bytes).toBe(0);
  });

  test('keeps only the block of each datagram', () => {
    const harness = new FileContextHarness();
    const stored: number[] = [];
    const download = begin(harness, ({ buffer }) => {
      stored.push(buffer.byteLength);
      return undefined;
    });
    download.add(provider, undefined);
    for (const { msgid: replyto, offset = 0, length = 0 } of requests(harness).reverse()) {
      const filecontents = new Uint8Array(65_507).subarray(0, length);
      download.receive({ msgtype: 'filecontents', replyto, filecontents, offset });
    }
    // The first block was stored at once.
    expect(stored.slice(0, 4)).toEqual([65_507, ...Array(3).fill(FILE_LIMITS.blockBytes)]);
  });

  test('asks again after firstAnswerMs, and after unansweredRequestsMax only waits', () => {
    const harness = new FileContextHarness();
    begin(harness).add(provider, undefined);
    const asked = requests(harness).length;
    harness.advance(FILE_LIMITS.firstAnswerMs - 50);
    expect(requests(harness)).toHaveLength(asked);
    harness.advance(100);
    expect(requests(harness)).toHaveLength(2 * asked);
    // Each timeout is twice as long as the previous one.
    harness.advance(2 ** FILE_LIMITS.unansweredRequestsMax * FILE_LIMITS.firstAnswerMs);
    harness.sent.length = 0;
    harness.advance(5_000);
    const lengths = requests(harness).map(({ length }) => length);
    expect(lengths.length).toBeGreaterThan(2);
    expect(new Set(lengths)).toEqual(new Set([0]));
  });

  test('gives a fast provider at least answerMsMin, because its process may pause for a moment', () => {
    const harness = new FileContextHarness();
    const download = begin(harness);
    download.add(provider, undefined);
    for (let round = 0; round < 3; round += 1) answerAll(harness, download);
    harness.sent.length = 0;
    harness.advance(FILE_LIMITS.answerMsMin - 30);
    expect(requests(harness)).toEqual([]);
    harness.advance(60);
    expect(requests(harness).length).toBeGreaterThan(0);
  });
});

test('with fetchesMax downloads in progress a further one is refused with a message, and the others continue', () => {
  const cluster = new TestCluster();
  cluster.startSharing(5001);
  for (let n = 0; n <= FILE_LIMITS.fetchesMax; n += 1) cluster.peerAt(5001).type(`/get ${n}`);
  cluster.simulator.run({ forMs: 100 });
  expect(cluster.peerAt(5001).printed).toEqual([
    '16 downloads are in progress: wait for one to finish',
  ]);
});

test('searchPauseMs: during a download more providers are searched for, and take part at once', {
  tags: 'slow',
}, () => {
  const cluster = new TestCluster({ ipOf: (port) => `10.0.0.${port - 5_000}`, latencyMs: 50 });
  const contents = testContent(3_000_000);
  cluster.startSharing(5001).put('a.bin', contents);
  const late = cluster.startSharing(5002);
  cluster.startSharing(5009, [5001, 5002]);
  cluster.simulator.run({ forMs: 2_000 });
  cluster.peerAt(5009).type('/get a.bin');
  cluster.simulator.run({ forMs: 500 });
  late.put('a.bin', contents);
  cluster.simulator.run({ forMs: FILE_LIMITS.searchPauseMs + 20_000 });
  const got = cluster
    .peerAt(5009)
    .records.map(({ record }) => record)
    .find((r) => r.event === 'file-got');
  expect(got).toMatchObject({ holders: [cluster.idOf(5001), cluster.idOf(5002)] });
});
