/**
 * One client of the control socket: reads its requests and queues its replies, within limits. The
 * peer never waits for a client; one that exceeds a limit is disconnected.
 */

import { isUtf8 } from 'node:buffer';
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { isObject } from '@hearsay/common/protocol/agent-message';
import type { Result } from '@hearsay/common/result';
import { type ControlFailure, type ControlLimits, encodeLine } from './protocol.js';
import { type Request, readRequest } from './requests.js';

export interface Replier {
  readonly update: (update: object) => void;
  /** Called once. */
  readonly done: (result: Result<object, ControlFailure>) => void;
}

export interface SessionOwner {
  readonly limits: ControlLimits;
  /** Of all sessions. */
  readonly unfinishedBytes: number;
  handle(request: Request, reply: Replier, session: ControlSession): void;
  /** @param reason given if the client was disconnected at a limit. */
  remove(session: ControlSession, reason?: string): void;
}

/** Every reply repeats the ID. */
const idCharactersMax = 64;

export class ControlSession implements ControlListener {
  private readonly splitter = splitterOfSingleLines((line) => {
    if (!this.isClosed) this.readLine(line);
  });
  private unread: Uint8Array[] = [];
  private unreadBytes = 0;
  private requestsInFlight = 0;
  private isFull = false;
  private hasEnded = false;
  private isClosed = false;

  constructor(
    private readonly channel: ControlChannel,
    private readonly owner: SessionOwner,
  ) {}

  get unfinishedBytes(): number {
    return this.splitter.pendingBytes;
  }

  received(chunk: Uint8Array): void {
    if (this.isClosed) return;
    this.splitter.push(chunk);
    if (this.isClosed) return;
    const { unfinishedBytesMax } = this.owner.limits;
    if (this.isRefusedAsTooLong(this.splitter.pendingBytes)) return;
    if (this.owner.unfinishedBytes <= unfinishedBytesMax) return;
    const reason = `unfinished requests have over ${unfinishedBytesMax} bytes together`;
    this.disconnect('TOO_MANY_REQUESTS', reason, 'publish large messages one at a time');
  }

  drained(): void {
    this.isFull = false;
    let written = 0;
    for (const line of this.unread) {
      written += 1;
      this.unreadBytes -= line.length;
      this.isFull = !this.channel.write(line);
      if (this.isFull) break;
    }
    this.unread.splice(0, written);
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
    this.unread = [];
    this.splitter.reset();
    this.owner.remove(this, reason);
  }

  send(line: Uint8Array): void {
    if (this.isClosed) return;
    if (!this.isFull) {
      this.isFull = !this.channel.write(line);
      return;
    }
    this.unread.push(line);
    this.unreadBytes += line.length;
    const { unreadLinesMax, unreadBytesMax } = this.owner.limits;
    const hasTooMany = this.unread.length > unreadLinesMax;
    if (!hasTooMany && this.unreadBytes <= unreadBytesMax) return;
    const amount = hasTooMany ? `${unreadLinesMax} lines` : `${unreadBytesMax} bytes`;
    this.disconnect('CLOSED', `the client has left over ${amount} unread`, 'read faster');
  }

  /** @param fields further fields of the last line. */
  disconnect(code: ControlFailure['code'], reason: string, remedy: string, fields = {}): void {
    this.closed(reason);
    this.channel.write(encodeLine({ ...fields, error: { code, message: `${reason}: ${remedy}` } }));
    this.channel.end();
  }

  private isRefusedAsTooLong(bytes: number): boolean {
    const { requestBytesMax } = this.owner.limits;
    if (bytes <= requestBytesMax) return false;
    const reason = `a request has over ${requestBytesMax} bytes`;
    this.disconnect('INVALID_REQUEST', reason, 'send at most 16 MB of content, in Base64');
    return true;
  }

  private readLine(line: Buffer): void {
    if (this.isRefusedAsTooLong(line.length)) return;
    const text = line.toString().trim();
    if (text === '') return;
    const fields = isUtf8(line) ? parseJson(text) : undefined;
    if (!isObject(fields) || !isId(fields.id ?? 0)) {
      const reason = isObject(fields)
        ? `an "id" is neither a number nor a string of up to ${idCharactersMax} characters`
        : 'a request is not a JSON object in UTF-8';
      this.disconnect('INVALID_REQUEST', reason, 'send lines like {"id":1,"method":"members"}');
      return;
    }
    const { id = null } = fields;
    const request = readRequest(fields);
    const { requestsMax } = this.owner.limits;
    if (!request.ok) {
      this.send(encodeLine({ id, error: { code: 'INVALID_REQUEST', message: request.error } }));
    } else if (this.requestsInFlight >= requestsMax) {
      const message = `${requestsMax} requests are in flight: wait for a result`;
      this.send(encodeLine({ id, error: { code: 'TOO_MANY_REQUESTS', message } }));
    } else {
      this.requestsInFlight += 1;
      this.owner.handle(request.value, this.replierFor(id), this);
    }
  }

  private replierFor(id: unknown): Replier {
    return {
      update: (update) => this.send(encodeLine({ id, update })),
      done: (result) => {
        this.requestsInFlight -= 1;
        const outcome = result.ok ? { result: result.value } : { error: result.error };
        this.send(encodeLine({ id, ...outcome }));
        this.endIfDone();
      },
    };
  }

  /** A client that has ended its input still gets the results of its requests. */
  private endIfDone(): void {
    if (this.isClosed || !this.hasEnded || this.requestsInFlight + this.unread.length > 0) return;
    this.closed();
    this.channel.end();
  }
}

function isId(id: unknown): boolean {
  return typeof id === 'number' || (typeof id === 'string' && id.length <= idCharactersMax);
}

function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
