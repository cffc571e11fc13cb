/** The settings and the state that all proxied connections and datagrams of a run share. */

import type { Random } from '@hearsay/common/random';
import type { NodeName, WireEvent, WirePiece } from '@hearsay/grader/history/run-event';
import type { RunPorts } from '@hearsay/runtime/ports/run-ports';
import type { Direction, MessageCodec } from '../../adapters/message-codec.js';
import { type CompleteMessage, MessageSplitter } from '../../adapters/message-splitter.js';
import { LinkConditions } from './link-conditions.js';
import { NodeDirectory } from './node-directory.js';

export interface ProxyOptions {
  readonly ports: RunPorts;
  readonly codec: MessageCodec;
  readonly random: Random;
  report(event: WireEvent): void;
  /** It is called with all data, before it is split into messages. */
  onPiece?(piece: WirePiece): void;
  /** Whether the machine is so busy that the lab may read late. */
  isOverloaded?(): boolean;
  /** Whether UDP is forwarded too. */
  readonly hasDatagrams?: boolean;
  /** Gives each node one endpoint, and forwards messages unchanged. Each must have its own IP. */
  readonly hasSharedEndpoints?: boolean;
  /**
   * Whether gossip keeps its author's own address. With translated addresses, one message has
   * another hash at each peer, and peers that compare hashes would send it to each other again.
   */
  readonly keepsGossip?: boolean;
  /** Whether connections are forwarded without being read. This needs shared endpoints. */
  readonly isOpaque?: boolean;
  /** Whether nodes are told each other's own addresses, so that they connect directly. */
  readonly isBypassed?: boolean;
}

/** As a directory, it also knows the address of each node and of each endpoint. */
export class ProxyContext extends NodeDirectory {
  readonly conditions: LinkConditions;
  readonly notListening = new Set<NodeName>();
  /** The nodes that the lab has suspended. */
  readonly frozen = new Set<NodeName>();
  /** The first message that a peer sent to a seed, without its digits. */
  registrationShape: string | undefined;
  /** Whether all traffic could be read and translated so far. */
  wireComplete: boolean;
  /** It is called with each message, by the name of its sender. */
  onMessage: (from: NodeName, message: CompleteMessage) => void = () => undefined;
  /** It is called with all data, like that of the options. */
  onPiece: (piece: WirePiece) => void = () => undefined;
  /** The node that a reader is told of in place of the one that the writer has named. */
  substitute: ((writer: NodeName, reader: NodeName, named: NodeName) => NodeName) | undefined;
  /** How long a piece is held back, to be written together with the next such piece. */
  holdMs: ((from: NodeName, to: NodeName, text: string) => number) | undefined;

  constructor(readonly options: ProxyOptions) {
    super(options.ports.ips);
    this.conditions = new LinkConditions(options.random);
    this.wireComplete = !options.isOpaque && !options.isBypassed;
  }

  /** Makes a parser for one direction of a connection; undefined if the traffic is not read. */
  splitterFor(direction: Direction): MessageSplitter | undefined {
    return this.options.isOpaque ? undefined : new MessageSplitter(this.options.codec, direction);
  }
}
