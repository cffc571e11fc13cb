/** An answer is quoted alone, so it must not hide what makes a good figure worthless. */
import { dissemination } from '@hearsay/bench/questions/dissemination';
import { files } from '@hearsay/bench/questions/files';
import { processes } from '@hearsay/bench/questions/processes';
import { scaling } from '@hearsay/bench/questions/scaling';
import { expect, test } from 'vitest';

/** The answer for 50 processes, from one row for each rate and round. */
function processesAnswer(...rates: [rate: number, toAllP50Ms: number, lost: number][]): string {
  const point = { system: 'hearsay', nodes: 50, when: 'later' };
  const rows = rates.map(([rate, toAllP50Ms, lost]) => ({ ...point, rate, toAllP50Ms, lost }));
  return processes.conclude(rows).answer;
}

test('a rate that loses nothing but queues its messages is named only with its delay', () => {
  const answer = processesAnswer([10, 9, 0], [200, 49, 0], [4_000, 42_400, 0]);
  expect(answer).toContain('the median delay under 1 s is 200 per second');
  expect(answer).toContain(
    'At 4,000 per second, Hearsay makes 100 % of deliveries, with a median delay of 42.4 s.',
  );
});

test('a rate does not count if any round lost a delivery or was slow', () => {
  expect(processesAnswer([10, 9, 0], [200, 49, 0], [200, 49, 0.001])).toContain('is 10 per second');
  expect(processesAnswer([10, 9, 0], [200, 49, 0], [200, 1_000, 0])).toContain('is 10 per second');
  expect(processesAnswer([10, 5_000, 0])).toContain('is none');
});

test('a tiny loss at the highest rate is not rounded away', () => {
  expect(processesAnswer([4_000, 50, 0.000_01])).toContain('makes 99.9 % of deliveries');
});

test('throughput is compared at a load at which neither side loses messages', () => {
  const rows = [
    { system: 'hearsay', inFlight: 64, deliveriesPerCpuS: 44_912, lost: 0 },
    { system: 'hearsay', inFlight: 256, deliveriesPerCpuS: 54_655, lost: 0 },
    { system: 'bare flood', inFlight: 64, deliveriesPerCpuS: 98_010, lost: 0 },
    { system: 'bare flood', inFlight: 256, deliveriesPerCpuS: 2_929, lost: 0.276 },
  ].map((row) => ({ ...row, nodes: 50 }));
  expect(dissemination.conclude(rows).answer).toContain(
    'With 64 messages in flight, Hearsay makes 44,900 deliveries per CPU second ' +
      '(bare flood: 98,000).',
  );
});

test('file transfers are given as the range of their rounds, or as one figure', () => {
  const point = { system: 'hearsay', holders: 1 };
  const rows = [
    { ...point, lossPercent: 0, mbPerS: 213, round: 1 },
    { ...point, lossPercent: 0, mbPerS: 200, round: 2 },
    { ...point, lossPercent: 5, mbPerS: 228, round: 1 },
  ];
  const { answer } = files.conclude(rows);
  expect(answer).toContain('transfers 200 to 213 MB per second');
  expect(answer).toContain('5 % of datagrams lost, Hearsay reaches 228 MB per second');
});

test('a quick run of scaling says nothing about the trials that it leaves out', () => {
  const rows = scaling.points('quick').map((point) => ({ ...point, cpuUs: 300, fullCpuUs: 20 }));
  expect(scaling.conclude(rows).answer).toBe(
    'Under full load, a delivery costs 20 µs with 5 nodes and 20 µs with 10.',
  );
});
