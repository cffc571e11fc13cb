/**
 * A proxied connection: a node has connected to an endpoint, and the lab connects to the target.
 * Messages are recorded and forwarded with translated addresses.
 *
 * Both sides behave as without the lab: if the target does not accept, the client's connection is
 * reset; if one side ends or resets its stream, so does the lab on the other side.
 */

import type { Socket } from 'node:net';
import { type Address, formatEndpoint } from '@hearsay/common/address';
import { type NodeName, roleOf, type WireEvent } from '@hearsay/grader/history/run-event';
import { labIp } from '@hearsay/runtime/ports/run-ports';
import { textsIn } from '../../adapters/envelope.js';
import type { ParsedMessage } from '../../adapters/message-codec.js';
import type { CompleteMessage } from '../../adapters/message-splitter.js';
import type { PartialAddress } from '../../adapters/partial-address.js';
import { connectTo, dialUntilHeard, readFirstPiece } from './dial.js';
import type { ProxyContext } from './proxy-context.js';
import {
  ProxyStream,
  resetConnection,
  type StreamHandler,
  type Translated,
} from './proxy-stream.js';
import { type Part, partsKeepingGossip } from './translated-parts.js';

/** Events that wait until the dialer is identified. */
type UnattributedReport = (from: NodeName) => void;

/**
 * At most so many events wait for the name of the dialer, since a node that only listens never
 * identifies itself.
 */
const unattributedMax = 32;

/**
 * Delay before the end of a stream is forwarded after both sides have ended. On a busy machine, the
 * lab learns of a process's exit that much later than of its closed connections.
 */
const exitDelayMs = 1_000;

/**
 * Data for a frozen node waits this long. The request that ends a freeze then arrives after the
 * node has read its backlog, which many programs take for a single unknown message.
 */
const thawMs = 100;

/** More is a flood, whose messages are not written apart. */
const unframedBytesMax = 512;

/** It has accepted the connection, and holds the endpoints of all nodes. */
interface ConnectionOwner extends ProxyContext {
  addressFor(reader: NodeName | undefined, node: NodeName): Address | Promise<Address>;
  watchAddresses(writer: NodeName, piece: string): void;
  assumeListening(name: NodeName): Promise<void>;
  withEndpointPort<T>(
    client: NodeName,
    target: NodeName,
    use: (port?: number) => Promise<T>,
  ): Promise<T>;
  onHalfClosed(connection: ProxyConnection): void;
  onClosed(connection: ProxyConnection): void;
}

export class ProxyConnection {
  private targetSocket: Socket | undefined;
  private isClosed = false;
  private hasEnded = false;
  private readonly unattributed: UnattributedReport[] = [];
  private isIdentified: boolean;
  /** Events name the dialer by its socket address if it never identifies itself. */
  private readonly dialerFallbackName: string;

  /** @param dialer undefined if it is identified later, by its first message. */
  constructor(
    private readonly connectionId: number,
    public dialer: NodeName | undefined,
    readonly target: NodeName,
    private readonly dialerSocket: Socket,
    private readonly proxy: ConnectionOwner,
  ) {
    this.isIdentified = dialer !== undefined;
    this.dialerFallbackName = formatEndpoint(
      dialerSocket.remoteAddress ?? labIp,
      dialerSocket.remotePort,
    );
    dialerSocket.on('error', () => undefined);
    dialerSocket.on('close', () => this.close());
  }

  /** Connects to the target and starts forwarding. */
  async connect(): Promise<void> {
    const { dialerSocket, proxy } = this;
    const handler = this.streamHandlerFor(true);
    const { remotePort } = dialerSocket;
    const early = await readFirstPiece(dialerSocket);
    if (early && !handler.isPartial(early)) this.identifyByValues(early.toString('latin1'));
    const canSendEarly =
      early !== undefined &&
      proxy.conditions.hasNoFaults &&
      !handler.isPartial(early) &&
      handler.partsOf(early).length === 1;
    const translatedEarly = canSendEarly ? await this.translateEarly(early) : undefined;
    const isSentEarly = translatedEarly !== undefined && early !== undefined;
    let port: number | undefined;
    let isRecorded = false;
    const recordDial = (): void => {
      if (isRecorded || this.isClosed) return;
      isRecorded = true;
      this.report(true, { kind: 'dialed' });
      if (!isSentEarly) return;
      handler.holdMs(early);
      void handler.transform(early);
    };
    // A frozen node accepts nothing once its backlog is full, but the judge counts each request.
    if (proxy.frozen.has(this.target)) recordDial();
    // What a message leads to must not be recorded before the message.
    const onConnect = ({ localPort = 0 }: Socket): void => {
      const isFirst = port === undefined;
      port = localPort;
      if (isFirst || this.isIdentified)
        this.whenIdentified((from) => proxy.addSocket(port ?? 0, from));
      recordDial();
    };
    const { dialer, target } = this;
    if (dialer !== undefined) await proxy.assumeListening(dialer);
    const address = proxy.addressOf(target);
    // Some programs identify a node by the IP or the port that its connection comes from.
    const dialFrom = async (port?: number) =>
      address &&
      connectTo(address, { ip: proxy.ownIps.get(dialer ?? '') ?? labIp, port }, (socket) => {
        onConnect(socket);
        if (translatedEarly !== undefined) socket.write(translatedEarly);
      });
    const isBound = dialer !== undefined && remotePort === (proxy.addressOf(dialer)?.port ?? 0);
    const dial = () => (isBound ? proxy.withEndpointPort(target, dialer, dialFrom) : dialFrom());
    const socket = await (isSentEarly ? dialUntilHeard(dial, dialerSocket) : dial());
    if (this.isClosed || socket === undefined) {
      resetConnection(socket);
      if (!this.isClosed && port === undefined) this.report(true, { kind: 'unreachable' });
      this.flushReports();
      resetConnection(dialerSocket);
      return;
    }
    this.targetSocket = socket;
    socket.on('close', () => this.close());
    const stream = new ProxyStream(dialerSocket, socket, handler, isSentEarly ? undefined : early);
    // A peer that awaits no answer to its hello may have sent more while the lab was dialing.
    const { codec } = proxy.options;
    const awaitsNothing = codec.has('connect') && !codec.has('accepted') && codec.terminator === '';
    if (early && awaitsNothing && roleOf(target) === 'peer') stream.pause();
    new ProxyStream(socket, dialerSocket, this.streamHandlerFor(false));
    dialerSocket.resume();
  }

  /** Data that is sent together with the connection, before the target has accepted it. */
  private translateEarly(piece: Buffer): Translated {
    const splitter = this.proxy.splitterFor({ from: 'peer', to: roleOf(this.target) });
    if (splitter === undefined) return piece;
    const text = this.ownText(true, piece);
    // Only this message may tell which port the dialer has chosen.
    const messages = splitter.split(text);
    for (const { parsed } of messages) this.identifyDialer(parsed);
    return this.translateFor(true, piece, text, messages);
  }

  /** Resets the connection on both sides. */
  reset(): void {
    this.isClosed = true;
    resetConnection(this.dialerSocket);
    resetConnection(this.targetSocket);
  }

  /**
   * To be called when the target's process has exited. Connections that end normally would keep its
   * port in TIME_WAIT for a minute, and many programs could not restart there; a reset avoids that.
   */
  resetTarget(): void {
    const { targetSocket } = this;
    if (targetSocket === undefined || targetSocket.readableEnded) resetConnection(targetSocket);
    else targetSocket.once('end', () => resetConnection(targetSocket));
  }

  /** Closes a connection that one side has ended and the other keeps open. */
  destroy(): void {
    this.isClosed = true;
    this.dialerSocket.destroy();
    this.targetSocket?.destroy();
  }

  private close(): void {
    const isClosed = this.dialerSocket.destroyed && (this.targetSocket?.destroyed ?? true);
    if (!isClosed) return;
    this.isClosed = true;
    this.flushReports();
    this.proxy.onClosed(this);
  }

  private streamHandlerFor(isFromDialer: boolean): StreamHandler {
    const { proxy } = this;
    const [from, to] = this.inOrder(isFromDialer, this.dialer ?? this.dialerFallbackName);
    const splitter = proxy.splitterFor({ from: roleOf(from), to: roleOf(to) });
    let isFirstPiece = true;
    return {
      isPartial: (piece) => splitter?.isCutShort(piece.toString('latin1')) ?? false,
      delayMs: () => {
        if (this.dialer === undefined) return 0;
        const [writer, reader] = this.inOrder(isFromDialer, this.dialer);
        return proxy.conditions.delayMs(writer, reader) + (proxy.frozen.has(reader) ? thawMs : 0);
      },
      partsOf: (piece) => this.partsOf(from, to, piece, isFirstPiece && isFromDialer),
      holdMs: (piece) => {
        const holdMs = proxy.holdMs?.(from, to, this.ownText(isFromDialer, piece)) ?? 0;
        // A dialer that opens a connection for each message may wait for an answer.
        return isFirstPiece && isFromDialer ? 0 : holdMs;
      },
      transform: (piece) => {
        isFirstPiece = false;
        if (splitter === undefined) return piece;
        if (isFromDialer) this.identifyByValues(piece.toString('latin1'));
        const writer = isFromDialer ? this.dialer : this.target;
        if (writer !== undefined && !this.keepsGossip)
          proxy.watchAddresses(writer, piece.toString('latin1'));
        const text = this.ownText(isFromDialer, piece);
        this.reportPiece(isFromDialer, text);
        const messages = splitter.split(text);
        for (const message of messages) this.handleMessage(isFromDialer, message);
        if (roleOf(from) === 'seed' && roleOf(to) === 'peer') this.watchLists(messages);
        return this.translateFor(isFromDialer, piece, text, messages);
      },
      onEnd: () => {
        if (splitter !== undefined) this.reportPiece(isFromDialer, '');
        for (const message of splitter?.finish() ?? []) this.handleMessage(isFromDialer, message);
        if (this.hasEnded || this.isClosed) return;
        this.hasEnded = true;
        this.report(isFromDialer, { kind: 'hung-up' });
        this.proxy.onHalfClosed(this);
      },
      endSink: (sink) => {
        const isLast = isFromDialer && sink.readableEnded;
        if (isLast) setTimeout(() => sink.end(), exitDelayMs).unref();
        else sink.end();
      },
    };
  }

  /**
   * While it accepts a connection or is overloaded, the lab reads messages together that were sent
   * one by one, and many programs fail on that. So it then writes messages without a terminator
   * apart, as TCP might have delivered them.
   */
  private partsOf(from: NodeName, to: NodeName, piece: Buffer, isOpening: boolean): Buffer[] {
    const isFramed = this.proxy.options.codec.terminator !== '';
    if (isFramed || piece.length > unframedBytesMax || from.startsWith('guest')) return [piece];
    const text = piece.toString('latin1');
    const splitter = this.proxy.splitterFor({ from: roleOf(from), to: roleOf(to) });
    const hello = isOpening ? this.helloAtStart(from, to, text) : '';
    const messages = (splitter?.split(text.slice(hello.length)) ?? []).slice(0, -1);
    const firsts = [hello, ...messages.map((message) => message.text)].filter(Boolean);
    const start = firsts.join('');
    const isUnframed = start !== '' && text.startsWith(start) && text.charAt(start.length) > ' ';
    if (!isUnframed || !(isOpening || this.proxy.options.isOverloaded?.())) return [piece];
    return [...firsts, text.slice(start.length)].map((part) => Buffer.from(part, 'latin1'));
  }

  /** Only the dialer's address shows where a bare port ends and the time of a message begins. */
  private helloAtStart(from: NodeName, to: NodeName, text: string): string {
    const { codec } = this.proxy.options;
    const own = this.proxy.addressOf(from);
    const hello = own && codec.write('connect', { ip: own.ip, port: String(own.port) });
    if (!hello || roleOf(to) !== 'peer' || !text.startsWith(hello)) return '';
    const [next = ''] = codec.splitMessages(text.slice(hello.length), { from: 'peer', to: 'peer' });
    return codec.read(next, { from: 'peer', to: 'peer' }).kind === 'other' ? '' : hello;
  }

  /** A piece with the own addresses of the nodes that its reader is told of. */
  private ownText(isFromDialer: boolean, piece: Buffer): string {
    const { proxy } = this;
    const [from, to] = this.inOrder(isFromDialer, this.dialer ?? this.dialerFallbackName);
    return proxy.withAddresses(piece.toString('latin1'), (node) =>
      proxy.addressOf(proxy.substitute?.(from, to, node) ?? node),
    );
  }

  private reportPiece(isFromDialer: boolean, text: string): void {
    const { connectionId: connection, proxy } = this;
    this.whenIdentified((dialer) => {
      const [from, to] = this.inOrder(isFromDialer, dialer);
      const piece = { connection, from, to, isFromDialer, text };
      proxy.options.onPiece?.(piece);
      proxy.onPiece(piece);
    });
  }

  private get keepsGossip(): boolean {
    return this.proxy.options.keepsGossip === true && roleOf(this.target) === 'peer';
  }

  private inOrder(isFromDialer: boolean, dialer: NodeName): [NodeName, NodeName] {
    return isFromDialer ? [dialer, this.target] : [this.target, dialer];
  }

  private handleMessage(isFromDialer: boolean, complete: CompleteMessage): void {
    if (isFromDialer) this.identifyDialer(complete.parsed);
    const from = isFromDialer ? this.dialer : this.target;
    if (from !== undefined) this.proxy.onMessage(from, complete);
    this.report(isFromDialer, this.proxy.describe(complete));
    if (isFromDialer) this.flushReports();
  }

  /**
   * Identifies the dialer of a seed without a template. The first message of a run that a seed
   * gets from a peer is a registration, and so is each later one that differs only in its digits.
   */
  private identifyByValues(piece: string): void {
    const { proxy } = this;
    const isToSeed = roleOf(this.target) === 'seed' && roleOf(this.dialer ?? '') === 'peer';
    if (!isToSeed || proxy.options.isOpaque || proxy.options.hasSharedEndpoints) return;
    const [peer, other] = proxy.nodesIn(piece).filter((node) => roleOf(node) === 'peer');
    const shape = textsIn(piece).join(' ').replace(/\d+/g, '');
    if ((this.dialer ?? peer) !== undefined) proxy.registrationShape ??= shape;
    if (shape !== proxy.registrationShape || other !== undefined) return;
    this.dialer ??= peer;
    if (this.dialer !== undefined) proxy.learnAddressFrom(this.dialer, piece);
  }

  /**
   * Learns from the first message which node has connected, and the port of a node that chose its
   * own.
   */
  private identifyDialer(parsed: ParsedMessage): void {
    const { proxy } = this;
    const sender = 'peer' in parsed ? parsed.peer : undefined;
    if (sender === undefined) return;
    const isIntroduction = parsed.kind === 'register' || parsed.kind === 'connect';
    this.dialer ??=
      proxy.nameOf(sender) ?? (isIntroduction ? proxy.firstWithoutAddress : undefined);
    if (this.dialer === undefined) return;
    if (isIntroduction) proxy.learnAddress(this.dialer, sender);
    if (this.proxy.conditions.isCut(this.dialer, this.target)) this.reset();
  }

  /**
   * Replaces the nodes' own addresses with those at which the reader knows them.
   *
   * @param text is the piece with the nodes' own addresses.
   */
  private translateFor(
    isFromDialer: boolean,
    piece: Buffer,
    text: string,
    messages: readonly CompleteMessage[],
  ): Translated {
    const { proxy } = this;
    if (proxy.options.hasSharedEndpoints) return piece;
    const parts: Part[] = this.keepsGossip
      ? partsKeepingGossip(text, messages)
      : [{ kept: '', translated: text }];
    const mentioned = parts.flatMap(({ translated }) => proxy.nodesIn(translated));
    if (mentioned.length === 0) return Buffer.from(text, 'latin1');
    const reader = isFromDialer ? this.target : this.dialer;
    const translate = async (): Promise<Buffer> => {
      const addresses = new Map<NodeName, Address>();
      for (const node of mentioned) addresses.set(node, await proxy.addressFor(reader, node));
      const translated = parts.map(
        (part) => part.kept + proxy.withAddresses(part.translated, (node) => addresses.get(node)),
      );
      return Buffer.from(translated.join(''), 'latin1');
    };
    return translate();
  }

  /** Detects lists whose addresses were not translated: peers could then connect directly. */
  private watchLists(messages: readonly CompleteMessage[]): void {
    const isUnknown = (peer: PartialAddress) =>
      peer.port !== undefined && this.proxy.nameOf(peer) === undefined;
    for (const { parsed, text } of messages) {
      const hasUnknownPeers = parsed.kind === 'list' && parsed.peers.some(isUnknown);
      if (hasUnknownPeers || (parsed.kind === 'other' && isBinary(text)))
        this.proxy.wireComplete = false;
    }
  }

  /** Records an event once both nodes are identified. */
  private report(isFromDialer: boolean, details: WireEventDetails): void {
    const { connectionId } = this;
    this.whenIdentified((dialer) => {
      const [from, to] = this.inOrder(isFromDialer, dialer);
      this.proxy.options.report({ connection: connectionId, from, to, ...details });
    });
  }

  private whenIdentified(reportEvent: UnattributedReport): void {
    this.unattributed.push(reportEvent);
    if (this.isIdentified || this.unattributed.length > unattributedMax) this.flushReports();
  }

  /** Uses the socket address if the dialer is still unidentified. */
  private flushReports(): void {
    this.isIdentified = true;
    for (const reportEvent of this.unattributed.splice(0))
      reportEvent(this.dialer ?? this.dialerFallbackName);
  }
}

type WireEventDetails<Event = WireEvent> = Event extends WireEvent
  ? Omit<Event, 'connection' | 'from' | 'to'>
  : never;

/**
 * Serialized objects contain addresses that only the program itself can read. A few bytes do not.
 */
function isBinary(text: string): boolean {
  return text.length > 8 && /[^\s -~\x80-\xff]/.test(text);
}
