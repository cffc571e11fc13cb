/**
 * Forwards datagrams unchanged. A datagram sent to an endpoint leaves from the endpoint at which
 * the receiver knows the sender, so its source address identifies the sender.
 *
 * Some programs send a request from a temporary socket and wait there for the answer. Such a
 * datagram leaves from a separate reply port, which forwards the answer back.
 */

import { type Address, formatAddress } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { excerptOf } from '@hearsay/grader/history/excerpts';
import {
  type FileMessageSummary,
  type NodeName,
  noConnection,
} from '@hearsay/grader/history/run-event';
import {
  decodeFileMessage,
  type FileMessage,
  isFileMessage,
  RawMsgpack,
  type RequestId,
} from '@hearsay/peer/variants/files/file-message';
import { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import type { ProxyContext } from './proxy-context.js';

/** Beyond this limit, the oldest reply port is closed. Most are used only once. */
const replyPortsMax = 128;

interface DatagramRoute {
  readonly from: NodeName;
  /** Address of the sending socket. */
  readonly source: Address;
  readonly to: NodeName;
  /** Receiving address, if it is not the node's own. */
  readonly deliverTo?: Address;
}

interface DatagramEndpoints extends ProxyContext {
  datagramsFor(
    client: NodeName,
    target: NodeName,
  ): DatagramSocket | Promise<DatagramSocket | undefined>;
}

export class DatagramProxy {
  private readonly fileMessages: FileMessageReader;
  /** The key is the address of the sending socket. */
  private readonly replyPorts = new BoundedMap<string, Promise<DatagramSocket | undefined>>(
    replyPortsMax,
    (oldest) => void oldest.then((port) => port?.close()),
  );

  /**
   * Nodes that have sent something since they started. They receive datagrams even before they
   * count as listening.
   */
  private readonly activeNodes = new Set<NodeName>();

  constructor(private readonly proxy: DatagramEndpoints) {
    this.fileMessages = new FileMessageReader((address) => proxy.nameOf(address));
  }

  /** Drops the datagram if the receiver is not listening. */
  forward(route: DatagramRoute, bytes: Uint8Array): void {
    const { from, source, to } = route;
    const { proxy } = this;
    const own = proxy.addressOf(from);
    const isFromOtherPort = own !== undefined && own.port !== source.port;
    this.activeNodes.add(from);
    const canReceive = this.activeNodes.has(to) || !proxy.notListening.has(to);
    const delayMs = canReceive ? proxy.conditions.datagramDelayMs(from, to) : undefined;
    this.reportDatagram(route, bytes, isFromOtherPort, delayMs === undefined);
    const address = route.deliverTo ?? proxy.addressOf(to);
    if (delayMs === undefined || address === undefined) return;
    const send = (port: DatagramSocket | undefined): void => {
      if (delayMs === 0) port?.send(address, bytes);
      else setTimeout(() => port?.send(address, bytes), delayMs).unref();
    };
    const port = isFromOtherPort ? this.replyPortFor(from, source) : proxy.datagramsFor(to, from);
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
    bytes: Uint8Array,
    isFromOtherPort: boolean,
    isLost: boolean,
  ): void {
    const described = isFileMessage(bytes)
      ? this.fileMessages.read(from, to, bytes)
      : this.parseDatagram(bytes);
    if (described === undefined) return;
    this.proxy.options.report({
      kind: 'said',
      connection: noConnection,
      from,
      to,
      ...described,
      ...(isLost ? { lost: true } : {}),
      ...(isFromOtherPort ? { nameless: true } : {}),
    });
  }

  private parseDatagram(bytes: Uint8Array) {
    const text = Buffer.from(bytes).toString();
    const parsed = this.proxy.options.codec.read(text, { from: 'peer', to: 'peer' });
    return { message: this.proxy.withNames(parsed), text: excerptOf(text) };
  }

  private replyPortFor(node: NodeName, source: Address): Promise<DatagramSocket | undefined> {
    return this.replyPorts.getOrInsertComputed(formatAddress(source), async () => {
      const ip = this.proxy.options.ports.ipOf(node);
      const port = await DatagramSocket.open({ ip, port: 0 }).catch(() => undefined);
      port?.onDatagram((responder, bytes) => {
        const from = this.proxy.nameOf(responder);
        if (from !== undefined)
          this.forward({ from, source: responder, to: node, deliverTo: source }, bytes);
      });
      return port;
    });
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

  /** Returns undefined if the datagram is not to be reported. */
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
