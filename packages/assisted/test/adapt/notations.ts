/** Notations of students' programs, and a network in which nodes use them. */
import type { Address } from '@hearsay/common/address';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import type { Observation, ObservedLine, TimedPiece } from '../../src/adapt/observation.js';
import type { MessageKind } from '../../src/adapters/dialect.js';

/** How a program writes its messages and log lines. */
export interface Notation {
  readonly time: (wallMs: number) => string;
  readonly register: (own: Address) => string;
  readonly list: (peers: readonly Address[]) => string;
  readonly connect: (own: Address) => string;
  /** Undefined if a request has no answer. */
  readonly accepted?: (own: Address) => string;
  readonly ask: (time: string, own: Address) => string;
  readonly answer: (time: string, asker: Address, own: Address) => string;
  readonly gossip: (time: string, author: Address, number: number, sender: Address) => string;
  readonly dead: (dead: Address, time: string, own: Address) => string;
  /** Puts the length before a message, or the end behind it. */
  readonly frame: (text: string) => string;
  readonly received: (time: string, gossip: string, sender: Address) => string;
}

const address = ({ ip, port }: Address): string => `${ip}:${port}`;
const date = (wallMs: number): Date => new Date(wallMs);
const clock = (wallMs: number, joint: string): string =>
  date(wallMs).toTimeString().slice(0, 8).replaceAll(':', joint);

const plain: Notation = {
  time: (wallMs) => String(wallMs / 1_000),
  register: (own) => `Register ${address(own)}`,
  list: (peers) => peers.map(address).join(','),
  connect: (own) => `New Connect Request From:${address(own)}`,
  accepted: () => 'New Connect Accepted',
  ask: (time, own) => `Liveness Request:${time}:${own.ip}`,
  answer: (time, asker, own) => `Liveness Reply:${time}:${asker.ip}:${own.ip}`,
  gossip: (time, author, number) => `${time}:${address(author)}:${number}`,
  dead: (dead, time, own) => `Dead Node:${address(dead)}:${time}:${own.ip}`,
  frame: (text) => `${text}\n`,
  received: (time, gossip, sender) => `${time} got ${gossip} from ${address(sender)}`,
};

const { accepted: _, ...withoutAnswer } = plain;
const withLength = (text: string): string => `\0\0\0${String.fromCharCode(text.length)}${text}`;
const json =
  (type: string) =>
  (payload: object | string): string =>
    JSON.stringify({ type, payload });

export const notations: Readonly<Record<string, Notation>> = {
  'lines with fractions of seconds': plain,
  'bare texts, lists with commas at both ends, and times with dots': {
    ...plain,
    time: (wallMs) => clock(wallMs, '.'),
    register: ({ port }) => `Connect From::${port}`,
    list: (peers) => `,${peers.map((peer) => `${address(peer)},`).join('')}`,
    connect: ({ port }) => `Hello From::${port}`,
    frame: (text) => text,
  },
  'JSON behind its length, with the address of the one that forwards': {
    ...plain,
    time: (wallMs) => `[${clock(wallMs, ':')}]`,
    register: json('hello'),
    list: json('peers'),
    connect: json('join'),
    accepted: () => json('ok')(''),
    ask: (time, own) => json('alive?')(`${time}${own.ip}`),
    answer: (time, asker, own) => json('alive!')(`${time}${asker.ip}:${own.ip}`),
    gossip: (time, author, number, sender) =>
      JSON.stringify({
        type: 'gossip',
        text: `${time}:${author.ip}: Message ${number} [Hello from Node-${author.port}]`,
        via: sender.port,
      }),
    dead: (dead, time, own) => json('dead')(`Dead Node:${address(dead)}:${time}:${own.ip}`),
    frame: withLength,
    received: (time, gossip, sender) => `${time} ${JSON.parse(gossip).text} <- ${address(sender)}`,
  },
  'whole seconds, numbers that carry the port, and lists with semicolons': {
    ...plain,
    time: (wallMs) => String(Math.floor(wallMs / 1_000)),
    list: (peers) => `Peers: ${peers.map(address).join(';')}`,
    gossip: (time, author, number) => `${time}:${author.ip}:${author.port}0${number}`,
  },
  'no answer to a connection request, and more fields in what is passed on': {
    ...withoutAnswer,
    connect: (own) => json('hello')(address(own)),
    gossip: (time, author, number, sender) =>
      JSON.stringify({
        type: 'gossip',
        ...{ text: `${time}:${author.ip}:${number}`, origin: author.port },
        ...(sender.port !== author.port && { sender: sender.port }),
      }),
    received: (time, gossip, sender) => `${time} ${JSON.parse(gossip).text} <- ${address(sender)}`,
  },
  'times with arrows, and the port behind a space': {
    ...plain,
    time: (wallMs) => clock(wallMs, ':').replace(':', '->'),
    register: ({ ip, port }) => `JOIN ${ip} ${port}`,
    list: (peers) => peers.map(({ ip, port }) => `${ip} ${port} `).join(''),
    connect: ({ ip, port }) => `HELLO ${ip} ${port}`,
  },
  'random words, and the time as C writes it': {
    ...plain,
    time: (wallMs) => `Mon Feb  2 ${clock(wallMs, ':')} 2026`,
    gossip: (time, author, number) =>
      `${time}:${address(author)}:${number}:${['hi', 'good day', 'bye'][(author.port + number) % 3]}`,
  },
  'numbers instead of names, lists of ports, and a hop count': {
    ...plain,
    register: ({ port }) => `1|${port}`,
    list: (peers) => JSON.stringify(peers.map(({ port }) => port)),
    connect: ({ port }) => `2|${port}`,
    ask: (time, own) => `3|${time}|${own.port}`,
    answer: (time, _asker, own) => `4|${time}|${own.port}`,
    gossip: (time, author, number, sender) =>
      `5|${sender.port === author.port ? 8 : 7}|${time}:${author.port}:${number}`,
    received: (time, gossip, sender) => `${time} ${gossip.slice(4)} <- ${address(sender)}`,
  },
  'a number in the name of each peer, and ports before their IPs': {
    ...plain,
    list: (peers) =>
      JSON.stringify({ peers: peers.map(({ ip, port }) => ({ port, up: true, ip })) }),
    gossip: (time, { ip, port }, number) => `${time}:${ip}:node${port % 4} says ${number}`,
  },
  'times without signs, and a port that touches its IP': {
    ...plain,
    time: (wallMs) => `2026-02-02 ${clock(wallMs, '')}`,
    answer: (time, asker, own) => `Liveness Reply:${time}:${address(asker)}:${own.ip}${own.port}`,
  },
  'times without leading zeros, and a length in ten digits': {
    ...plain,
    time: (wallMs) => clock(wallMs, ':').replace(/:0/g, ':'),
    frame: (text) => String(text.length).padStart(10, '0') + text,
  },
  'the port of only the sender, and a length in eight bytes': {
    ...plain,
    time: (wallMs) => clock(wallMs, ':'),
    gossip: (time, { ip }, number, sender) => `via ${sender.port} ${time}:${ip}:${number}`,
    frame: (text) => `\0\0\0\0${withLength(text)}`,
    received: (time, gossip, sender) => `${time} ${gossip.slice(10)} <- ${address(sender)}`,
  },
  'messages that are padded to a kilobyte': { ...plain, frame: (text) => text.padEnd(1_024) },
  'a new sending time in each envelope, and lists with more than addresses': {
    ...plain,
    list: (peers) =>
      JSON.stringify({ peers: peers.map(({ ip, port }) => ({ ip, port, joined: 1_770_000_000 })) }),
    gossip: (time, author, number, sender) =>
      `${time}:${author.ip}:${number}|${1_770_000_000 + sender.port / 1_000}`,
  },
};

const seeds = ['seed 1', 'seed 2', 'seed 3'];
const peers = ['peer 1', 'peer 2', 'peer 3', 'peer 4'];
const beganWallMs = new Date(2026, 1, 2, 10, 20, 30, 250).getTime();
const killedAtMs = 30_000;

export interface Talk extends Observation {
  readonly kinds: readonly string[];
  /** The number of messages that a peer has written down as received. */
  readonly receipts: number;
}

/** All peers are neighbors; each forwards what it gets first, and peer 1 dies. */
export function talkIn(notation: Notation): Talk {
  const nodes = new Map(
    [...seeds, ...peers].map((name, index) => [
      name,
      { ip: '127.0.0.1', port: 20_100 + 13 * index },
    ]),
  );
  const at = (name: NodeName): Address => nodes.get(name) as Address;
  const pieces: TimedPiece[] = [];
  const kinds: MessageKind[] = [];
  const lines: ObservedLine[] = [];
  let receipts = 0;
  const connections = new Map<string, number>();
  const say = (
    atMs: number,
    kind: MessageKind,
    from: NodeName,
    to: NodeName,
    text: string,
  ): void => {
    const link = [from, to].sort().join();
    const connection = connections.get(link) ?? connections.size + 1;
    connections.set(link, connection);
    const isFromDialer = roleOf(from) === 'peer' && (roleOf(to) === 'seed' || from > to);
    pieces.push({ atMs, connection, from, to, isFromDialer, text: notation.frame(text) });
    kinds.push(kind);
  };
  const write = (node: NodeName, text: string): void => {
    lines.push({
      node,
      file: `${roleOf(node)}-${at(node).port}.log`,
      line: lines.length + 1,
      text,
    });
  };
  const timeAt = (atMs: number): string => notation.time(beganWallMs + atMs);
  for (const [index, peer] of peers.entries()) {
    const joinedMs = 100 * index;
    const known = peers.slice(0, index + 1).map(at);
    for (const seed of seeds.slice(0, 2)) {
      say(joinedMs, 'register', peer, seed, notation.register(at(peer)));
      say(joinedMs + 5, 'list', seed, peer, notation.list(known));
      write(peer, `${timeAt(joinedMs)} list of seed ${address(at(seed))}: ${known.map(address)}`);
      write(seed, `${timeAt(joinedMs)} registered ${address(at(peer))}`);
    }
    for (const other of peers.slice(0, index)) {
      say(joinedMs + 10, 'connect', peer, other, notation.connect(at(peer)));
      const answer = notation.accepted?.(at(other));
      if (answer !== undefined) say(joinedMs + 12, 'accepted', other, peer, answer);
    }
  }
  const living = (atMs: number): readonly NodeName[] =>
    atMs > killedAtMs ? peers.slice(1) : peers;
  for (let round = 1; round <= 10; round += 1) {
    for (const [index, author] of peers.entries()) {
      const madeMs = 4_000 * round + 1_100 * index;
      if (!living(madeMs).includes(author)) continue;
      const time = timeAt(madeMs);
      const textFrom = (sender: NodeName) => notation.gossip(time, at(author), round, at(sender));
      write(author, `${time} made ${textFrom(author)}`);
      for (const first of living(madeMs).filter((one) => one !== author)) {
        say(madeMs, 'gossip', author, first, textFrom(author));
        receipts += 1;
        write(first, notation.received(time, textFrom(author), at(author)));
        for (const next of living(madeMs).filter((one) => one !== author && one !== first)) {
          say(madeMs + 20, 'gossip', first, next, textFrom(first));
        }
      }
    }
  }
  for (const roundMs of [13_000, 26_000, 39_000]) {
    for (const [index, asker] of living(roundMs).entries()) {
      for (const other of living(roundMs).filter((one) => one !== asker)) {
        const askedMs = roundMs + 150 * index;
        const time = timeAt(askedMs);
        say(askedMs, 'liveness-request', asker, other, notation.ask(time, at(asker)));
        say(
          ...([askedMs + 5, 'liveness-reply', other, asker] as const),
          notation.answer(time, at(asker), at(other)),
        );
      }
    }
  }
  for (const reporter of peers.slice(1)) {
    for (const seed of seeds.slice(0, 2)) {
      const text = notation.dead(at('peer 1'), timeAt(65_000), at(reporter));
      say(65_000, 'dead-node', reporter, seed, text);
      write(seed, `${timeAt(65_000)} Dead Node ${address(at('peer 1'))}`);
    }
  }
  const inOrder = pieces
    .map((piece, index) => ({ piece, kind: kinds[index] as MessageKind }))
    .sort((a, b) => a.piece.atMs - b.piece.atMs);
  return {
    ...{ nodes, killed: 'peer 1', killedAtMs, beganWallMs, tookMs: 70_000, lines },
    ...{ choosesPorts: false, pinged: [], receipts },
    pieces: inOrder.map(({ piece }) => piece),
    kinds: inOrder.map(({ kind }) => kind),
  };
}

type Addition = Partial<TimedPiece> & { readonly kind?: string };

/** A talk with more messages, each right after the piece that it is made from. */
export function talkWith(
  talk: Talk,
  additionsTo: (piece: TimedPiece, kind: string) => readonly Addition[],
): Talk {
  const all = talk.pieces.flatMap((piece, index) => {
    const kind = talk.kinds[index] ?? '';
    const more = additionsTo(piece, kind).map((one) => ({ ...piece, kind: 'chatter', ...one }));
    return [{ ...piece, kind }, ...more];
  });
  return {
    ...talk,
    pieces: all.map(({ kind, ...piece }) => piece),
    kinds: all.map(({ kind }) => kind),
  };
}
