/**
 * The upper limit in every shape: a TCP connection between any two nodes, and one write for all
 * that a tick has produced, or a millisecond if each turn has one message. Both ends know the
 * shape, so a message needs no header.
 */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Content } from '../measuring/numbered-messages.js';
import { reads, type Shape } from '../measuring/shapes.js';
import type { StartClient } from './clients.js';

interface Link {
  readonly socket: Socket;
  /** Answers come in the order of their requests. */
  readonly waiting: ((answer: string) => void)[];
}

/** Messages that go to the same nodes. */
type Outbox = { readonly links: readonly Link[]; readonly contents: Content[] };

export const sockets: StartClient = async ({ node, others, neighborsMin }, onMessage) => {
  const links = new Map<number, Link>();
  const due: Outbox[] = [];
  let shape: Shape;
  let outboxes: Map<number | string, Outbox>;
  let written: Promise<unknown> = Promise.resolve();

  const write = ({ links, contents }: Outbox) => {
    const all = contents.splice(0);
    const bytes = shape.isText ? Buffer.from(all.join('')) : Buffer.concat(all as Buffer[]);
    return links.map(({ socket }) => new Promise((done) => socket.write(bytes, done)));
  };
  const send = (content: Content, to: number | string): void => {
    const outbox = outboxes.get(to) as Outbox;
    if (outbox.contents.push(content) > 1 || due.push(outbox) > 1) return;
    // A tick comes after all promise callbacks, which may send more.
    const tick = shape.pace === 'turns' ? elapsed(1) : new Promise((go) => process.nextTick(go));
    written = tick.then(() => Promise.all(due.splice(0).flatMap(write)));
  };
  const add = (other: number, socket: Socket): void => {
    const link: Link = { socket, waiting: [] };
    links.set(other, link);
    const receive = (bytes: Buffer, at: number): void => {
      const end = at + shape.bytes;
      const content = shape.isText ? bytes.toString('utf8', at, end) : bytes.subarray(at, end);
      if (shape.pace !== 'requests') onMessage(content);
      else if (Number(content[0]) !== node) send(content, other);
      else link.waiting.shift()?.(content as string);
    };
    let rest: Buffer = Buffer.alloc(0);
    socket.on('data', (chunk: Buffer) => {
      let at = rest.length === 0 ? 0 : shape.bytes - rest.length;
      if (at > 0) rest = Buffer.concat([rest, chunk.subarray(0, at)]);
      if (at > chunk.length) return;
      if (at > 0) receive(rest, 0);
      for (; at + shape.bytes <= chunk.length; at += shape.bytes) receive(chunk, at);
      rest = chunk.subarray(at);
    });
    // The other node may end first.
    socket.on('error', () => {});
  };

  // A node dials all earlier nodes, and sends its number as the first byte.
  const server = createServer({ noDelay: true }, (socket) =>
    socket.once('data', ([other]: Buffer) => add(other as number, socket)),
  );
  await once(server.listen(0, '127.0.0.1'), 'listening');
  for (const [other, port] of others.entries()) {
    const socket = connect({ port: Number(port), host: '127.0.0.1', noDelay: true });
    socket.write(Uint8Array.of(node));
    add(other, socket);
  }
  return {
    address: String((server.address() as AddressInfo).port),
    isReady: () => links.size >= neighborsMin,
    route(given, topics) {
      shape = given;
      outboxes = new Map([...links].map(([to, link]) => [to, { links: [link], contents: [] }]));
      for (const [n, topic] of topics.entries()) {
        const readers = links
          .keys()
          .filter((to) => reads(shape, to, n))
          .toArray();
        const shared = { links: readers.map((to) => links.get(to) as Link), contents: [] };
        const own = shape.isSelective && outboxes.get(readers[0] as number);
        outboxes.set(topic, own || shared);
      }
    },
    publish: (content, topic) => void send(content, topic),
    flush: () => written,
    request: (to, text) =>
      new Promise((resolve) => {
        links.get(to)?.waiting.push(resolve);
        send(text, to);
      }),
  };
};
