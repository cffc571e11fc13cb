import { expect, test } from 'vitest';
import { TransferProgress } from '../../../src/variants/files/transfer-progress.js';

test('a line shows the received share, the rate and the remaining time', () => {
  const progress = new TransferProgress();
  progress.line(0, 0, 100 * 2 ** 20);
  expect(progress.line(1_000, 45.2 * 2 ** 20, 100 * 2 ** 20)).toBe(
    ' 45 %   2 s left   45.2 MB/s  [#########           ]  45.2 MB of 100 MB',
  );
});

test('a terminal of 40 columns still shows the rate and the remaining time', () => {
  const progress = new TransferProgress();
  progress.line(0, 0, 1_024e8);
  const line = progress.line(1_000, 812 * 1_024, 1_024e8).slice(0, 39);
  expect(line).toContain('34 h 12 min left');
  expect(line).toContain('812 kB/s');
});

test('the rate is that of the last seconds; without a rate there is no remaining time', () => {
  const progress = new TransferProgress();
  progress.line(0, 0, 1_000);
  for (let second = 1; second <= 10; second += 1) progress.line(1_000 * second, 500, 1_000);
  expect(progress.line(11_000, 500, 1_000)).toContain('waiting   0 bytes/s');
});

test('when all bytes have arrived, the line says that the file is being verified', () => {
  expect(new TransferProgress().line(0, 1_000, 1_000)).toMatch(/^100 % {3}checking /);
  expect(new TransferProgress().line(0, 0, 0)).toMatch(/^100 % {3}checking /);
});
