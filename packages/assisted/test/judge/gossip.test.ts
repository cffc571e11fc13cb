import { excerptOf } from '@hearsay/grader/history/excerpts';
import { describe } from 'vitest';
import { chain, expectVerdict, type HistoryBuilder } from './history-builder.js';

/** Peer 1 creates messages at this interval, and then none for two intervals. */
function generateGossip(
  builder: HistoryBuilder,
  count: number,
  apartMs: number,
  connection: number,
): void {
  for (let number = 1; number <= count; number += 1) {
    builder.gossip('peer 1', 'peer 2', `${number}.5 ip 1 ${number}`, connection).wait(apartMs);
  }
  builder.wait(1_100);
}

const aboutPeer1 = { about: ['peer 1'] };

describe('A7: the messages of a peer', () => {
  const onTime = 'gossip-on-time';
  expectVerdict(
    onTime,
    'pass',
    'messages are an interval apart',
    (builder) => generateGossip(builder, 3, 1_040, chain(builder).left),
    aboutPeer1,
  );
  expectVerdict(
    onTime,
    'fail',
    'messages are three intervals apart',
    (builder) => generateGossip(builder, 3, 3_000, chain(builder).left),
    aboutPeer1,
  );
  expectVerdict(
    onTime,
    'fail',
    'there is no message for five intervals',
    (builder) => {
      chain(builder);
      builder.wait(5_000);
    },
    aboutPeer1,
  );
  expectVerdict(
    onTime,
    'unknown',
    'the peer is alone',
    (builder) => builder.start('peer 1').wait(9_000),
    aboutPeer1,
  );
  expectVerdict(
    onTime,
    'unknown',
    'the others gossip, and have not become its neighbors',
    (builder) => {
      builder.start().connect('peer 2', 'peer 3');
      builder.wait(9_000).gossip('peer 2', 'peer 3', '1.5 ip 2 1').wait(9_000);
    },
    aboutPeer1,
  );

  const count = 'gossip-count';
  expectVerdict(
    count,
    'pass',
    'there are exactly three messages',
    (builder) => generateGossip(builder, 3, 1_000, chain(builder).left),
    aboutPeer1,
  );
  expectVerdict(
    count,
    'fail',
    'there is a fourth message',
    (builder) => generateGossip(builder, 4, 1_000, chain(builder).left),
    aboutPeer1,
  );
  expectVerdict(
    count,
    'fail',
    'there are only two messages',
    (builder) => {
      generateGossip(builder, 2, 1_000, chain(builder).left);
      builder.wait(5_000);
    },
    aboutPeer1,
  );
  expectVerdict(
    count,
    'unknown',
    'the third message was just created',
    (builder) => {
      generateGossip(builder, 3, 1_000, chain(builder).left);
      builder.setTime(builder.nowMs - 2_000);
    },
    aboutPeer1,
  );
  expectVerdict(
    count,
    'pass',
    'the fourth message was typed',
    (builder) => {
      const { left } = chain(builder);
      builder.add({ kind: 'typed', node: 'peer 1', text: 'hello' });
      generateGossip(builder, 4, 1_000, left);
    },
    aboutPeer1,
  );
  expectVerdict(
    count,
    'unknown',
    'the number of messages is unlimited',
    (builder) => {
      generateGossip(builder, 3, 1_000, chain(builder).left);
      const endless = { ...builder.frame.timing, gossipCount: 0 };
      builder.withFrame({ timing: endless, expectedTiming: endless });
    },
    aboutPeer1,
  );

  const first = 'gossip-after-connecting';
  expectVerdict(first, 'pass', 'the first message follows the first neighbor', (builder) =>
    generateGossip(builder, 1, 0, chain(builder).left),
  );
  expectVerdict(first, 'pass', 'the program never asks for connections', (builder) => {
    builder.start().gossip('peer 1', 'peer 2', '1.5 ip 1 1');
  });
  expectVerdict(
    first,
    'fail',
    'the first message is sent before the peer asks for a neighbor',
    (builder) => {
      builder.start().gossip('peer 1', 'peer 2', '1.5 ip 1 1').connect('peer 1', 'peer 3');
    },
  );
  expectVerdict(first, 'fail', 'the log has the message long before any neighbor', (builder) => {
    builder
      .start()
      .log('peer 1', 'made', { id: '1.5 ip 1 1' })
      .wait(2_000)
      .connect('peer 1', 'peer 3');
  });
  expectVerdict(first, 'unknown', 'there is no message', (builder) => chain(builder));

  const distinct = 'messages-distinct';
  expectVerdict(distinct, 'pass', 'two peers create different messages', (builder) => {
    chain(builder);
    builder.gossip('peer 1', 'peer 2', '1.5 ip 1 1').gossip('peer 3', 'peer 2', '1.5 ip 3 1');
  });
  expectVerdict(
    distinct,
    'fail',
    'two peers send the same message before it could reach them',
    (builder) => {
      chain(builder);
      builder.gossip('peer 1', 'peer 2', '1 ip 1').gossip('peer 3', 'peer 2', '1 ip 1');
    },
  );
  expectVerdict(distinct, 'fail', 'two peers log that they created the same message', (builder) => {
    chain(builder);
    builder.gossip('peer 1', 'peer 2', '1 ip 1').log('peer 1', 'made', { id: '1 ip 1' });
    builder.log('peer 2', 'made', { id: '1 ip 1' });
  });
  expectVerdict(distinct, 'unknown', 'an unreadable message may have contained it', (builder) => {
    chain(builder);
    builder.gossip('peer 1', 'peer 2', '7.5 ip 1 1');
    builder.send('peer 2', 'peer 3', { kind: 'other' }, undefined, 'wrapped 7.5:ip:1:1');
    builder.gossip('peer 3', 'peer 2', '7.5 ip 1 1');
  });
});

describe('A8: a message', () => {
  const everyone = 'gossip-reaches-everyone';
  const forward = (builder: HistoryBuilder, id: string, ...peers: string[]): void => {
    for (const [index, to] of peers.slice(1).entries())
      builder.gossip(peers[index] as string, to, id);
  };
  const all = (builder: HistoryBuilder): void => {
    forward(builder, '1.5 ip 1 1', 'peer 1', 'peer 2', 'peer 3');
    forward(builder, '1.5 ip 2 1', 'peer 2', 'peer 3');
    forward(builder, '1.5 ip 2 1', 'peer 2', 'peer 1');
    forward(builder, '1.5 ip 3 1', 'peer 3', 'peer 2', 'peer 1');
  };
  expectVerdict(everyone, 'pass', 'a message of each peer reached all others', (builder) => {
    chain(builder);
    all(builder);
  });
  expectVerdict(
    everyone,
    'unknown',
    'a peer never listened, which costs other points',
    (builder) => {
      builder.start('seed 1', 'peer 1', 'peer 2').add({ kind: 'started', node: 'peer 3' });
      forward(builder, '1.5 ip 1 1', 'peer 1', 'peer 2');
      forward(builder, '1.5 ip 2 1', 'peer 2', 'peer 1');
      builder.wait(4_000);
    },
  );
  expectVerdict(everyone, 'fail', 'a later message did not reach all', (builder) => {
    chain(builder);
    builder.wait(20_000);
    all(builder);
    forward(builder, '9.5 ip 1 2', 'peer 1', 'peer 2');
    builder.wait(4_000);
  });
  expectVerdict(
    everyone,
    'fail',
    'each peer should have created two messages',
    (builder) => {
      chain(builder);
      all(builder);
    },
    { count: 2 },
  );
  expectVerdict(everyone, 'pass', 'the peer without the message was suspended', (builder) => {
    chain(builder);
    all(builder);
    builder.add({ kind: 'stopped', node: 'peer 3' });
    forward(builder, '9.5 ip 1 2', 'peer 1', 'peer 2');
    builder.wait(4_000);
  });
  expectVerdict(
    everyone,
    'pass',
    'the only path was through a peer that has just died',
    (builder) => {
      chain(builder);
      all(builder);
      builder.wait(20_000).kill('peer 2').log('peer 1', 'made', { id: '9.5 ip 1 2' }).wait(4_000);
    },
  );
  expectVerdict(
    everyone,
    'unknown',
    'all messages were created before',
    (builder) => {
      chain(builder);
      for (const number of [1, 2, 3]) {
        for (const peer of [1, 2, 3])
          builder.gossip(
            `peer ${peer}`,
            `peer ${(peer % 3) + 1}`,
            `${number}.5 ip ${peer} ${number}`,
          );
      }
    },
    { sinceMs: 5_000 },
  );

  expectVerdict(
    everyone,
    'unknown',
    'a peer has no neighbor, which costs other points',
    (builder) => {
      builder.start().connect('peer 1', 'peer 2');
      builder.wait(8_000);
      forward(builder, '1.5 ip 1 1', 'peer 1', 'peer 2');
      forward(builder, '1.5 ip 2 1', 'peer 2', 'peer 1');
      builder.wait(4_000);
    },
  );

  const typed = 'text-reaches-everyone';
  const text = { text: 'good "morning" C:\\temp می\u200cخواهم\u2028👨\u200d👩\u200d👧' };
  const quoted = excerptOf(`1.5:ip:2:1:${text.text}`);
  const sendTyped = (builder: HistoryBuilder, from: string, to: string): HistoryBuilder =>
    builder.send(from, to, { kind: 'gossip', id: '1.5 ip 2 1' }, undefined, quoted);
  expectVerdict(
    typed,
    'pass',
    'the text reached both other peers',
    (builder) => {
      chain(builder);
      sendTyped(sendTyped(builder, 'peer 2', 'peer 1'), 'peer 2', 'peer 3');
    },
    text,
  );
  expectVerdict(
    typed,
    'fail',
    'the text reached only one of them',
    (builder) => {
      chain(builder);
      sendTyped(builder, 'peer 2', 'peer 1');
    },
    text,
  );
  expectVerdict(typed, 'fail', 'no message contains the text', (builder) => chain(builder), text);
  expectVerdict(
    typed,
    'unknown',
    'neither messages nor logs can be read',
    (builder) => {
      builder.withFrame({
        wireComplete: false,
        logs: { seed: new Set(), peer: new Set(), never: new Set() },
      });
    },
    text,
  );

  const guests = 'guest-messages-arrive';
  const offer = (builder: HistoryBuilder): void => {
    chain(builder);
    builder.add({ kind: 'offered', node: 'guest 1', id: '1.5 ip 9 1', text: '1.5:ip:9:1' });
    for (const peer of ['peer 1', 'peer 2', 'peer 3'])
      builder.gossip('guest 1', peer, '1.5 ip 9 1');
  };
  expectVerdict(
    guests,
    'pass',
    'each peer has forwarded the message or received it from another',
    (builder) => {
      offer(builder);
      forward(builder, '1.5 ip 9 1', 'peer 1', 'peer 2', 'peer 3');
    },
  );
  expectVerdict(guests, 'fail', 'the peers received the bytes but did nothing', offer);
  expectVerdict(guests, 'fail', 'a peer logs its messages, but not this one', (builder) => {
    offer(builder);
    forward(builder, '1.5 ip 9 1', 'peer 1', 'peer 2', 'peer 3');
    builder.log('peer 3', 'received', { id: '1.5 ip 1 1' });
  });
  expectVerdict(guests, 'pass', 'a peer has generated an identical message', (builder) => {
    builder.gossip('peer 3', 'peer 1', '1.5 ip 9 1');
    offer(builder);
    forward(builder, '1.5 ip 9 1', 'peer 1', 'peer 2');
    builder.log('peer 3', 'received', { id: '1.5 ip 1 1' });
  });
  expectVerdict(guests, 'unknown', 'no guest sends a message', (builder) => chain(builder));
});
