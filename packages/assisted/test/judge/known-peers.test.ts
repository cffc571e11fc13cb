import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

const noLogEvents = { seed: new Set<never>(), peer: new Set<never>(), never: new Set<never>() };

/** Peers 1 and 2 have peer 3 as a neighbor. */
function startNeighbors(builder: HistoryBuilder): HistoryBuilder {
  builder.start();
  for (const peer of ['peer 1', 'peer 2']) builder.log(peer, 'neighbor', { about: 'peer 3' });
  return builder;
}

describe('A14: neighbors that died', () => {
  const losses = 'losses-logged';
  const losePeer3 = (builder: HistoryBuilder): HistoryBuilder =>
    startNeighbors(builder).kill('peer 3').log('peer 1', 'lost', { about: 'peer 3' });

  expectVerdict(losses, 'pass', 'all neighbors have logged the loss', (builder) => {
    losePeer3(builder).log('peer 2', 'lost', { about: 'peer 3' });
  });
  expectVerdict(losses, 'fail', 'one neighbor has not logged it', losePeer3);
  expectVerdict(losses, 'unknown', 'the dead node had no neighbor', (builder) =>
    builder.start().kill('peer 3'),
  );
  expectVerdict(losses, 'unknown', 'the adapter has no pattern for the line', (builder) =>
    losePeer3(builder).withFrame({ logs: noLogEvents }),
  );
});

describe('A5: neighbors that live', () => {
  const keeps = 'keeps-neighbors';
  expectVerdict(keeps, 'pass', 'no peer lost a neighbor', startNeighbors);
  expectVerdict(keeps, 'fail', 'a live neighbor was lost', (builder) => {
    startNeighbors(builder).log('peer 1', 'lost', { about: 'peer 3' });
  });
  expectVerdict(keeps, 'pass', 'the lost neighbor was dead', (builder) => {
    startNeighbors(builder).kill('peer 3').log('peer 1', 'lost', { about: 'peer 3' });
  });
  expectVerdict(keeps, 'pass', 'the connection was cut', (builder) => {
    startNeighbors(builder).add({ kind: 'cut', between: ['peer 1', 'peer 3'] });
    builder.log('peer 1', 'lost', { about: 'peer 3' });
  });
  expectVerdict(keeps, 'unknown', 'the adapter has no pattern for the line', (builder) =>
    startNeighbors(builder).withFrame({ logs: noLogEvents }),
  );
});

describe.each([
  ['strangers-refused', 'stranger'],
  ['moves-logged', 'moved'],
] as const)('A14: %s', (check, eventName) => {
  const about = { about: ['peer 3'] };
  const restartPeer3 = (builder: HistoryBuilder): HistoryBuilder =>
    startNeighbors(builder)
      .kill('peer 3')
      .start('peer 3')
      .log('peer 1', eventName, { about: 'peer 3' });

  expectVerdict(
    check,
    'pass',
    'all peers that knew the node log it',
    (builder) => restartPeer3(builder).log('peer 2', eventName, { about: 'peer 3' }),
    about,
  );
  expectVerdict(check, 'fail', 'one peer does not log it', restartPeer3, about);
  expectVerdict(
    check,
    'fail',
    'one peer logged it only before',
    (builder) => {
      startNeighbors(builder).log('peer 2', eventName, { about: 'peer 3' });
      builder.kill('peer 3').start('peer 3').log('peer 1', eventName, { about: 'peer 3' });
    },
    about,
  );
  expectVerdict(check, 'unknown', 'no peer knew the node', (builder) => builder.start(), about);
  expectVerdict(check, 'unknown', 'no node is given', restartPeer3);
});
