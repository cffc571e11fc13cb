/**
 * Runs the commands of `--on`. A handler gets its events one at a time and in order. Only queries
 * run side by side. They have a limit of their own, so that a slow deployment delays no answer.
 *
 * A closing peer lets the handlers of queries finish while their askers wait. It ends the others.
 *
 * Entries that a peer restores from its data file do not trigger a handler for `change`.
 */

import { TextDecoder } from 'node:util';
import type { Query } from '@hearsay/common/api';
import type { OutputStream, Shell } from '@hearsay/common/node/shell';
import type { Handler } from '@hearsay/common/options/handler';
import { closedBy } from '@hearsay/common/options/node-options';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent.js';
import { changeToJson } from '../control/protocol.js';
import type { HostContext } from '../host-context.js';
import { type Content, Unread, type UnreadQueue } from '../memory/unread.js';
import { memoryOfText } from '../text-memory.js';
import type { Reply } from '../types.js';
import { commandFor, type HandledEvent, type OwnPeer } from './handler-command.js';

export const HANDLER_LIMITS = {
  /** Events that wait for one handler: a `join` for each member of the largest network. */
  waitingEventsMax: 4_096,
  /** Each handler allows this much memory in the share `unread`, as long as the budget has room. */
  waitingBytesMax: 67_108_864,
  /** What is logged of one run, for each of its two streams. An answer may have more bytes. */
  outputBytesMax: 65_536,
  outputLinesMax: 200,
  lineCharactersMax: 1_000,
} as const;

/** An event's objects take about this much memory besides its texts. */
const eventBytes = 500;

interface Job {
  readonly event: HandledEvent;
  readonly content: Content;
  readonly arrivedMs: number;
  readonly asker: Asker | undefined;
}

/** The peer that waits for the output of a query's handler. */
interface Asker {
  readonly bytesMax: number;
  readonly endMs: number;
  reply(reply: Reply): void;
}

/** Each handler has its own queue, so that one that hangs costs the others no event. */
interface Queue extends UnreadQueue {
  readonly handler: Handler;
  readonly jobs: Job[];
  /** This counts the events that were dropped since the last record about one. */
  unlogged: number;
}

export class Handlers {
  private readonly self: OwnPeer;
  private readonly queues: readonly Queue[];
  /** The function that abandons each running command, with the queue of that command. */
  private readonly runs = new Map<() => void, Queue>();
  private readonly askers = new Set<Asker>();
  private readonly dropRecords = new TokenBucket(20, 1);
  private readonly unread: Unread;
  private lastNumber = 0;
  private isStopped = false;

  constructor(
    private readonly peer: HostContext,
    private readonly agent: Agent,
    private readonly shell: Shell,
  ) {
    const handlers = peer.settings.on;
    this.self = { ...agent.self, closedBy: closedBy(peer.settings) };
    this.unread = new Unread(agent.memory, peer.timers);
    const { share } = this.unread;
    share.bytesMax = Math.max(share.bytesMax, handlers.length * HANDLER_LIMITS.waitingBytesMax);
    this.queues = handlers.map((handler) => {
      const reason = 'not run: too many events wait for this handler';
      const dropOldest = () => this.drop(queue, this.takeOldest(queue), reason);
      const queue: Queue = { handler, jobs: [], unlogged: 0, dropOldest };
      return queue;
    });
    const hasJobs = () => this.queues.some(({ jobs }) => jobs.length > 0);
    share.owners.push(() => (hasJobs() ? Infinity : 0));
    agent.listen((event) => this.handle(event));
    agent.respond((query, reply, bytesMax) => this.answer(query, reply, bytesMax));
    agent.life.workListeners.add(() => this.startWaiting());
    agent.life.work.add({
      isRunning: () => this.askers.values().some(({ endMs }) => peer.runtime.monotonicMs() < endMs),
    });
    if (handlers.some(({ event }) => !['message', 'query', 'gap'].includes(event))) {
      agent.watchMembers();
    }
    for (const queue of this.queues) {
      const { event, filter } = queue.handler;
      const maps = event === 'change' ? agent.useMaps() : undefined;
      if (!maps?.ok) continue;
      maps.value.watch(
        (map) => map === (filter ?? map),
        (changes) => {
          for (const one of changes)
            this.add(queue, { event: 'change', change: changeToJson(one) });
        },
      );
    }
  }

  /** Ends all commands. The peer calls this before it writes its last record. */
  stop(): void {
    this.isStopped = true;
    for (const abandon of this.runs.keys()) abandon();
    for (const queue of this.queues) {
      queue.unlogged += Math.max(0, queue.jobs.length - 1);
      let last: Job | undefined;
      while (queue.jobs.length > 0) last = this.takeOldest(queue);
      if (last !== undefined) this.recordDrop(queue, last, 'not run: the peer has ended');
    }
  }

  private handle(event: HandledEvent): void {
    if (event.event === 'query') return;
    const topic = event.event === 'message' ? event.message.topic : undefined;
    for (const queue of this.queues) {
      const { event: name, filter = topic } = queue.handler;
      if (name === event.event && filter === topic) this.add(queue, event);
    }
  }

  /** The handler for the query's first word answers, or else the handler without a word. */
  private answer(query: Query, reply: Asker['reply'], bytesMax: number): boolean {
    const queueFor = (word: string | undefined) =>
      this.queues.find(({ handler }) => handler.event === 'query' && handler.filter === word);
    const queue = queueFor(query.text.trim().split(/\s/, 1)[0]) ?? queueFor(undefined);
    if (queue === undefined) return false;
    const endMs = this.peer.runtime.monotonicMs() + query.timeoutMs;
    const asker: Asker = {
      bytesMax,
      endMs,
      reply: (one) => this.askers.delete(asker) && reply(one),
    };
    this.askers.add(asker);
    this.add(queue, { event: 'query', query }, asker);
    return true;
  }

  /** A full queue drops its oldest event, because the newest configuration is what counts. */
  private add(queue: Queue, event: HandledEvent, asker?: Asker): void {
    if (this.isStopped) return;
    if (queue.jobs.length >= HANDLER_LIMITS.waitingEventsMax) queue.dropOldest();
    const content =
      event.event === 'message'
        ? this.unread.addMessage(queue, event.message)
        : this.unread.addEvent(queue, event, eventBytes + memoryOfText(JSON.stringify(event)));
    queue.jobs.push({ event, content, arrivedMs: this.peer.runtime.monotonicMs(), asker });
    this.unread.makeRoom();
    this.startWaiting();
  }

  private takeOldest(queue: Queue): Job {
    const job = queue.jobs.shift() as Job;
    this.unread.remove(queue, job.content);
    return job;
  }

  private startWaiting(): void {
    for (let queue = this.nextQueue(); queue !== undefined; queue = this.nextQueue()) {
      const job = this.takeOldest(queue);
      const waitedMs = this.peer.runtime.monotonicMs() - job.arrivedMs;
      if (job.event.event === 'query' && waitedMs >= job.event.query.timeoutMs) {
        this.drop(queue, job, 'not run: the query has expired while other handlers ran');
      } else {
        this.start(queue, job);
      }
    }
  }

  /** Among the handlers that may start, this finds the one whose event has waited longest. */
  private nextQueue(): Queue | undefined {
    const { handlersMax } = this.peer.settings;
    const isForQueries = ({ handler }: Queue) => handler.event === 'query';
    const running = [...this.runs.values()];
    const ready = this.queues.filter((queue) => {
      const rivals = running.filter((one) => isForQueries(one) === isForQueries(queue));
      if (queue.handler.event === 'message' && this.agent.life.lacksMaps) return false;
      if (queue.jobs.length === 0 || rivals.length >= handlersMax) return false;
      return isForQueries(queue) || !rivals.includes(queue);
    });
    const sinceMs = ({ jobs }: Queue) => (jobs[0] as Job).arrivedMs;
    return ready.sort((a, b) => sinceMs(a) - sinceMs(b))[0];
  }

  private start(queue: Queue, job: Job): void {
    const { runtime } = this.peer;
    const timeoutMs = this.peer.settings.handlerTimeoutMs;
    const { on, command } = queue.handler;
    this.lastNumber += 1;
    const [number, startMs] = [this.lastNumber, runtime.monotonicMs()];
    const { asker } = job;
    const outputOf = (stream: OutputStream, keptBytes = 0) =>
      new HandlerOutput(Math.max(keptBytes, HANDLER_LIMITS.outputBytesMax), (text) =>
        runtime.record({ event: 'handler-output', on, run: number, stream, text }),
      );
    const output = { stdout: outputOf('stdout', asker?.bytesMax), stderr: outputOf('stderr') };
    const answer = (error: string | undefined) =>
      asker?.reply({ text: output.stdout.text.trimEnd(), ...(error && { error }) });
    let exceededLimit: string | undefined;
    const endAtLimit = (problem: string) => {
      if (exceededLimit !== undefined) return;
      exceededLimit = problem;
      // The asking peer need not wait until the last process has ended.
      answer(problem);
      child.end();
    };
    const finish = (reason: string | undefined) => {
      this.runs.delete(abandon);
      cancelTimeout();
      output.stdout.end();
      output.stderr.end();
      const fields = { on, run: number, command, about: subjectOf(job.event) };
      const ms = Math.round(runtime.monotonicMs() - startMs);
      if (reason === undefined) runtime.record({ event: 'handler-ended', ...fields, ms });
      else runtime.record({ event: 'handler-failed', ...fields, reason });
      if (exceededLimit === undefined) answer(reason);
    };
    const cancelTimeout = this.shell.after(timeoutMs, () =>
      endAtLimit(`timed out after ${timeoutMs / 1_000} s (--handler-timeout)`),
    );
    const child = this.shell.start(commandFor(command, job.event, this.self), {
      output: (stream, bytes) => {
        const wantsMore = output[stream].add(bytes);
        if (asker !== undefined && output.stdout.bytes > asker.bytesMax)
          endAtLimit(`ended after an answer of more than ${asker.bytesMax} bytes`);
        return wantsMore;
      },
      ended: (problem) => {
        finish(exceededLimit ?? problem);
        this.startWaiting();
      },
    });
    const abandon = () => {
      child.abandon();
      finish('ended with the peer');
    };
    this.runs.set(abandon, queue);
  }

  private drop(queue: Queue, job: Job, reason: string): void {
    job.asker?.reply({ text: '', error: reason, declined: true });
    if (this.dropRecords.take(this.peer.runtime.monotonicMs())) this.recordDrop(queue, job, reason);
    else queue.unlogged += 1;
  }

  private recordDrop(queue: Queue, job: Job, cause: string): void {
    const { on, command } = queue.handler;
    const reason = queue.unlogged === 0 ? cause : `${cause}; nor were ${queue.unlogged} before it`;
    queue.unlogged = 0;
    const about = subjectOf(job.event);
    this.peer.runtime.record({ event: 'handler-failed', on, command, about, reason });
  }
}

/** Keeps the first bytes of one output stream of a command, and logs them line by line. */
class HandlerOutput {
  /** This is all that has arrived, up to the limit. */
  text = '';
  bytes = 0;
  private readonly decoder = new TextDecoder();
  private lineStart = 0;
  private lines = 0;
  private isCut = false;

  constructor(
    private readonly bytesMax: number,
    private readonly log: (line: string) => void,
  ) {}

  /** @returns whether more is wanted. */
  add(chunk: Uint8Array): boolean {
    const { bytesMax } = this;
    if (this.bytes > bytesMax) return false;
    const kept = chunk.subarray(0, bytesMax - this.bytes);
    this.text += this.decoder.decode(kept, { stream: true });
    this.bytes += chunk.length;
    if (!this.isCut) this.logUpTo(this.text.lastIndexOf('\n') + 1);
    if (this.bytes <= bytesMax) return true;
    this.end();
    this.logCut();
    return false;
  }

  /** Logs a last line without a line end. */
  end(): void {
    this.logUpTo(this.text.length);
  }

  private logUpTo(end: number): void {
    const { outputLinesMax, lineCharactersMax } = HANDLER_LIMITS;
    if (end <= this.lineStart || this.isCut) return;
    const lines = this.text.slice(this.lineStart, end).split(/\r?\n/);
    this.lineStart = end;
    for (const line of lines.filter((one) => one !== '')) {
      if (this.lines === outputLinesMax) return this.logCut();
      this.lines += 1;
      this.log(line.length > lineCharactersMax ? `${line.slice(0, lineCharactersMax)}…` : line);
    }
  }

  private logCut(): void {
    if (this.isCut) return;
    this.isCut = true;
    this.log('(further output is not logged: redirect it to a file)');
  }
}

function subjectOf(event: HandledEvent): string {
  if (event.event === 'message') return messageIdOf(event.message.id);
  if (event.event === 'gap') return event.gap.author;
  if (event.event === 'change') return event.change.map;
  return event.event === 'query' ? event.query.id : event.member.address;
}
