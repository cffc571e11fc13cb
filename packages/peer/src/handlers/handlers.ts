/**
 * Runs the commands of `--on`. A handler gets its events one at a time and in order. Only queries
 * run side by side, and within a limit of their own, so that a slow deployment delays no answer.
 */

import type { NamedMember, Query } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { OutputStream, Shell, ShellProcess } from '@hearsay/common/node/shell';
import { messageIdOf } from '@hearsay/common/protocol/message';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent/agent.js';
import type { AgentEvent, Reply } from '../agent/types.js';
import type { Peer } from '../peer.js';
import type { Handler } from '../settings/handler.js';
import { HANDLER_LIMITS } from './handler.js';
import { commandFor } from './handler-input.js';
import { HandlerOutput } from './handler-output.js';

interface HandlerParts {
  readonly runtime: Pick<Runtime, 'monotonicMs' | 'record'>;
  readonly shell: Shell;
  readonly handlers: readonly Handler[];
  readonly timeoutMs: number;
  readonly concurrency: number;
}

interface Job {
  readonly event: AgentEvent;
  readonly bytes: number;
  readonly arrivedMs: number;
  readonly reply: ((reply: Reply) => void) | undefined;
}

/** Each handler has its own, so that one that hangs costs the others no event. */
interface Queue {
  readonly handler: Handler;
  readonly jobs: Job[];
  bytes: number;
  /** Events that were dropped without a record, since the last record. */
  unlogged: number;
}

interface Run {
  readonly queue: Queue;
  readonly job: Job;
  readonly number: number;
  readonly startMs: number;
  readonly output: Record<OutputStream, HandlerOutput>;
  readonly process: ShellProcess;
  readonly cancelTimeout: () => void;
  /** The limit at which it is being ended. */
  problem?: string;
}

/** Runs handlers for a peer's events, and ends them before its last record. */
export function attachHandlers(peer: Peer, parts: HandlerParts): void {
  const handlers = new Handlers(peer.agent, parts);
  peer.onStopping = () => handlers.stop();
}

class Handlers {
  private readonly self: NamedMember;
  private readonly queues: readonly Queue[];
  private readonly runs = new Set<Run>();
  private readonly dropRecords = new TokenBucket(20, 1);
  private lastNumber = 0;
  private isStopped = false;

  constructor(
    agent: Agent,
    private readonly parts: HandlerParts,
  ) {
    const { handlers } = parts;
    this.self = agent.self;
    this.queues = handlers.map((handler) => ({ handler, jobs: [], bytes: 0, unlogged: 0 }));
    agent.listen((event) => this.handle(event));
    agent.respond((query, reply) => this.answer(query, reply));
    if (handlers.some(({ event }) => event !== 'message' && event !== 'query')) {
      agent.watchMembers();
    }
  }

  /** The peer ends now. */
  stop(): void {
    this.isStopped = true;
    for (const run of this.runs) {
      run.process.abandon();
      this.finish(run, 'ended with the peer');
    }
    for (const queue of this.queues) {
      queue.unlogged += Math.max(0, queue.jobs.length - 1);
      const last = queue.jobs.splice(0).at(-1);
      if (last !== undefined) this.recordDrop(queue, last, 'not run: the peer has ended');
    }
  }

  private handle(event: AgentEvent): void {
    if (event.event === 'query') return;
    const topic = event.event === 'message' ? event.message.topic : undefined;
    for (const queue of this.queues) {
      const { event: name, filter = topic } = queue.handler;
      if (name === event.event && filter === topic) this.add(queue, event);
    }
  }

  /** One handler answers: that of the first word, or else the one without a word. */
  private answer(query: Query, reply: (reply: Reply) => void): boolean {
    const queueFor = (word: string | undefined) =>
      this.queues.find(({ handler }) => handler.event === 'query' && handler.filter === word);
    const queue = queueFor(query.text.trim().split(/\s/)[0]) ?? queueFor(undefined);
    if (queue !== undefined) this.add(queue, { event: 'query', query }, reply);
    return queue !== undefined;
  }

  /** Of too many events the oldest is dropped: the newest configuration is the one that counts. */
  private add(queue: Queue, event: AgentEvent, reply?: Job['reply']): void {
    if (this.isStopped) return;
    const content = event.event === 'message' ? (event.message.data ?? event.message.text) : '';
    const bytes = Buffer.byteLength(content);
    queue.jobs.push({ event, bytes, arrivedMs: this.parts.runtime.monotonicMs(), reply });
    queue.bytes += bytes;
    const { waitingEventsMax, waitingBytesMax } = HANDLER_LIMITS;
    while (queue.jobs.length > waitingEventsMax || queue.bytes > waitingBytesMax) {
      this.drop(queue, takeOldest(queue), 'not run: too many events wait for this handler');
    }
    this.startWaiting();
  }

  private startWaiting(): void {
    for (let queue = this.nextQueue(); queue !== undefined; queue = this.nextQueue()) {
      const job = takeOldest(queue);
      const waitedMs = this.parts.runtime.monotonicMs() - job.arrivedMs;
      if (job.event.event === 'query' && waitedMs >= job.event.query.timeoutMs) {
        this.drop(queue, job, 'not run: the query has expired while other handlers ran');
      } else {
        this.start(queue, job);
      }
    }
  }

  /** Of the handlers that may start, the one whose event has waited longest. */
  private nextQueue(): Queue | undefined {
    const isForQueries = ({ handler }: Queue) => handler.event === 'query';
    const ready = this.queues.filter((queue) => {
      const rivals = [...this.runs].filter(
        (run) => isForQueries(run.queue) === isForQueries(queue),
      );
      if (queue.jobs.length === 0 || rivals.length >= this.parts.concurrency) return false;
      return isForQueries(queue) || rivals.every((run) => run.queue !== queue);
    });
    const sinceMs = ({ jobs }: Queue) => (jobs[0] as Job).arrivedMs;
    return ready.sort((a, b) => sinceMs(a) - sinceMs(b))[0];
  }

  private start(queue: Queue, job: Job): void {
    const { shell, runtime, timeoutMs } = this.parts;
    const { on, command } = queue.handler;
    this.lastNumber += 1;
    const number = this.lastNumber;
    const outputOf = (stream: OutputStream) =>
      new HandlerOutput((text) =>
        runtime.record({ event: 'handler-output', on, run: number, stream, text }),
      );
    const end = (problem: string) => {
      if (run.problem !== undefined) return;
      run.problem = problem;
      // The asking peer need not wait until the last process has ended.
      sendAnswer(run, problem);
      run.process.end();
    };
    const run: Run = {
      queue,
      job,
      number,
      startMs: runtime.monotonicMs(),
      output: { stdout: outputOf('stdout'), stderr: outputOf('stderr') },
      cancelTimeout: shell.after(timeoutMs, () =>
        end(`timed out after ${timeoutMs / 1_000} s (--handler-timeout)`),
      ),
      process: shell.start(commandFor(command, job.event, this.self), {
        output: (stream, bytes) => {
          const wantsMore = run.output[stream].add(bytes);
          if (job.reply !== undefined && run.output.stdout.bytes > LIMITS.answerBytesMax) {
            end(`ended after an answer of more than ${LIMITS.answerBytesMax} bytes`);
          }
          return wantsMore;
        },
        ended: (problem) => {
          this.finish(run, run.problem ?? problem);
          this.startWaiting();
        },
      }),
    };
    this.runs.add(run);
  }

  private finish(run: Run, problem: string | undefined): void {
    const { runtime } = this.parts;
    const { queue, job, output } = run;
    this.runs.delete(run);
    run.cancelTimeout();
    output.stdout.end();
    output.stderr.end();
    const { on, command } = queue.handler;
    const fields = { on, run: run.number, command, about: subjectOf(job.event) };
    const ms = Math.round(runtime.monotonicMs() - run.startMs);
    runtime.record(
      problem === undefined
        ? { event: 'handler-ended', ...fields, ms }
        : { event: 'handler-failed', ...fields, reason: problem },
    );
    if (run.problem === undefined) sendAnswer(run, problem);
  }

  private drop(queue: Queue, job: Job, reason: string): void {
    job.reply?.({ text: '', error: reason });
    if (this.dropRecords.take(this.parts.runtime.monotonicMs()))
      this.recordDrop(queue, job, reason);
    else queue.unlogged += 1;
  }

  private recordDrop(queue: Queue, job: Job, cause: string): void {
    const { on, command } = queue.handler;
    const reason = queue.unlogged === 0 ? cause : `${cause}; nor were ${queue.unlogged} before it`;
    queue.unlogged = 0;
    const about = subjectOf(job.event);
    this.parts.runtime.record({ event: 'handler-failed', on, command, about, reason });
  }
}

function sendAnswer({ job, output }: Run, error: string | undefined): void {
  job.reply?.({ text: output.stdout.text.trimEnd(), ...(error && { error }) });
}

function takeOldest(queue: Queue): Job {
  const job = queue.jobs.shift() as Job;
  queue.bytes -= job.bytes;
  return job;
}

function subjectOf(event: AgentEvent): string {
  if (event.event === 'message') return messageIdOf(event.message.id);
  return event.event === 'query' ? event.query.id : event.member.address;
}
