/** An observer takes the first node that delivers a message to one of its peers for the author. */

import type { MessageMetrics } from '@hearsay/simulator/metrics-collector';
import { expect, test } from 'vitest';
import { firstSeen } from '../../src/studies/diffusion.js';

const message: MessageMetrics = {
  madeAtMs: 0,
  author: 'peer 1',
  expectedReceivers: 4,
  delaysMs: [5, 6, 9, 20],
  hops: [1, 1, 2, 3],
  receivers: ['peer 2', 'peer 3', 'peer 4', 'peer 5'],
  senders: ['peer 1', 'peer 1', 'peer 3', 'peer 4'],
};

test.each([
  [['peer 3'], 'peer 1'],
  [['peer 4', 'peer 5'], 'peer 3'],
  [['peer 5'], 'peer 4'],
  [['peer 9'], undefined],
])('an observer with %j takes %s for the author', (observed, guess) => {
  expect(firstSeen(message, new Set(observed))).toBe(guess);
});
