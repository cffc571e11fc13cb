/**
 * A node that records all calls in order, and reacts as a test tells it. It also checks the first
 * rule of {@link Runtime}: a runtime never calls a node during another call, inward or outward.
 */
import type { Address } from '@hearsay/common/address';
import type { ConnectionId, ConnectionInfo, Node, Runtime } from '@hearsay/common/node/runtime';
import type { DialFailure, HandshakeFailure } from '@hearsay/common/reasons';
import type { Result } from '@hearsay/common/result';

/** One call to the node. */
export type NodeCall =
  | { readonly call: 'start' | 'wake' | 'batchEnded' | 'trustReduced'; readonly atMs: number }
  | { readonly call: 'opened'; readonly connection: ConnectionId; readonly info: ConnectionInfo }
  | { readonly call: 'bytesReceived'; readonly connection: ConnectionId; readonly text: string }
  | { readonly call: 'ended' | 'closed' | 'drained'; readonly connection: ConnectionId }
  | { readonly call: 'datagramReceived'; readonly from: Address; readonly text: string }
  | { readonly call: 'dialFailed'; readonly connection: ConnectionId; readonly reason: DialFailure }
  | { readonly call: 'handshakeFailed'; readonly reason: HandshakeFailure }
  | {
      readonly call: 'lookedUp';
      readonly host: string;
      readonly ips: Result<readonly string[], string>;
    }
  | { readonly call: 'lineEntered' | 'stopping'; readonly text: string };

/** What the node does in a call. */
export type CallHandlers = Partial<
  Record<NodeCall['call'], (entry: NodeCall, self: ConformanceNode) => void>
>;

export class ConformanceNode implements Node {
  readonly calls: NodeCall[] = [];
  /** Calls during another call; must stay empty. */
  readonly reentries: string[] = [];
  /** Received chunks by connection. */
  readonly receivedChunks = new Map<ConnectionId, Buffer[]>();

  private activeCall: string | undefined;

  constructor(
    private readonly runtime: Runtime,
    private readonly handlers: CallHandlers = {},
  ) {}

  /** The names of all calls about one connection. */
  callNamesOf(connection: ConnectionId): string[] {
    return this.calls
      .filter((entry) => 'connection' in entry && entry.connection === connection)
      .map((entry) => entry.call);
  }

  /** The number of calls with this name. */
  count(call: NodeCall['call']): number {
    return this.calls.filter((entry) => entry.call === call).length;
  }

  /** The first incoming connection. */
  get incoming(): ConnectionId | undefined {
    for (const entry of this.calls) {
      if (entry.call === 'opened' && entry.info.direction === 'in') return entry.connection;
    }
    return undefined;
  }

  /** All bytes that a connection has delivered. */
  bytesOf(connection: ConnectionId | undefined): Buffer {
    return Buffer.concat(
      connection === undefined ? [] : (this.receivedChunks.get(connection) ?? []),
    );
  }

  // Calls to the runtime

  dial(to: Address): ConnectionId {
    return this.track('dial', () => this.runtime.dial(to));
  }

  send(connection: ConnectionId, data: string | Uint8Array): boolean {
    const bytes = typeof data === 'string' ? Buffer.from(data) : data;
    return this.track('send', () => this.runtime.send(connection, bytes));
  }

  close(connection: ConnectionId): void {
    this.track('close', () => this.runtime.close(connection));
  }

  sendDatagram(to: Address, text: string): void {
    const bytes = Buffer.from(text);
    this.track('sendDatagram', () => this.runtime.sendDatagram(to, bytes));
    bytes.fill(0); // The caller may reuse the buffer.
  }

  lookUp(host: string): void {
    this.track('lookUp', () => this.runtime.lookUp(host));
  }

  wakeAt(monotonicMs: number | undefined): void {
    this.track('wakeAt', () => this.runtime.wakeAt(monotonicMs));
  }

  requestBatchEnd(): void {
    this.track('requestBatchEnd', () => this.runtime.requestBatchEnd());
  }

  stopListening(): void {
    this.track('stopListening', () => this.runtime.stopListening());
  }

  get nowMs(): number {
    return this.runtime.monotonicMs();
  }

  // Calls from the runtime

  start(): void {
    this.recordCall({ call: 'start', atMs: this.nowMs });
  }

  opened(connection: ConnectionId, info: ConnectionInfo): void {
    this.recordCall({ call: 'opened', connection, info });
  }

  bytesReceived(connection: ConnectionId, chunk: Uint8Array): void {
    const chunks = this.receivedChunks.get(connection) ?? [];
    chunks.push(Buffer.from(chunk));
    this.receivedChunks.set(connection, chunks);
    this.recordCall({
      call: 'bytesReceived',
      connection,
      text: Buffer.from(chunk).toString('latin1'),
    });
  }

  ended(connection: ConnectionId): void {
    this.recordCall({ call: 'ended', connection });
  }

  closed(connection: ConnectionId): void {
    this.recordCall({ call: 'closed', connection });
  }

  dialFailed(connection: ConnectionId, reason: DialFailure): void {
    this.recordCall({ call: 'dialFailed', connection, reason });
  }

  handshakeFailed(_from: Address, reason: HandshakeFailure): void {
    this.recordCall({ call: 'handshakeFailed', reason });
  }

  drained(connection: ConnectionId): void {
    this.recordCall({ call: 'drained', connection });
  }

  datagramReceived(from: Address, bytes: Uint8Array): void {
    this.recordCall({ call: 'datagramReceived', from, text: Buffer.from(bytes).toString() });
  }

  lookedUp(host: string, ips: Result<readonly string[], string>): void {
    this.recordCall({ call: 'lookedUp', host, ips });
  }

  trustReduced(): void {
    this.recordCall({ call: 'trustReduced', atMs: this.nowMs });
  }

  wake(): void {
    this.recordCall({ call: 'wake', atMs: this.nowMs });
  }

  batchEnded(): void {
    this.recordCall({ call: 'batchEnded', atMs: this.nowMs });
  }

  lineEntered(line: string): void {
    this.recordCall({ call: 'lineEntered', text: line });
  }

  stopping(reason: string): void {
    this.recordCall({ call: 'stopping', text: reason });
  }

  private recordCall(entry: NodeCall): void {
    this.calls.push(entry);
    if (this.activeCall !== undefined)
      this.reentries.push(`${entry.call} during ${this.activeCall}`);
    this.track(entry.call, () => this.handlers[entry.call]?.(entry, this));
  }

  private track<T>(name: string, action: () => T): T {
    const outerCall = this.activeCall;
    this.activeCall = name;
    try {
      return action();
    } finally {
      this.activeCall = outerCall;
    }
  }
}
