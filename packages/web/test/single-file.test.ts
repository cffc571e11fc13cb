/**
 * The page as one file: what it holds, and what it leaves out.
 *
 * @module-tag slow
 */
import { expect, test } from 'vitest';
import { folderWith } from '../../../test/kit/folders.js';
import { type PageData, packedSource } from '../src/model/packed-run.js';
import type { Run } from '../src/read/events-file.js';
import { singleFile } from '../src/single-file.js';
import { linked, open, quickPeers, simulate, started, startMs } from './sample-logs.js';

const { files } = simulate({
  peers: 20,
  forMs: 30_000,
  peer: quickPeers,
  faults: [{ kind: 'clock', atMs: 0, node: 'peer 2', jumpMs: 3_000 }],
});
const query = {
  run: 'logs',
  isAligned: false,
  cursor: '',
  atMs: startMs + 9_000,
  line: '',
  node: '',
  filter: '',
};

function pack(runs: readonly Run[], bytesMax?: number) {
  const file = singleFile('title', runs, bytesMax);
  if (!file.ok) throw new Error(file.error);
  const data = JSON.parse(/id="data">(.*?)<\/script>/.exec(file.value.html)?.[1] ?? '') as PageData;
  return { ...file.value, source: packedSource(data) };
}

test.each([false, true])(
  'a file with room for all answers as the server does (aligned: %s)',
  async (isAligned) => {
    const { runs, recording } = await open(folderWith(files));
    const { source, leftOut } = pack(runs);
    const asked = { ...query, isAligned, show: 'messages' } as const;
    expect(leftOut).toEqual([]);
    expect(await source.overview(asked)).toEqual({
      ...recording.overview(isAligned),
      isLive: false,
    });
    expect(await source.lines(asked)).toEqual(recording.queries(isAligned).around(asked));
  },
);

test('a file that is too small keeps evidence and whole messages, and says what it left out', async () => {
  const { runs, recording } = await open(folderWith(files));
  const evidence = ['peerlog_6007.txt:301', 'peerlog_6007.txt:302', 'peerlog_6007.txt:303'];
  const verdicts = [{ name: 'one', verdict: 'fail', expected: '', saw: '', evidence } as const];
  const { html, leftOut, source } = pack([{ ...(runs[0] as Run), verdicts }], 200_000);
  expect(Buffer.byteLength(html)).toSatisfy((bytes) => bytes > 140_000 && bytes <= 200_000);
  expect(leftOut).toEqual([
    expect.stringMatching(/^Left out: .*[\d,]+ of [\d,]+ lines about gossip/),
  ]);
  const overview = await source.overview(query);
  expect([overview.notes, overview.density]).toEqual([leftOut, recording.overview(false).density]);
  const kept = await source.lines({ ...query, show: 'messages' });
  expect(kept.length).toBeGreaterThan(10);
  for (const line of [...evidence, ...kept.map(({ id }) => id)]) {
    const { receiptLines = [] } = (await source.line({ ...query, line })) ?? {};
    expect(new Set(receiptLines), line).toEqual(
      new Set(recording.queries(false).select(line)?.receiptLines),
    );
  }
});

test('logs with too many changes give a file that ends early, and says so', async () => {
  const links = Array.from({ length: 19_000 }, (_, at) =>
    linked(6001, at, `10.0.${at >> 8}.${at & 255}:6001`),
  );
  const log = started(6001) + links.join('');
  const { runs, recording } = await open(folderWith({ 'peerlog_6001.txt': log }));
  const { leftOut, source } = pack(runs, 260_000);
  expect(leftOut).toContain('The file ends before the logs do: they have too many changes.');
  const { endMs, spans } = await source.overview(query);
  const whole = recording.overview(false);
  expect(endMs).toBeLessThan(whole.endMs);
  expect(spans).toEqual(whole.spans.filter(({ fromMs }) => fromMs < endMs));
});

test('if not even the page fits, that is an error and no larger file', async () => {
  const { runs } = await open(folderWith(files));
  expect(singleFile('title', runs, 10_000).ok).toBe(false);
});
