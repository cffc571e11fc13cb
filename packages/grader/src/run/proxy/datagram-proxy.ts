/**
 * Forwards datagrams unchanged. A datagram sent to an endpoint leaves from the endpoint at which
 * the receiver knows the sender, so its source address identifies the sender.
 *
 * Some programs send a request from a temporary socket and wait there for the answer. Such a
 * datagram leaves from a separate reply port, which forwards the answer back.
 */

import { type Address, formatAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import {
  decodeFileMessage,
  type FileMessage,
  isFileMessage,
  RawMsgpack,
  type RequestId,
} from '@hearsay/common/protocol/file-message';
import type { FileMessageSummary } from '../../history/run-event.js';
import { type NodeName, noConnection } from '../../history/run-event.js';
import type { MessageCodec } from '../../program/adapters/message-codec.js';
import { excerptOf } from '../../program/adapters/message-splitter.js';
import type { ProxyContext } from './proxy-connection.js';
import type { ProxyEndpoint } from './proxy-endpoint.js';
import { DatagramEndpoint } from './proxy-endpoint.js';

/** Beyond this limit, the oldest reply port is closed. Most are used only once. */
const replyPortsMax = 128;

export interface DatagramProxyContext
  extends Pick<ProxyContext, 'directory' | 'conditions' | 'report'> {
  readonly codec: MessageCodec;

  /** Returns the endpoint at which the client knows the target, and creates it if necessary. */
  readonly endpointFor: (
    client: NodeName,
    target: NodeName,
  ) => ProxyEndpoint | Promise<ProxyEndpoint>;
  readonly ipOf: (name: NodeName) => string;
  readonly isNotListening: (name: NodeName) => boolean;
}

interface DatagramRoute {
  readonly from: NodeName;
  /** Address of the sending socket. */
  readonly source: Address;
  readonly to: NodeName;
  /** Receiving address, if it is not the node's own. */
  readonly deliverTo?: Address;
}

export class DatagramProxy {
  private readonly fileMessages: FileMessageReader;
  /** The key is the address of the sending socket. */
  private readonly replyPorts = new BoundedMap<string, Promise<DatagramEndpoint | undefined>>(
    replyPortsMax,
    (oldest) => void oldest.then((port) => port?.close()),
  );

  /**
   * Nodes that have sent something since they started. They receive datagrams even before they
   * count as listening.
   */
  private readonly activeNodes = new Set<NodeName>();

  constructor(private readonly context: DatagramProxyContext) {
    this.fileMessages = new FileMessageReader((address) => context.directory.nameOf(address));
  }

  /** Drops the datagram if the receiver is not listening. */
  forward(route: DatagramRoute, bytes: Buffer): void {
    const { from, source, to } = route;
    const { directory, conditions, isNotListening } = this.context;
    const own = directory.addressOf(from);
    const isFromOtherPort = own !== undefined && own.port !== source.port;
    this.activeNodes.add(from);
    const canReceive = this.activeNodes.has(to) || !isNotListening(to);
    const delayMs = canReceive ? conditions.datagramDelayMs(from, to) : undefined;
    this.reportDatagram(route, bytes, isFromOtherPort, delayMs === undefined);
    const address = route.deliverTo ?? directory.addressOf(to);
    if (delayMs === undefined || address === undefined) return;
    const send = (port: Pick<DatagramEndpoint, 'send'> | undefined): void => {
      if (delayMs === 0) port?.send(bytes, address);
      else setTimeout(() => port?.send(bytes, address), delayMs).unref();
    };
    const port = isFromOtherPort
      ? this.replyPortFor(from, source)
      : this.context.endpointFor(to, from);
    // A promise would delay each of the thousands of datagrams of a large file.
    if (port instanceof Promise) void port.then(send);
    else send(port);
  }

  /** Call this when the program of the node has exited. */
  forget(node: NodeName): void {
    this.activeNodes.delete(node);
  }

  close(): void {
    for (const replyPort of this.replyPorts.values()) void replyPort.then((port) => port?.close());
    this.replyPorts.clear();
  }

  private reportDatagram(
    { from, to }: DatagramRoute,
    bytes: Buffer,
    isFromOtherPort: boolean,
    isLost: boolean,
  ): void {
    const described = isFileMessage(bytes)
      ? this.fileMessages.read(from, to, bytes)
      : this.parseDatagram(bytes);
    if (described === undefined) return;
    this.context.report({
      kind: 'said',
      connection: noConnection,
      from,
      to,
      ...described,
      ...(isLost ? { lost: true } : {}),
      ...(isFromOtherPort ? { nameless: true } : {}),
    });
  }

  private parseDatagram(bytes: Buffer) {
    const { directory, codec } = this.context;
    const text = bytes.toString();
    const message = directory.withNames(codec.read(text, { from: 'peer', to: 'peer' }));
    return { message, text: excerptOf(text) };
  }

  private replyPortFor(node: NodeName, source: Address): Promise<DatagramEndpoint | undefined> {
    const { directory, ipOf } = this.context;
    return this.replyPorts.getOrCreate(formatAddress(source), () =>
      DatagramEndpoint.open({ ip: ipOf(node), port: 0 }, (bytes, responder) => {
        const from = directory.nameOf(responder);
        if (from !== undefined)
          this.forward({ from, source: responder, to: node, deliverTo: source }, bytes);
      }),
    );
  }
}

/** Minimum time between two reported blocks on the same route. */
const blockReportIntervalMs = 100;

interface DescribedMessage {
  readonly message: FileMessageSummary | { readonly kind: 'other' };
  readonly text: string;
}

interface UnreportedBlocks {
  sinceMs: number;
  bytes: number;
}

/**
 * Parses the messages of nodes that share files. A large file causes thousands of blocks and
 * requests a second, so only some are reported, each with the sum of those before it.
 */
export class FileMessageReader {
  private readonly unreported = new Map<string, UnreportedBlocks>();

  constructor(private readonly nameOf: (address: Address) => NodeName | undefined) {}

  /** Undefined if the datagram is not to be reported. */
  read(from: NodeName, to: NodeName, bytes: Uint8Array): DescribedMessage | undefined {
    const decoded = decodeFileMessage(bytes);
    if (!decoded.ok)
      return { message: { kind: 'other' }, text: `invalid message: ${decoded.error}` };
    const message = decoded.value;
    const contents = message.msgtype === 'filecontents' ? message.filecontents.length : 0;
    const isBlock = 'offset' in message && (message.offset ?? 0) > 0;
    const reportedBytes = isBlock ? this.countBlock(`${from} → ${to}`, contents) : contents;
    if (reportedBytes === undefined) return undefined;
    return { message: this.summaryOf(message, bytes.length, reportedBytes), text: textOf(message) };
  }

  /** Returns the sum of bytes if a report is due. */
  private countBlock(route: string, bytes: number): number | undefined {
    const nowMs = performance.now();
    const before = this.unreported.get(route);
    const sum = (before?.bytes ?? 0) + bytes;
    const isDue = before === undefined || nowMs - before.sinceMs >= blockReportIntervalMs;
    if (isDue) this.unreported.set(route, { sinceMs: nowMs, bytes: 0 });
    else before.bytes = sum;
    return isDue ? sum : undefined;
  }

  private summaryOf(
    message: FileMessage,
    datagramBytes: number,
    contentsBytes: number,
  ): FileMessageSummary {
    const { msgtype: what } = message;
    const name = (address: Address): NodeName => this.nameOf(address) ?? formatAddress(address);
    const id = idText('msgid' in message ? message.msgid : message.replyto);
    const common = { kind: 'files', what, id, datagramBytes } as const;
    switch (message.msgtype) {
      case 'search':
        return { ...common, file: message.filename, search: message.searchid };
      case 'getfile':
        return { ...common, file: message.filename, isKnown: message.token !== undefined };
      case 'peerlist':
        return { ...common, peers: message.peers.map(name) };
      case 'searchresult':
        return { ...common, peers: [name(message.atpeer)] };
      case 'filecontents':
        return { ...common, contentsBytes, fileBytes: message.size };
      default:
        return common;
    }
  }
}

/** The same text for a request and its answer, even if they encode the ID differently. */
function idText(id: RequestId): string {
  if (id instanceof RawMsgpack) return idText(id.value ?? id.bytes);
  return id instanceof Uint8Array ? Buffer.from(id).toString('hex') : String(id);
}

/** For example `search msgid=7 filename=notes.txt`. */
function textOf({ msgtype, ...fields }: FileMessage): string {
  const fieldTexts = Object.entries(fields).flatMap(([key, value]) => {
    if (value === undefined || value === false) return [];
    if (key === 'filecontents') return [`filecontents=(${value.length} bytes)`];
    if (key === 'atpeer') return [`atpeer=${formatAddress(value)}`];
    if (key === 'peers') return [`peers=${value.map(formatAddress).join(',')}`];
    return [`${key}=${idText(value)}`];
  });
  return excerptOf([msgtype, ...fieldTexts].join(' '));
}
