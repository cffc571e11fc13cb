/** What `node.ts` needs from a system, and Hearsay's adapter. The others' are in rivals/. */
import type { PeerOptions, SharedMap } from '../../../library/src/index.js';
import { importLibrary } from '../installed.js';
import type { Content } from '../measuring/numbered-messages.js';
import type { Shape } from '../measuring/shapes.js';

export interface ClientOptions {
  /** The number of this node, from 0. */
  readonly node: number;
  /** The address of the broker, or those of the nodes to dial. */
  readonly others: readonly string[];
  /** The node is ready when it has this many neighbors. */
  readonly neighborsMin: number;
  /** The certificate of a broker that uses TLS. */
  readonly certificate?: string | undefined;
  /** Whether the node reads the default topic from its start. */
  readonly isSubscriber: boolean;
  /** Whether messages are strings, at the publisher and at the subscribers. */
  readonly isText: boolean;
  /** Further options for Hearsay. */
  readonly peer: PeerOptions;
}

/** Hearsay and NATS both take the milliseconds to wait in this form. */
interface RequestOptions {
  readonly timeout: number;
}

export interface Client {
  readonly address?: string;
  readonly redisUrl?: string | undefined;
  /** Without this method, the client is ready at once. */
  isReady?(): boolean;
  neighbors?(): number;
  subscribe?(topics: readonly string[], isText: boolean): unknown;
  /** Tells a system without subscriptions where the next messages go. */
  route?(shape: Shape, topics: readonly string[]): void;
  publish(content: Content, topic: string): Promise<unknown> | undefined;
  /** Resolves with the answer of another node, which echoes the text. */
  request?(node: number, text: string, options: RequestOptions): Promise<string>;
  /** Makes this node one of those that `requestAny` asks. */
  joinRole?(isText: boolean): unknown;
  requestAny?(content: Content, options: RequestOptions): Promise<Content>;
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

export const defaultTopic = 'bench';
const role = { tags: { role: 'worker' } };

export const hearsay: StartClient = async (options, onMessage, onGap) => {
  const { others, neighborsMin, isSubscriber } = options;
  const peer = await (await importLibrary()).createPeer({
    ...(options.peer.seeds === undefined && others.length > 0 && { connect: others }),
    ...(isSubscriber && { topics: [defaultTopic] }),
    ...options.peer,
  });
  const subscribe = (topics: readonly string[], isText: boolean): void => {
    for (const topic of topics)
      peer.subscribe(topic, (message) => onMessage(isText ? message.text : (message.data ?? '')));
  };
  if (isSubscriber) subscribe([defaultTopic], options.isText);
  peer.on('gap', ({ missed }) => onGap(missed));
  peer.respond((query) => query.data ?? query.text);
  const knowsNames = () => !options.peer.name || peer.members().length > neighborsMin;
  return {
    address: peer.address,
    redisUrl: peer.redisUrl,
    isReady: () => peer.neighbors().length >= neighborsMin && knowsNames(),
    neighbors: () => peer.neighbors().length,
    subscribe,
    publish: (content, topic) => peer.publish(content, { topic }),
    request: (node, text, options) =>
      peer.request(`node-${node}`, text, options).then((one) => one.text),
    joinRole: () => peer.setTags(role.tags),
    requestAny: (content, options) =>
      peer.request(role, content, options).then((one) => one.data ?? one.text),
    map: () => peer.map(defaultTopic),
    ask: async (timeout) => {
      const { answers } = await peer.ask('ready?', { timeout });
      return answers.filter(({ text }) => text === 'ready?').length;
    },
  };
};
