/**
 * Runs the commands of `--on`. A handler gets its events one at a time and in order, and the events
 * of one member keep their order across all handlers. Only queries run side by side. They have a
 * limit of their own, so that a slow deployment delays no answer.
 *
 * A handler of messages is a reader, for which the publishers wait. Nothing can slow the other
 * events down, so their queues have a bound.
 *
 * A closing peer lets the handlers finish the events that they have.
 *
 * Entries that a peer restores from its data file do not trigger a handler for `change`.
 */

import type { MemberInfo, Query } from '@hearsay/common/api';
import type { OutputStream, Shell } from '@hearsay/common/node/shell';
import type { Handler } from '@hearsay/common/options/handler';
import { closedBy } from '@hearsay/common/options/node-options';
import { pluralize } from '@hearsay/common/pluralize';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent.js';
import { changeToJson } from '../control/protocol.js';
import type { HostContext } from '../host-context.js';
import type { Entry, Reader } from '../memory/reader.js';
import { memoryOfText } from '../text-memory.js';
import type { Reply } from '../types.js';
import { keyOf } from '../wire/topic-key.js';
import { commandFor, type HandledEvent, type OwnPeer } from './handler-command.js';
import { HandlerOutput, OUTPUT_LIMITS } from './handler-output.js';

export const HANDLER_LIMITS = {
  /** For one handler, apart from messages: a `join` for each member of the largest network. */
  waitingEventsMax: 4_096,
  /** Each handler allows this much memory in the share `unread`, as long as the budget has room. */
  waitingBytesMax: 67_108_864,
} as const;

/** An event's objects take about this much memory besides its texts. */
const eventBytes = 500;

interface Job {
  readonly event: HandledEvent;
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
interface Queue {
  readonly handler: Handler;
  readonly jobs: Reader<Job>;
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
  /** The jobs about members that wait or run, oldest first. */
  private readonly memberJobs = new Set<Job>();
  private lastNumber = 0;
  private isStopped = false;

  constructor(
    private readonly peer: HostContext,
    private readonly agent: Agent,
    private readonly shell: Shell,
  ) {
    const handlers = peer.settings.on;
    this.self = { ...agent.self, closedBy: closedBy(peer.settings) };
    const { unread: share } = agent.memory.shares;
    share.bytesMax = Math.max(share.bytesMax, handlers.length * HANDLER_LIMITS.waitingBytesMax);
    this.queues = handlers.map((handler) => this.queueFor(handler));
    agent.listen((event) => this.handle(event));
    agent.respond((query, reply, bytesMax) => this.answer(query, reply, bytesMax));
    agent.life.workListeners.add(() => this.startWaiting());
    agent.life.work.add({
      isRunning: () => this.isRunning,
      readsMessages: () => handlers.some(({ event }) => event === 'message'),
      end: () => this.unfinished,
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

  private queueFor(handler: Handler): Queue {
    const { event, filter } = handler;
    const reason = 'not run: too many events wait for this handler';
    const jobs = this.agent.flow.readers.create<Job>({
      keys: () => (filter === undefined ? this.agent.table.programKeys : [keyOf(filter)]),
      echo: true,
      dropOldest: () => this.drop(queue, jobs.remove(jobs.oldest as Entry<Job>), reason),
    });
    jobs.isWaitedFor = event === 'message';
    const queue = { handler, jobs, unlogged: 0 };
    return queue;
  }

  /** The handler of a query counts only while its asker waits. */
  private get isRunning(): boolean {
    const nowMs = this.peer.runtime.monotonicMs();
    const isAwaited = this.askers.values().some(({ endMs }) => nowMs < endMs);
    return isAwaited || this.queues.some((queue) => this.openCountOf(queue) > 0);
  }

  private openCountOf(queue: Queue): number {
    if (queue.handler.event === 'query') return 0;
    return queue.jobs.length + Number(this.runs.values().some((one) => one === queue));
  }

  private get unfinished(): string[] {
    return this.queues.flatMap((queue) => {
      const count = this.openCountOf(queue);
      return count > 0 ? `${pluralize(count, 'event')} of the handler ${queue.handler.on}` : [];
    });
  }

  /** Ends all commands. The peer calls this before it writes its last record. */
  stop(): void {
    this.isStopped = true;
    for (const abandon of this.runs.keys()) abandon();
    for (const queue of this.queues) {
      queue.unlogged += Math.max(0, queue.jobs.length - 1);
      let last: Job | undefined;
      while (queue.jobs.length > 0) last = queue.jobs.take();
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

  /** A full queue drops its oldest event, because the newest state is what counts. */
  private add(queue: Queue, event: HandledEvent, asker?: Asker): void {
    const { jobs } = queue;
    const { life } = this.agent;
    const isOwed = event.event === 'message' || event.event === 'gap';
    if (this.isStopped || !(asker || (isOwed ? life.takesMessages : life.takesWork))) return;
    const job = { event, arrivedMs: this.peer.runtime.monotonicMs(), asker };
    if ('member' in event) this.memberJobs.add(job);
    if (event.event === 'message') jobs.addMessage(job, event.message);
    else {
      if (jobs.length >= HANDLER_LIMITS.waitingEventsMax) jobs.terms.dropOldest?.();
      jobs.add(job, event, eventBytes + memoryOfText(JSON.stringify(event)));
    }
    this.startWaiting();
  }

  private startWaiting(): void {
    if (this.isStopped || this.agent.life.phase === 'closing') return;
    for (let queue = this.nextQueue(); queue !== undefined; queue = this.nextQueue()) {
      const job = queue.jobs.take() as Job;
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
      const job = queue.jobs.oldest?.item;
      const rivals = running.filter((one) => isForQueries(one) === isForQueries(queue));
      if (queue.handler.event === 'message' && this.agent.life.lacksMaps) return false;
      if (job === undefined || rivals.length >= handlersMax) return false;
      return isForQueries(queue) || (!rivals.includes(queue) && this.isNextOfMember(job));
    });
    const serialOf = ({ jobs }: Queue) => jobs.oldest?.serial ?? 0;
    return ready.sort((a, b) => serialOf(a) - serialOf(b))[0];
  }

  /** The handlers of one event may run side by side. */
  private isNextOfMember({ event }: Job): boolean {
    if (!('member' in event)) return true;
    const isOfMember = (one: Job) =>
      'member' in one.event && isSame(one.event.member, event.member);
    return this.memberJobs.values().find(isOfMember)?.event === event;
  }

  private start(queue: Queue, job: Job): void {
    const { runtime } = this.peer;
    const timeoutMs = this.peer.settings.handlerTimeoutMs;
    const { on, command } = queue.handler;
    this.lastNumber += 1;
    const [number, startMs] = [this.lastNumber, runtime.monotonicMs()];
    const { asker } = job;
    const outputOf = (stream: OutputStream, keptBytes = 0) =>
      new HandlerOutput(Math.max(keptBytes, OUTPUT_LIMITS.bytesMax), (text) =>
        runtime.record({ event: 'handler-output', on, run: number, stream, text }),
      );
    const output = { stdout: outputOf('stdout', asker?.bytesMax), stderr: outputOf('stderr') };
    const answer = (error: string | undefined) =>
      asker?.reply(error ? { text: output.stdout.text.trimEnd(), error } : output.stdout.answer);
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
      this.memberJobs.delete(job);
      this.agent.shellReaders.delete(number);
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
    const child = this.shell.start(commandFor(command, job.event, this.self, number), {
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
    if (job.event.event === 'message') this.agent.shellReaders.set(number, queue.jobs);
  }

  private drop(queue: Queue, job: Job, reason: string): void {
    this.memberJobs.delete(job);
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

/** A member may return at another address, and a script may know it by either. */
function isSame(one: MemberInfo, other: MemberInfo): boolean {
  return one.address === other.address || one.name === other.name;
}

function subjectOf(event: HandledEvent): string {
  if (event.event === 'message') return messageIdOf(event.message.id);
  if (event.event === 'gap') return event.gap.author;
  if (event.event === 'change') return event.change.map;
  return event.event === 'query' ? event.query.id : event.member.address;
}
