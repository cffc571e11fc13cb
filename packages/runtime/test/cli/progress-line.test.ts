import { expect, onTestFinished, test, vi } from 'vitest';
import { widthOf } from '../../src/cli/printable.js';
import { type LineStream, ProgressLine } from '../../src/cli/progress-line.js';

function createStream(more: Partial<LineStream>) {
  const written: string[] = [];
  return { written, out: { write: (text: string) => written.push(text) > 0, ...more } };
}

test.each([
  [undefined, 79],
  [0, 79],
  [1, 0],
  [2, 1],
  [40, 39],
])(
  'on a terminal of %j columns, a line has at most %i, so that it never wraps',
  (columns, most) => {
    const { out, written } = createStream({
      isTTY: true,
      ...(columns === undefined ? {} : { columns }),
    });
    const line = new ProgressLine(out);
    for (const text of ['x'.repeat(200), '映画'.repeat(50), '\x1b[2J\n'.repeat(50)])
      line.show(text);
    expect(written).toHaveLength(3);
    for (const text of written) {
      expect([text.at(0), text.slice(-3)]).toEqual(['\r', '\x1b[K']);
      const shown = text.slice(1, -3);
      expect(shown).not.toMatch(/\p{Cc}/u);
      expect(widthOf(shown)).toBeLessThanOrEqual(most);
      // A wide character can leave one column free.
      expect(widthOf(shown)).toBeGreaterThanOrEqual(most - 1);
    }
  },
);

test('without a terminal, plain lines are printed at intervals and never cleared', () => {
  const { out, written } = createStream({});
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const line = new ProgressLine(out);
  for (let nowMs = 0; nowMs <= 25_000; nowMs += 1_000) {
    line.show(`${nowMs} ms`);
    vi.advanceTimersByTime(1_000);
  }
  line.clear();
  expect(written).toEqual(['10000 ms\n', '20000 ms\n']);
});

test('nothing is written to a paused terminal', () => {
  const { out, written } = createStream({ isTTY: true, writableNeedDrain: true });
  new ProgressLine(out).show('half');
  expect(written).toEqual([]);
});

test('the elapsed time is shown each second until the line is cleared, which happens once', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { out, written } = createStream({ isTTY: true });
  const line = new ProgressLine(out);
  line.showEachSecond((ms) => `${ms} ms`);
  vi.advanceTimersByTime(1_500);
  line.clear();
  line.clear();
  vi.advanceTimersByTime(5_000);
  expect(written).toEqual(['\r0 ms\x1b[K', '\r1000 ms\x1b[K', '\r\x1b[K']);
});
