/**
 * The peer's side of the control socket, which translates between JSON and the agent. The peer
 * never waits for a client: a client that exceeds a limit is disconnected.
 */

import { isUtf8 } from 'node:buffer';
import type { Answer, Tags } from '@hearsay/common/api';
import { sumOf } from '@hearsay/common/averages';
import { parseObject } from '@hearsay/common/json';
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { isPattern } from '@hearsay/common/options/profile';
import { failure, type Result, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent.js';
import { type Subscription, sinkOfFollowers } from '../delivery/sink.js';
import { Charge, type Share } from '../memory/budget.js';
import type { AgentEvent } from '../types.js';
import { eventLine } from './event-json.js';
import { handleMapRequest } from './map-requests.js';
import {
  answerToJson,
  CONTROL_LIMITS,
  type ControlFailure,
  type ControlLimits,
  encodeLine,
  type Greeting,
  type Params,
  protocolVersion,
  type Request,
  readRequest,
} from './protocol.js';

/** An ID must be short, since every reply repeats it. */
const idCharactersMax = 64;

type Done = (result: Result<object, ControlFailure>) => void;

export interface ControlledPeer {
  readonly agent: Agent;
  leave(): void;
  record(record: LogRecord): void;
  monotonicMs(): number;
}

export class ControlServer {
  private readonly sessions = new Set<ControlSession>();
  private readonly monitors = new Set<ControlSession>();
  private stopListening: (() => void) | undefined;
  /** A client that reconnects in a loop must not fill the log. */
  private readonly recordRate = new TokenBucket(20, 1);

  constructor(
    private readonly peer: ControlledPeer,
    readonly limits: ControlLimits = CONTROL_LIMITS,
  ) {
    this.share.owners.push(() => sumOf(this.sessions, ({ charge }) => charge.bytes));
  }

  accept(channel: ControlChannel): ControlListener {
    const session = new ControlSession(channel, this);
    const greeting: Greeting = { protocol: protocolVersion, ...this.peer.agent.self };
    const { clientsMax } = this.limits;
    if (this.sessions.size < clientsMax) {
      this.sessions.add(session);
      session.send(encodeLine(greeting));
    } else {
      const reason = `the control socket has ${clientsMax} clients`;
      session.disconnect('TOO_MANY_CLIENTS', reason, 'end one, such as a monitor', greeting);
    }
    return session;
  }

  get share(): Share {
    return this.peer.agent.memory.shares.clients;
  }

  get unfinishedBytes(): number {
    return this.sessions.values().reduce((sum, one) => sum + one.unfinishedBytes, 0);
  }

  /** @param reason is given if the client was disconnected at a limit. */
  remove(session: ControlSession, reason?: string): void {
    this.sessions.delete(session);
    for (const one of session.subscriptions) this.peer.agent.table.end(one);
    if (this.monitors.delete(session) && this.monitors.size === 0) this.stopListening?.();
    if (reason === undefined || !this.recordRate.take(this.peer.monotonicMs())) return;
    this.peer.record({ event: 'control-closed', reason });
  }

  handle(
    { method, params }: Request,
    session: ControlSession,
    update: (update: object) => void,
    done: Done,
  ): void {
    const { agent } = this.peer;
    switch (method) {
      case 'ping':
        return done(success({}));
      case 'members':
        return agent.refreshMembers((members) => done(success(members)));
      case 'publish': {
        const { topic, timeoutMs, receipts = 'large' } = params;
        const options = { topic, timeoutMs, receipts, onProgress: update } as const;
        return agent.publish(contentIn(params), options, done);
      }
      case 'request':
        return this.request(params, done);
      case 'ask':
        return this.ask(params, update, done);
      case 'setTags':
        return done(agent.setTags(params.tags as Tags));
      case 'forget':
        return done(agent.forget(params.address as string));
      case 'monitor':
        return this.monitor(params, session, done);
      case 'leave':
        return agent.handOver((lost) => {
          done(success({ lost }));
          this.peer.leave();
        });
      default:
        return handleMapRequest(agent, method, params, session, done);
    }
  }

  private request(params: Params<'request'>, done: Done): void {
    const { member, tags, timeoutMs } = params;
    if (member !== undefined && tags !== undefined) {
      const message = 'request needs either "member" or "tags" in "params"';
      return done(failure({ code: 'INVALID_REQUEST', message }));
    }
    const target = tags === undefined ? (member ?? '') : { tags };
    this.peer.agent.request(target, contentIn(params), { timeoutMs }, (result) =>
      done(result.ok ? success(answerToJson(result.value)) : result),
    );
  }

  private ask(params: Params<'ask'>, update: (update: object) => void, done: Done): void {
    const onAnswer = (answer: Answer) => update(answerToJson(answer));
    this.peer.agent.ask(params.text as string, { ...params, onAnswer }, (result) => {
      if (!result.ok) return done(result);
      done(success({ ...result.value, answers: result.value.answers.map(answerToJson) }));
    });
  }

  private monitor({ gaps, pattern }: Params<'monitor'>, session: ControlSession, done: Done): void {
    const { agent } = this.peer;
    if (pattern !== undefined) {
      const added = agent.subscribeSink({ pattern }, session.sink, undefined);
      if (!added.ok) return done(added);
      session.subscriptions.add(added.value);
    }
    const { selectors } = agent.table;
    const patterns = selectors.filter(isPattern).map((one) => one.pattern);
    const names = selectors.filter((one) => !isPattern(one));
    done(success({ topics: names, ...(patterns.length > 0 && { patterns }) }));
    session.wantsGaps ||= gaps === true;
    this.addMonitor(session);
  }

  private addMonitor(session: ControlSession): void {
    if (!this.sessions.has(session) || this.monitors.has(session)) return;
    this.monitors.add(session);
    if (this.monitors.size > 1) return;
    const show = (event: AgentEvent) => {
      // All monitors share the bytes of a line.
      const line = eventLine(event);
      for (const monitor of this.monitors) {
        if (event.event !== 'gap' || monitor.wantsGaps) monitor.send(line);
      }
    };
    this.stopListening = this.peer.agent.listen(show, { follows: 'all' });
    this.peer.agent.watchMembers();
  }
}

/** Reads the requests of one client, and queues the lines that it has not read yet. */
class ControlSession implements ControlListener {
  wantsGaps = false;
  /** These last until the client disconnects. */
  readonly subscriptions = new Set<Subscription>();
  readonly sink = sinkOfFollowers();
  readonly mapWatches = new Map<string, () => void>();
  private readonly splitter = splitterOfSingleLines((line) => {
    if (!this.isClosed) this.readLine(line);
  });
  private unread: Uint8Array[] = [];
  private unreadBytes = 0;
  readonly charge: Charge;
  private requestsInFlight = 0;
  private isFull = false;
  private hasEnded = false;
  isClosed = false;

  constructor(
    private readonly channel: ControlChannel,
    private readonly server: ControlServer,
  ) {
    this.charge = new Charge(server.share);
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
    let written = 0;
    for (const line of this.unread) {
      written += 1;
      this.unreadBytes -= line.length;
      this.isFull = !this.channel.write(line);
      if (this.isFull) break;
    }
    this.unread.splice(0, written);
    this.charge.set(0, this.unreadBytes + this.unfinishedBytes);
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
    this.unreadBytes = 0;
    this.charge.set(0);
    this.splitter.reset();
    for (const stop of this.mapWatches.values()) stop();
    this.server.remove(this, reason);
  }

  send(line: Uint8Array): void {
    if (this.isClosed) return;
    if (!this.isFull) {
      this.isFull = !this.channel.write(line);
      return;
    }
    this.unread.push(line);
    this.unreadBytes += line.length;
    const { unreadLinesMax, unreadBytesMax } = this.server.limits;
    const hasTooMany = this.unread.length > unreadLinesMax;
    if (!hasTooMany && this.unreadBytes <= unreadBytesMax) return this.recharge();
    const amount = hasTooMany ? `${unreadLinesMax} lines` : `${unreadBytesMax} bytes`;
    this.disconnect('CLOSED', `the client has left over ${amount} unread`, 'read faster');
  }

  /** A client may always hold one request or event of the largest size. */
  private recharge(): void {
    const bytes = this.unreadBytes + this.unfinishedBytes;
    this.charge.set(0, bytes);
    if (bytes > this.server.limits.requestBytesMax && this.charge.share.isOverfull())
      this.disconnect('CLOSED', "the peer's memory for clients is full", 'read faster');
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
    const text = line.toString().trim();
    if (text === '') return;
    const fields = isUtf8(line) ? parseObject(text) : undefined;
    if (fields === undefined || !isId(fields.id ?? 0)) {
      const reason = fields
        ? `an "id" is neither a number nor a string of up to ${idCharactersMax} characters`
        : 'a request is not a JSON object in UTF-8';
      this.disconnect('INVALID_REQUEST', reason, 'send lines like {"id":1,"method":"members"}');
      return;
    }
    const { id = null } = fields;
    const request = readRequest(fields);
    const { requestsMax } = this.server.limits;
    if (!request.ok) {
      this.send(encodeLine({ id, error: { code: 'INVALID_REQUEST', message: request.error } }));
    } else if (this.requestsInFlight >= requestsMax) {
      const message = `${requestsMax} requests are in flight: wait for a result`;
      this.send(encodeLine({ id, error: { code: 'TOO_MANY_REQUESTS', message } }));
    } else {
      this.requestsInFlight += 1;
      const update = (update: object) => this.send(encodeLine({ id, update }));
      this.server.handle(request.value, this, update, (result) => {
        this.requestsInFlight -= 1;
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

function contentIn({ text, base64 = '' }: Params<'publish' | 'request'>): string | Buffer {
  return text ?? Buffer.from(base64, 'base64');
}

function isId(id: unknown): boolean {
  return typeof id === 'number' || (typeof id === 'string' && id.length <= idCharactersMax);
}
