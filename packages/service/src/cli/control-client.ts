/** A connection to the control socket of a running peer: for the commands and the library. */

import { connect, type Socket } from 'node:net';
import type {
  Answer,
  AskResult,
  ForgetResult,
  Loss,
  MemberInfo,
  PublishResult,
  TagChanges,
  Tags,
} from '@hearsay/common/api';
import { parseObject } from '@hearsay/common/json';
import { LIMITS } from '@hearsay/common/limits';
import { splitterOfSingleLines } from '@hearsay/common/line-splitter';
import { formatDuration } from '@hearsay/common/options/parsers';
import { exactBytesText } from '@hearsay/common/sizes';
import { realTime, type Timer } from '@hearsay/runtime/system/real-time';
import {
  answerFromJson,
  base64Of,
  type ControlFailure,
  type ControlLine,
  encodeLine,
  eventFromJson,
  type Greeting,
  type JsonAnswer,
  type JsonChange,
  type Method,
  type Only,
  type Params,
  protocolVersion,
} from '../control/protocol.js';
import type { AgentEvent, PublishOptions, QueryOptions, Target } from '../types.js';

export class ControlError extends Error {
  /**
   * @param message the cause and the remedy.
   * @param unconfirmed the peer may have carried the request out, or may still do so. Otherwise it
   * never will, and the request can safely be repeated.
   */
  constructor(
    readonly code: ControlFailure['code'] | 'NO_PEER' | 'SEVERAL_PEERS',
    message: string,
    readonly unconfirmed = false,
    readonly isFromPeer = false,
  ) {
    super(message);
  }
}

/** What a peer could not hand over, and the work that it has cut off. */
interface Left {
  readonly lost?: Loss;
  readonly unfinished?: readonly string[];
}

interface PendingRequest {
  readonly resolve: (result: never) => void;
  readonly reject: (error: ControlError) => void;
  readonly onUpdate?: ((update: never) => void) | undefined;
}

/** Silence is counted in checks, because unlike a clock they pause while this process does. */
const silentChecksMax = 5;
/** A longer text is sent in Base64, since JSON can make it six times as long. */
const textCharactersMax = 1_000_000;
/** The greeting is awaited like the result of a request. */
const greetingId = 0;

/** These requests change something, so a user must check before repeating them. */
const actions: readonly Method[] = [
  'publish',
  'ask',
  'request',
  'setTags',
  'leave',
  'mapSet',
  'mapDelete',
];

/** Methods reject with a {@link ControlError}. Callbacks must not throw. */
export class ControlClient {
  /** Settles when the peer has said who it is. */
  readonly greeting: Promise<Greeting>;
  /** Resolves with the reason when the connection has ended. */
  readonly closed: Promise<ControlError>;
  private readonly socket: Socket;
  private readonly pending = new Map<unknown, PendingRequest>();
  private readonly checkTimer: Timer;
  private onEvent: ((event: AgentEvent) => void) | undefined;
  private onChange: ((change: JsonChange) => void) | undefined;
  private lastId = greetingId;
  private silentChecks = 0;
  private endReason: ControlError | undefined;

  /**
   * @param address names the peer in errors, until the peer has given its own.
   * @param silenceMs how long the peer may be silent while a request waits.
   */
  constructor(
    path: string,
    public address: string,
    private readonly silenceMs: number,
  ) {
    this.greeting = new Promise((resolve, reject) => {
      this.pending.set(greetingId, { resolve, reject });
    });
    const splitter = splitterOfSingleLines((line) => this.receive(line.toString()));
    this.socket = connect(path).on('data', (chunk: Buffer) => {
      this.silentChecks = 0;
      splitter.push(chunk);
    });
    this.socket.on('error', ({ code, syscall }: NodeJS.ErrnoException) => {
      if (syscall !== 'connect') return;
      // EAGAIN means that the peer accepts no connections, so that its backlog is full.
      if (code === 'EAGAIN') this.end(this.silenceError());
      else this.end(new ControlError('NO_PEER', `cannot connect to ${path} (${code})`));
    });
    this.closed = new Promise((resolve) => {
      this.socket.on('close', () => {
        const line = `the peer ${this.address} has closed the connection: see its log`;
        resolve(this.end(new ControlError('CLOSED', line)));
      });
    });
    this.checkTimer = realTime
      .setInterval(() => this.checkSilence(), silenceMs / silentChecksMax)
      .unref();
  }

  /** If this process belongs to a handler of the peer, this is the number of that run. */
  get handlerRun(): number | undefined {
    const { HEARSAY_PEER, HEARSAY_PEER_RUN } = process.env;
    return (HEARSAY_PEER === this.address && Number(HEARSAY_PEER_RUN)) || undefined;
  }

  /** The peer itself comes first. */
  members(): Promise<MemberInfo[]> {
    return this.request('members', {});
  }

  async publish(
    content: string | Uint8Array,
    options: PublishOptions & Params<'publish'> = {},
  ): Promise<PublishResult> {
    const { topic, timeoutMs, receipts, waitsForTurn: waits, onProgress } = options;
    const params = { ...bodyOf(content), topic, timeoutMs, receipts, waits, run: this.handlerRun };
    return this.request('publish', params, onProgress);
  }

  async ask(given: string, { tags, timeoutMs, onAnswer }: QueryOptions = {}): Promise<AskResult> {
    // The peer would hang up on the longest lines, and it refuses this part in the same way.
    const text = given.slice(0, textCharactersMax);
    const onUpdate = (answer: JsonAnswer) => onAnswer?.(answerFromJson(answer));
    const result: AskResult = await this.request('ask', { text, tags, timeoutMs }, onUpdate);
    return { ...result, answers: result.answers.map(answerFromJson) };
  }

  /** Sends a request to one member. */
  async askOne(to: Target, content: string | Uint8Array, timeoutMs?: number): Promise<Answer> {
    const target = typeof to === 'string' ? { member: to } : { tags: to.tags };
    return answerFromJson(
      await this.request('request', { ...target, ...bodyOf(content), timeoutMs }),
    );
  }

  /** @returns all tags of the peer. */
  setTags(changes: TagChanges): Promise<Tags> {
    return this.request('setTags', { tags: changes as Tags });
  }

  forget(address: string): Promise<ForgetResult> {
    return this.request('forget', { address });
  }

  /** Resolves when the peer reports its events. They come until the connection ends. */
  monitor(
    listener: (event: AgentEvent) => void,
    only?: Only,
  ): Promise<{ topics: readonly string[]; patterns?: readonly string[] }> {
    this.onEvent = listener;
    return this.request('monitor', { gaps: true, only });
  }

  /** Resolves when the listener has got the present entries. */
  watchMap(map: string, listener: (change: JsonChange) => void): Promise<unknown> {
    this.onChange = listener;
    return this.request('mapWatch', { map });
  }

  /** Resolves when the peer has left the network and closed its socket. */
  async leave(onResult?: (result: Left) => void): Promise<Left> {
    const result = await this.request<'leave', Left>('leave', {});
    onResult?.(result);
    if (this.endReason !== undefined) return result;
    // No result comes for this ID, so it ends with the connection or with the peer's silence.
    const end = await new Promise<ControlError>((reject) => {
      this.pending.set('end', { resolve: () => {}, reject });
    });
    if (end.code === 'TIMEOUT') throw asUnconfirmed(end);
    return result;
  }

  /** The peer waits for its handlers, so a handler must not wait until the peer has left. */
  async beginToLeave(): Promise<void> {
    this.request('leave', {}).catch(() => {});
    await this.request('ping', {});
  }

  /** Stops reading events until `ready` resolves, for a listener whose output is full. */
  async pauseUntil(ready: () => Promise<unknown>): Promise<void> {
    if (this.socket.isPaused()) return;
    this.socket.pause();
    await ready();
    this.socket.resume();
  }

  /** Ends the connection; the peer goes on. */
  close(): void {
    this.end(new ControlError('CLOSED', 'the connection to the peer was closed by close()'));
  }

  request<M extends Method, T>(
    method: M,
    params: Params<M>,
    onUpdate?: PendingRequest['onUpdate'],
  ): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.endReason !== undefined) throw this.endReason;
      this.lastId += 1;
      this.socket.write(encodeLine({ id: this.lastId, method, params }));
      // A written request cannot be taken back: a stopped peer reads it when it continues.
      const fail = (error: ControlError) => {
        const isRefusal = this.endReason === undefined;
        reject(isRefusal || !actions.includes(method) ? error : asUnconfirmed(error));
      };
      this.pending.set(this.lastId, { resolve, reject: fail, onUpdate });
    });
  }

  private receive(text: string): void {
    if (this.endReason !== undefined) return;
    const line: object | undefined = parseObject(text);
    const isGreeting = this.pending.has(greetingId);
    if (line === undefined || (isGreeting && (line as Greeting).protocol !== protocolVersion)) {
      const cause = `the peer ${this.address} does not speak protocol ${protocolVersion}`;
      this.end(new ControlError('CLOSED', `${cause}: use the same version of Hearsay for both`));
    } else if (isGreeting) {
      const { address, error } = line as Greeting;
      this.address = address;
      this.settle({ id: greetingId, result: line });
      if (error !== undefined) this.settle({ error });
    } else {
      this.settle(line as ControlLine);
    }
  }

  private settle(line: ControlLine): void {
    if ('change' in line) return this.onChange?.(line.change);
    if ('event' in line) return this.onEvent?.(eventFromJson(line));
    const request = this.pending.get(line.id);
    if ('update' in line) return request?.onUpdate?.(line.update as never);
    this.pending.delete(line.id);
    if (!('error' in line)) return request?.resolve(line.result as never);
    const { code, message, unconfirmed } = line.error;
    const error = new ControlError(code, message, unconfirmed, true);
    if (line.id === undefined) this.end(error);
    else request?.reject(error);
  }

  /** A query may take minutes, so pings tell a peer that waits from one that is stopped. */
  private checkSilence(): void {
    if (this.pending.size === 0) return;
    this.silentChecks += 1;
    if (this.silentChecks >= silentChecksMax) this.end(this.silenceError());
    else this.socket.write(encodeLine({ method: 'ping' }));
  }

  private silenceError(): ControlError {
    return new ControlError(
      'TIMEOUT',
      `the peer ${this.address} has not answered for ${formatDuration(this.silenceMs)}: ` +
        'if it is suspended (Ctrl-Z, SIGSTOP), continue it',
    );
  }

  /** @returns the first reason. */
  private end(reason: ControlError): ControlError {
    this.endReason ??= reason;
    realTime.clearInterval(this.checkTimer);
    this.socket.destroy();
    for (const { reject } of this.pending.values()) reject(this.endReason);
    this.pending.clear();
    return this.endReason;
  }
}

function bodyOf(content: string | Uint8Array): Params<'publish' | 'request'> {
  const bytes = Buffer.byteLength(content);
  if (bytes > LIMITS.largeMessageBytesMax) throw tooLargeError(`${bytes} bytes are too many`);
  if (typeof content !== 'string') return { base64: base64Of(content) };
  return content.length <= textCharactersMax ? { text: content } : bodyOf(Buffer.from(content));
}

export function asUnconfirmed({ code, message }: ControlError): ControlError {
  const advice = 'the peer may have carried it out or may still do so, so check before you retry';
  return new ControlError(code, `sent, but not confirmed: ${message}; ${advice}`, true);
}

export function tooLargeError(cause: string): ControlError {
  const limit = `a message may have ${exactBytesText(LIMITS.largeMessageBytesMax)}`;
  const remedy = 'split or compress it, or share it as a file (peer --share)';
  return new ControlError('TEXT_TOO_LONG', `${cause}; ${limit}: ${remedy}`);
}
