import { X509Certificate } from 'node:crypto';
import type { LogRecord } from '@hearsay/common/log/records';
import { expect, onTestFinished, test, vi } from 'vitest';
import { followFakeTimers } from '../../../../test/kit/fake-time.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { ExpiryWatch } from '../../src/keys/expiry-watch.js';
import { createIssued } from './certificates.js';

followFakeTimers();

const hourMs = 3_600_000;

/** A certificate that is valid from now on. */
async function lasting(days: number, name = 'node') {
  return new X509Certificate((await createIssued('EC', name, undefined, { days: [0, days] })).cert);
}

async function watching(...chain: X509Certificate[]) {
  vi.useFakeTimers({ toFake: ['setInterval', 'clearInterval', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const startMs = Date.now();
  const records: LogRecord[] = [];
  const watch = new ExpiryWatch((record) => records.push(record));
  watch.watch(chain);
  await Promise.resolve();
  /** Sets the clock, and returns the new warnings. */
  const warningsAt = (hours: number) => {
    vi.setSystemTime(startMs + hours * hourMs).advanceTimersByTime(2_000);
    return records.splice(0).filter(({ event }) => event === 'certificate-expiring');
  };
  return { watch, records, warningsAt };
}

test.each([
  [1, 20, 21],
  [90, 75 * 24, 78 * 24],
  [3_650, 3_619 * 24, 3_621 * 24],
])('a certificate for %d days is quiet for %d hours, and warns at %d', async (days, quiet, due) => {
  const { warningsAt } = await watching(await lasting(days));
  expect(warningsAt(quiet)).toEqual([]);
  expect(warningsAt(due)).toHaveLength(1);
});

test('an authority that expires first is named each day, and when it has expired', async () => {
  const authority = await lasting(70, 'root');
  const { watch, records, warningsAt } = await watching(await lasting(365), authority);
  const expires = new Date(authority.validTo).toISOString();
  expect(records).toEqual([{ event: 'certificate-read', expires }]);
  const soon = {
    expires,
    reason: expect.stringContaining('CN=root expires at'),
    remedy: expect.stringContaining('--ca'),
  };
  expect(warningsAt(68 * 24)).toMatchObject([soon]);
  expect(warningsAt(68.9 * 24)).toEqual([]);
  expect(warningsAt(69.9 * 24)).toMatchObject([soon]);
  expect(watch.failure).toBeUndefined();
  expect(warningsAt(70 * 24)).toMatchObject([{ reason: expect.stringContaining('has expired') }]);
  expect(warningsAt(70.5 * 24)).toEqual([]);
  expect(watch.failure).toBe('own-authority-expired');
});

test('a renewal ends the warnings', async () => {
  const renewed = await lasting(90);
  const { watch, warningsAt } = await watching(await lasting(1));
  watch.watch([renewed]);
  expect(warningsAt(25)).toEqual([]);
});

test('a certificate that never expires causes no record', async () => {
  const { records } = await watching(new X509Certificate((await makeCredentials()).certificate));
  expect(records).toEqual([]);
});
