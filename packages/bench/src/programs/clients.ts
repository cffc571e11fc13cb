/** The adapters of `node.ts`: Hearsay's public API, and bare sockets. The others are in rivals/. */
import { once } from 'node:events';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import type { PeerOptions, SharedMap } from '../../../library/src/index.js';
import { importLibrary } from '../installed.js';
import type { Content } from '../measuring/numbered-messages.js';

export interface ClientOptions {
  /** The address of the broker, or those of the nodes to dial. */
  readonly others: readonly string[];
  /** The node is ready when it has this many neighbors. */
  readonly neighborsMin: number;
  readonly isSubscriber: boolean;
  /** Whether messages are strings, at the publisher and at the subscribers. */
  readonly isText: boolean;
  /** Further options for Hearsay. */
  readonly peer: PeerOptions;
}

export interface Client {
  readonly address?: string;
  /** Without this method, the client is ready at once. */
  isReady?(): boolean;
  neighbors?(): number;
  publish(content: Content): Promise<unknown> | undefined;
  /** Waits for the broker, if `publish` returns nothing to wait for. */
  flush?(): Promise<unknown>;
  /** Resolves with the number of answers. */
  ask?(timeoutMs: number): Promise<number>;
  map?(): SharedMap<Content>;
}

export type StartClient = (
  options: ClientOptions,
  onMessage: (content: Content) => void,
  onGap: (missed: number) => void,
) => Promise<Client>;

const topic = 'bench';

export const hearsay: StartClient = async (options, onMessage, onGap) => {
  const { others, neighborsMin, isSubscriber, isText } = options;
  const peer = await (await importLibrary()).createPeer({
    ...(options.peer.seeds === undefined && others.length > 0 && { connect: others }),
    ...(isSubscriber && { topics: [topic] }),
    ...options.peer,
  });
  peer.on('message', (message) => onMessage(isText ? message.text : (message.data ?? '')));
  peer.on('gap', ({ missed }) => onGap(missed));
  peer.respond(() => 'ok');
  return {
    address: peer.address,
    isReady: () => peer.neighbors().length >= neighborsMin,
    neighbors: () => peer.neighbors().length,
    publish: (content) => peer.publish(content, { topic }),
    map: () => peer.map(topic),
    ask: async (timeout) => {
      const { answers } = await peer.ask('ready?', { timeout });
      return answers.filter(({ text }) => text === 'ok').length;
    },
  };
};

/** Texts travel as lines over TCP, and all lines of a tick share one write. */
export const sockets: StartClient = async ({ others: [port], neighborsMin }, onMessage) => {
  const subscribers: Socket[] = [];
  const server = createServer({ noDelay: true }, (socket) => subscribers.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  let rest = '';
  const read = (chunk: string): void => {
    const lines = (rest + chunk).split('\n');
    rest = lines.pop() as string;
    for (const line of lines) onMessage(line);
  };
  if (port !== undefined) connect(Number(port), '127.0.0.1').setEncoding('utf8').on('data', read);
  let batch = '';
  let written: Promise<unknown> = Promise.resolve();
  const write = () => {
    const bytes = Buffer.from(batch);
    batch = '';
    return Promise.all(subscribers.map((one) => new Promise((done) => one.write(bytes, done))));
  };
  return {
    address: String((server.address() as AddressInfo).port),
    isReady: () => port !== undefined || subscribers.length >= neighborsMin,
    publish: (content) => {
      if (batch === '') written = Promise.resolve().then(write);
      batch += `${content}\n`;
    },
    flush: () => written,
  };
};
