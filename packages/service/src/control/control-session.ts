/**
 * Reads the requests of one client, and queues the lines that it has not read yet. A client that
 * monitors messages is a reader, for which their publishers wait.
 */

import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import type { Result } from '@hearsay/common/result';
import type { Agent } from '../agent.js';
import { type Subscription, sinkOfFollowers } from '../delivery/sink.js';
import { Charge } from '../memory/budget.js';
import type { Reader } from '../memory/reader.js';
import { matchesTopic } from '../topic-lists/patterns.js';
import { keyOf } from '../wire/topic-key.js';
import {
  type ControlFailure,
  type ControlLimits,
  encodeLine,
  type Only,
  type Request,
  readRequest,
} from './protocol.js';
import { parseRequestLine } from './request-line.js';

export type Done = (result: Result<object, ControlFailure>) => void;

/** What a session needs of its server. */
export interface SessionOwner {
  readonly limits: ControlLimits;
  readonly unfinishedBytes: number;
  handle(
    request: Request,
    session: ControlSession,
    update: (update: object) => void,
    done: Done,
  ): void;
  /** @param reason is given if the client was disconnected at a limit. */
  remove(session: ControlSession, reason?: string): void;
}

interface Line {
  readonly bytes: Uint8Array;
  readonly isMessage: boolean;
}

/** An ID must be short, since every reply repeats it. */
const idCharactersMax = 64;
/** The objects of a line that waits, and of a request that waits for its result. */
const overheadBytes = { line: 200, request: 600 };

export class ControlSession implements ControlListener {
  isMonitor = false;
  wantsGaps = false;
  /** If this is set, the client monitors only the messages on these topics. */
  only: Only | undefined;
  /** These last until the client disconnects. */
  readonly subscriptions = new Set<Subscription>();
  readonly sink = sinkOfFollowers();
  readonly mapWatches = new Map<string, () => void>();
  private readonly splitter = splitterOfSingleLines((line) => {
    if (!this.isClosed) this.readLine(line);
  });
  private readonly unread: Reader<Line>;
  /** The memory of the unread lines that are no messages. Nothing slows their source down. */
  private otherBytes = 0;
  readonly charge: Charge;
  private requestsInFlight = 0;
  private isFull = false;
  private hasEnded = false;
  isClosed = false;

  constructor(
    private readonly channel: ControlChannel,
    private readonly server: SessionOwner,
    private readonly agent: Agent,
  ) {
    this.charge = new Charge(agent.memory.shares.clients);
    this.unread = agent.flow.readers.create({
      keys: () => this.keys,
      echo: true,
      dropOldest: () =>
        this.disconnect('CLOSED', 'the client has stopped reading', 'read its lines'),
    });
  }

  private get keys(): string[] | undefined {
    const { only } = this;
    if (!this.isMonitor) return [];
    return only && [...only.topics, ...only.patterns.map((pattern) => ({ pattern }))].map(keyOf);
  }

  /** Whether messages wait for it, and it has not stopped reading. */
  get isBehind(): boolean {
    return this.isFull && this.agent.flow.readers.isWorking(this.unread);
  }

  wants(topic = ''): boolean {
    const { only } = this;
    if (only === undefined || only.topics.includes(topic)) return true;
    return only.patterns.some((pattern) => matchesTopic(pattern, topic));
  }

  get unfinishedBytes(): number {
    return this.splitter.pendingBytes;
  }

  received(chunk: Uint8Array): void {
    if (this.isClosed) return;
    this.splitter.push(chunk);
    if (this.isClosed) return;
    const { unfinishedBytesMax } = this.server.limits;
    if (this.isRefusedAsTooLong(this.splitter.pendingBytes)) return;
    if (this.server.unfinishedBytes <= unfinishedBytesMax) return this.recharge();
    const reason = `unfinished requests have over ${unfinishedBytesMax} bytes together`;
    this.disconnect('TOO_MANY_REQUESTS', reason, 'publish large messages one at a time');
  }

  drained(): void {
    this.isFull = false;
    while (!this.isFull && this.unread.length > 0) {
      const { bytes, isMessage } = this.unread.take() as Line;
      if (!isMessage) this.otherBytes -= overheadBytes.line + bytes.length;
      this.write(bytes);
    }
    this.endIfDone();
  }

  /** The last line needs no line break; a request that was cut off is not valid JSON. */
  ended(): void {
    if (this.isClosed) return;
    this.splitter.finish();
    this.hasEnded = true;
    this.endIfDone();
  }

  closed(reason?: string): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.unread.clear();
    this.charge.set(0);
    this.splitter.reset();
    for (const stop of this.mapWatches.values()) stop();
    this.server.remove(this, reason);
  }

  /** @param from is given for a message, and names the neighbor that has brought it. */
  send(bytes: Uint8Array, from?: string): void {
    if (this.isClosed) return;
    if (!this.isFull) return this.write(bytes);
    const isMessage = from !== undefined;
    const { unreadBytesMax } = this.server.limits;
    if (!isMessage) this.otherBytes += overheadBytes.line + bytes.length;
    if (this.otherBytes <= unreadBytesMax)
      return this.unread.add({ bytes, isMessage }, bytes, overheadBytes.line, bytes.length, from);
    const reason = `the client has left over ${unreadBytesMax} bytes unread`;
    this.disconnect('CLOSED', reason, 'read faster');
  }

  private write(bytes: Uint8Array): void {
    this.isFull = !this.channel.write(bytes);
    if (this.isFull) this.unread.progressed();
  }

  private recharge(): void {
    this.charge.set(this.requestsInFlight * overheadBytes.request, this.unfinishedBytes);
  }

  /** @param fields are added to the last line, which has the error. */
  disconnect(code: ControlFailure['code'], reason: string, remedy: string, fields = {}): void {
    this.closed(reason);
    this.channel.write(encodeLine({ ...fields, error: { code, message: `${reason}: ${remedy}` } }));
    this.channel.end();
  }

  private isRefusedAsTooLong(bytes: number): boolean {
    const { requestBytesMax } = this.server.limits;
    if (bytes <= requestBytesMax) return false;
    const reason = `a request has over ${requestBytesMax} bytes`;
    this.disconnect('INVALID_REQUEST', reason, 'send at most 16 MB of content, in Base64');
    return true;
  }

  private readLine(line: Buffer): void {
    if (this.isRefusedAsTooLong(line.length)) return;
    if (line.every((byte) => byte <= 0x20)) return;
    const { fields, isTooLong } = parseRequestLine(line);
    if (fields === undefined || !isId(fields.id ?? 0)) {
      const reason = fields
        ? `an "id" is neither a number nor a string of up to ${idCharactersMax} characters`
        : `a request is ${isTooLong ? 'too large, or ' : ''}not a JSON object in UTF-8`;
      this.disconnect('INVALID_REQUEST', reason, 'send lines like {"id":1,"method":"members"}');
      return;
    }
    const { id = null } = fields;
    const request = readRequest(fields);
    const refuse = (error: ControlFailure) => this.send(encodeLine({ id, error }));
    if (isTooLong) refuse(tooLongFailure(fields.method));
    else if (!request.ok) refuse({ code: 'INVALID_REQUEST', message: request.error });
    else if (this.requestsInFlight > 0 && !this.charge.share.fits(overheadBytes.request)) {
      const cause = `${this.requestsInFlight} requests are in flight, and fill their memory`;
      refuse({ code: 'TOO_MANY_REQUESTS', message: `${cause}: wait for a result` });
    } else {
      this.requestsInFlight += 1;
      this.recharge();
      const update = (update: object) => this.send(encodeLine({ id, update }));
      this.server.handle(request.value, this, update, (result) => {
        this.requestsInFlight -= 1;
        if (!this.isClosed) this.recharge();
        const outcome = result.ok ? { result: result.value } : { error: result.error };
        this.send(encodeLine({ id, ...outcome }));
        this.endIfDone();
      });
    }
  }

  /** A client that has ended its input still gets the results of its requests. */
  private endIfDone(): void {
    if (this.isClosed || !this.hasEnded || this.requestsInFlight + this.unread.length > 0) return;
    this.closed();
    this.channel.end();
  }
}

/** The codes are those that the agent would give. */
function tooLongFailure(method: unknown): ControlFailure {
  const cause = 'the request is too large for its method';
  if (method === 'mapSet')
    return { code: 'INVALID_ENTRY', message: `${cause}: split the value among several keys` };
  const code = method === 'ask' ? 'TEXT_TOO_LONG' : 'INVALID_REQUEST';
  return { code, message: `${cause}: send long content with publish or request` };
}

function isId(id: unknown): boolean {
  return typeof id === 'number' || (typeof id === 'string' && id.length <= idCharactersMax);
}
