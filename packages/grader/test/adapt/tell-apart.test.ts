/** Messages that arrived in one piece, also in a flood of them. */
import { expect, test } from 'vitest';
import { tellerApart } from '../../src/adapt/tell-apart.js';
import { marksIn } from '../../src/values/marks.js';

const nodes = new Map([['peer 1', { ip: '127.0.0.1', port: 16_216 }]]);
const wallMs = new Date(2026, 1, 2, 11, 42, 54).getTime();
const one = (number: number): string => `11.42.54:('127.0.0.1', 16216):Message ${number}`;

test('a long row of messages is divided quickly, and one that is cut off stays whole', () => {
  const rows = [1, 2, 3, 5, 8, 13].flatMap((length) =>
    [1, 1].map((number) => one(number).repeat(length)),
  );
  const seen = rows.map((text) => ({ text, marks: marksIn(text, { nodes, wallMs }) }));
  const tellApart = tellerApart(seen, nodes);
  const beganMs = performance.now();
  expect(tellApart(one(1) + one(10) + one(2))).toEqual([one(1), one(10), one(2)]);
  const cut = one(1).repeat(40).slice(0, -12);
  expect(tellApart(cut)).toEqual([cut]);
  expect(performance.now() - beganMs).toBeLessThan(1_000);
});
