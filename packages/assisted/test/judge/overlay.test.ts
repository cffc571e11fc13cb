import { Random } from '@hearsay/common/random';
import { describe, expect, test } from 'vitest';
import { shareAsUnequal } from '../../src/judge/checks/degrees.js';
import { expectVerdict, HistoryBuilder } from './history-builder.js';

describe('A5: neighbors', () => {
  const has = 'has-neighbors';
  expectVerdict(has, 'pass', 'each peer was accepted by another', (builder) => {
    builder.start().connect('peer 1', 'peer 2');
    builder.connect('peer 3', 'peer 2');
  });
  expectVerdict(has, 'pass', 'programs send gossip without asking for a connection', (builder) => {
    builder
      .start()
      .gossip('peer 1', 'peer 2', '1.5 ip 1 1')
      .gossip('peer 2', 'peer 3', '1.5 ip 1 1');
  });
  expectVerdict(has, 'fail', 'a peer has no neighbor', (builder) => {
    builder.start().connect('peer 1', 'peer 2');
    builder.wait(5_000);
  });
  expectVerdict(
    has,
    'fail',
    'a peer has fewer neighbors than required',
    (builder) => builder.start().connect('peer 1', 'peer 2'),
    { about: ['peer 1'], count: 2 },
  );
  expectVerdict(has, 'unknown', 'there is only one peer', (builder) => builder.start('peer 1'));
  expectVerdict(has, 'pass', 'only the logs show the neighbors', (builder) => {
    builder
      .withFrame({ wireComplete: false })
      .start()
      .log('peer 1', 'neighbor', { about: 'peer 2' });
    builder.log('peer 3', 'neighbor', { about: 'peer 1' });
  });
  const lose = (builder: HistoryBuilder): void => {
    builder.withFrame({ wireComplete: false }).start('peer 1', 'peer 2');
    builder.log('peer 1', 'neighbor', { about: 'peer 2' });
    builder
      .log('peer 2', 'neighbor', { about: 'peer 1' })
      .log('peer 1', 'lost', { about: 'peer 2' });
  };
  expectVerdict(has, 'fail', 'a log says that the neighbor was lost', lose);
  expectVerdict(has, 'pass', 'the logs say that the neighbor was found again', (builder) => {
    lose(builder);
    builder.log('peer 1', 'neighbor', { about: 'peer 2' });
  });
  const between = ['peer 1', 'peer 2'] as const;
  const cut = (builder: HistoryBuilder): void => {
    builder.withFrame({ wireComplete: false }).start(...between);
    builder.log('peer 1', 'neighbor', { about: 'peer 2' }).add({ kind: 'cut', between });
  };
  expectVerdict(has, 'fail', 'the only neighbor in the logs is behind a cut', cut);
  expectVerdict(has, 'pass', 'a cut has healed before a peer logged a loss', (builder) => {
    cut(builder);
    builder.add({ kind: 'healed', between });
  });

  const self = 'no-self-neighbor';
  expectVerdict(self, 'pass', 'the peers log other neighbors', (builder) => {
    builder.start().log('peer 1', 'neighbor', { about: 'peer 2' });
  });
  expectVerdict(self, 'fail', 'a peer logs itself as a neighbor', (builder) => {
    builder.start().log('peer 1', 'neighbor', { about: 'peer 1' });
  });
  expectVerdict(
    self,
    'unknown',
    'a peer is in its own union, which it may filter later',
    (builder) => {
      builder.start().log('peer 1', 'union', { peers: ['peer 2', 'peer 1'] });
    },
  );
  expectVerdict(self, 'unknown', 'a peer is only at the end of its own list', (builder) => {
    builder.start().log('peer 1', 'list', { peers: ['peer 2', 'peer 1'] });
  });

  const refusal = 'refusal-is-no-neighbor';
  const refuse = (builder: HistoryBuilder): void => {
    const connection = builder.start().dial('peer 1', 'guest 1');
    builder.send('peer 1', 'guest 1', { kind: 'connect', peer: 'peer 1' }, connection);
    builder.send('guest 1', 'peer 1', { kind: 'refused' }, connection).wait(3_000);
  };
  expectVerdict(refusal, 'pass', 'the peer sends nothing to the node that refused it', refuse);
  expectVerdict(refusal, 'fail', 'the peer sends gossip to the node that refused it', (builder) => {
    refuse(builder);
    builder.gossip('peer 1', 'guest 1', '1.5 ip 1 1');
  });
  const connectOnly = (builder: HistoryBuilder): HistoryBuilder => {
    builder.start().connect('peer 1', 'peer 2');
    return builder.wait(3_000);
  };
  expectVerdict(refusal, 'unknown', 'no peer was refused', connectOnly);
  test('a program that has no refusal does not earn the points for respecting one', () => {
    const builder = connectOnly(new HistoryBuilder()).withFrame({ canRefuse: false });
    expect(builder.judge(refusal)).toMatchObject({ verdict: 'unknown', isNotApplicable: true });
  });
  expectVerdict(refusal, 'unknown', 'an unread message may be a refusal', (builder) =>
    connectOnly(builder)
      .send('peer 2', 'peer 1', { kind: 'other' }, undefined, 'FULL')
      .withFrame({ canRefuse: false }),
  );
  expectVerdict(refusal, 'pass', 'the peer was accepted later', (builder) => {
    refuse(builder);
    builder.connect('peer 1', 'guest 1');
    builder.gossip('peer 1', 'guest 1', '1.5 ip 1 1');
  });
  const sayWhatIsUnread = (builder: HistoryBuilder): void => {
    builder.send('peer 1', 'guest 1', { kind: 'other' }, undefined, 'Extensions:repair');
  };
  expectVerdict(refusal, 'unknown', 'a message after the refusal is unread', (builder) => {
    refuse(builder);
    sayWhatIsUnread(builder);
  });
  expectVerdict(refusal, 'pass', 'a message after a later acceptance is unread', (builder) => {
    refuse(builder);
    builder.connect('peer 1', 'guest 1');
    sayWhatIsUnread(builder);
  });
  expectVerdict(
    refusal,
    'unknown',
    'one of two that asked each other at once was refused',
    (builder) => {
      const [one, other] = [
        builder.start().dial('peer 1', 'peer 2'),
        builder.dial('peer 2', 'peer 1'),
      ];
      builder.send('peer 1', 'peer 2', { kind: 'connect', peer: 'peer 1' }, one);
      builder.send('peer 2', 'peer 1', { kind: 'connect', peer: 'peer 2' }, other);
      builder.send('peer 1', 'peer 2', { kind: 'accepted' }, other);
      builder.send('peer 2', 'peer 1', { kind: 'refused' }, one).wait(3_000);
      builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1');
    },
  );
});

describe('A6: the overlay', () => {
  const connected = 'overlay-connected';
  const chain = (builder: HistoryBuilder): void => {
    builder.start().connect('peer 1', 'peer 2');
    builder.connect('peer 2', 'peer 3');
  };
  expectVerdict(connected, 'pass', 'the peers form a chain', chain);
  expectVerdict(connected, 'fail', 'the peer in the middle has died', (builder) => {
    chain(builder);
    builder.kill('peer 2');
  });
  expectVerdict(
    connected,
    'unknown',
    'a peer never listened, which costs other points',
    (builder) =>
      builder
        .start('seed 1', 'peer 1', 'peer 2')
        .add({ kind: 'started', node: 'peer 3' })
        .connect('peer 1', 'peer 2'),
  );
  expectVerdict(
    connected,
    'pass',
    'the peer in the middle was suspended and resumed',
    (builder) => {
      chain(builder);
      builder.add({ kind: 'stopped', node: 'peer 2' }).add({ kind: 'continued', node: 'peer 2' });
      expect(builder.judge('overlay-connected').saw).toContain('3 peers');
    },
  );
  expectVerdict(
    connected,
    'fail',
    'the peer in the middle was restarted and has no neighbors',
    (builder) => {
      chain(builder);
      builder.kill('peer 2').start('peer 2');
    },
  );
  expectVerdict(connected, 'fail', 'a connection was cut and not restored', (builder) => {
    chain(builder);
    builder.add({ kind: 'cut', between: ['peer 1', 'peer 2'] });
    builder.add({ kind: 'healed', between: ['peer 1', 'peer 2'] });
  });
  expectVerdict(connected, 'fail', 'a connection that neighbors keep has ended', (builder) => {
    chain(builder);
    const connection = builder.connect('peer 1', 'peer 2');
    builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1', connection);
    builder.hangUp(connection, 'peer 1', 'peer 2');
  });
  expectVerdict(connected, 'pass', 'each message uses a new connection', (builder) => {
    for (const [from, to] of [
      ['peer 1', 'peer 2'],
      ['peer 2', 'peer 3'],
    ] as const) {
      builder.start(from, to).hangUp(builder.connect(from, to), from, to);
      const connection = builder.dial(from, to);
      builder.gossip(from, to, '1.5 ip 1 1', connection).hangUp(connection, from, to);
    }
  });
  expectVerdict(connected, 'unknown', 'there is one peer', (builder) => builder.start('peer 1'));

  const few = 'few-neighbors';
  const star = (builder: HistoryBuilder, arms: number): void => {
    builder.withFrame({ nodes: new HistoryBuilder({ peers: 6 }).frame.nodes }).start();
    for (let arm = 2; arm < 2 + arms; arm += 1) builder.connect('peer 1', `peer ${arm}`);
    for (let arm = 2; arm < 2 + arms; arm += 1)
      builder.gossip('peer 1', `peer ${arm}`, '1.5 ip 1 1');
  };
  expectVerdict(few, 'pass', 'a peer has four neighbors', (builder) => star(builder, 4));
  expectVerdict(
    few,
    'pass',
    'it has accepted a fifth, whose request crossed its own',
    (builder) => {
      star(builder, 4);
      const own = builder.dial('peer 1', 'peer 6');
      builder.connect('peer 6', 'peer 1');
      builder.send('peer 6', 'peer 1', { kind: 'refused' }, own);
      for (const arm of [2, 3, 4, 5, 6]) builder.gossip('peer 1', `peer ${arm}`, '2.5 ip 1 2');
    },
  );
  expectVerdict(few, 'fail', 'a peer has five neighbors', (builder) => star(builder, 5));
  expectVerdict(few, 'pass', 'five others have connected to a peer', (builder) => {
    builder.withFrame({ nodes: new HistoryBuilder({ peers: 6 }).frame.nodes }).start();
    for (let arm = 2; arm <= 6; arm += 1) {
      builder.connect(`peer ${arm}`, 'peer 1');
      builder.gossip('peer 1', `peer ${arm}`, '1.5 ip 1 1');
      builder.gossip(`peer ${arm}`, 'peer 1', `${arm}.5 ip ${arm} 1`);
    }
  });
  expectVerdict(
    few,
    'fail',
    'a peer has four neighbors where two are allowed',
    (builder) => star(builder, 4),
    {
      count: 2,
    },
  );
  expectVerdict(few, 'unknown', 'no peer has a neighbor', (builder) => builder.start());
});

/** The degrees of a network in which each new peer connects to some of the earlier ones. */
function degreesOfGrownNetwork(
  nodes: number,
  picks: number,
  alpha: number,
  random: Random,
): number[] {
  const neighbors = Array.from({ length: nodes }, () => new Set<number>());
  for (let newcomer = 1; newcomer < nodes; newcomer += 1) {
    while ((neighbors[newcomer]?.size ?? 0) < Math.min(picks, newcomer)) {
      // The earlier a peer joined, the more likely it is chosen.
      const other = random.below(newcomer);
      if (random.fraction() >= (other + 1) ** -alpha) continue;
      neighbors[newcomer]?.add(other);
      neighbors[other]?.add(newcomer);
    }
  }
  return neighbors.map(({ size }) => size);
}

/** The degrees of a network in which each new peer chooses two, by the neighbors that they have. */
function degreesByPreference(nodes: number, random: Random): number[] {
  const ends = [0, 1];
  const degrees = new Array<number>(nodes).fill(0);
  for (let newcomer = 1; newcomer < nodes; newcomer += 1) {
    const chosen = new Set<number>();
    while (chosen.size < Math.min(2, newcomer)) {
      const other = ends[random.below(ends.length)] as number;
      if (other < newcomer) chosen.add(other);
    }
    for (const other of chosen) {
      for (const one of [newcomer, other]) degrees[one] = (degrees[one] as number) + 1;
      ends.push(newcomer, other);
    }
  }
  return degrees;
}

describe('A6: degrees', () => {
  const unequal = 'degrees-unequal';
  const network = (
    builder: HistoryBuilder,
    peers: number,
    links: readonly (readonly [number, number])[],
  ): void => {
    builder.withFrame({ nodes: new HistoryBuilder({ peers }).frame.nodes }).start();
    for (const [one, other] of links) builder.connect(`peer ${one + 1}`, `peer ${other + 1}`);
    builder.wait(5_000);
  };
  const ring = (peers: number) =>
    Array.from({ length: peers }, (_, one) => [one, (one + 1) % peers] as const);
  const spokes = Array.from({ length: 17 }, (_, arm) => [0, arm + 2] as const);
  expectVerdict(unequal, 'pass', 'one of twenty peers is connected to all others', (builder) =>
    network(builder, 20, [...ring(20), ...spokes]),
  );
  expectVerdict(unequal, 'fail', 'twenty peers form a ring', (builder) =>
    network(builder, 20, ring(20)),
  );
  expectVerdict(unequal, 'fail', 'twenty peers form a ring, and one has no neighbor', (builder) =>
    network(builder, 21, ring(20)),
  );
  expectVerdict(unequal, 'unknown', 'a third of the peers has no neighbor yet', (builder) =>
    network(builder, 30, ring(20)),
  );
  expectVerdict(unequal, 'unknown', 'five peers form a ring', (builder) =>
    network(builder, 5, ring(5)),
  );

  const networks = 40;
  const shareOf = (alpha: number, isSo: (degrees: number[]) => boolean): number => {
    const random = new Random(1);
    const all = Array.from({ length: networks }, () => degreesOfGrownNetwork(30, 4, alpha, random));
    return all.filter(isSo).length / networks;
  };

  test('thirty peers that prefer the older ones pass nearly always', { tags: 'slow' }, () => {
    expect(shareOf(0.5, (degrees) => shareAsUnequal(degrees) < 0.05)).toBeGreaterThan(0.9);
  });

  test('no network of forty peers that prefer those with many neighbors is an ordinary one', {
    tags: 'slow',
  }, () => {
    const random = new Random(2);
    const shares = Array.from({ length: networks }, () =>
      shareAsUnequal(degreesByPreference(40, random)),
    );
    expect(Math.max(...shares)).toBeLessThan(0.3);
  });
  expectVerdict(unequal, 'fail', 'forty peers have as many neighbors as by chance', (builder) => {
    const random = new Random(3);
    const links = new Map<string, readonly [number, number]>();
    while (links.size < 80) {
      const [one, other] = [random.below(40), random.below(40)];
      if (one < other) links.set(`${one} ${other}`, [one, other]);
    }
    for (const one of Array.from({ length: 39 }, (_, index) => index))
      links.set(`${one} ${one + 1}`, [one, one + 1]);
    network(builder, 40, [...links.values()]);
  });

  test('thirty peers that pick earlier ones at random seldom pass', { tags: 'slow' }, () => {
    expect(shareOf(0, (degrees) => shareAsUnequal(degrees) < 0.05)).toBeLessThan(0.15);
  });
});
