/** A handover relies on what a neighbor holds, so a mere position must not count as messages. */

import { Holdings } from '@hearsay/service/link/holdings';
import { expect, test } from 'vitest';

function heldAfter(...notes: [first: number, last: number][]) {
  const [holdings, stream] = [new Holdings(), {}];
  for (const [first, last] of notes) holdings.addMessages(stream, first, last, false);
  return holdings.streams.get(stream);
}

test('a neighbor that has moved its beginning holds none of the messages in between', () => {
  expect(heldAfter([7, 6], [15, 14])).toMatchObject({ first: 15, last: 14 });
});

test('a neighbor that has evicted messages has still acknowledged them', () => {
  expect(heldAfter([7, 6], [7, 9], [9, 14])).toMatchObject({ first: 7, last: 14 });
});
