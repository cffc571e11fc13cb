/** Runs the one responder of a program. Whatever that does, the asking peer gets an answer. */
import { isBytes } from '@hearsay/common/bytes';
import { noHandler } from '@hearsay/service/queries/queries';
import type { Reply, Responder } from '@hearsay/service/types';
import type { Environment } from './environment.js';
import type { Task } from './inbox.js';
import { type FailureListener, shown } from './program-functions.js';
import { RunningCalls } from './running-calls.js';
import type * as api from './types.js';

export class ProgramResponder {
  call: api.Responder | undefined;
  private readonly calls: RunningCalls;
  /** The requests that wait in the inbox. */
  private waitingCount = 0;
  /** From this time on, no peer waits for an answer. */
  private lastEndMs = Number.NEGATIVE_INFINITY;

  /** @param owner the peer. */
  constructor(
    owner: object,
    private readonly environment: Environment,
    private readonly schedule: (task: Task) => void,
    private readonly failed: FailureListener,
  ) {
    this.calls = new RunningCalls(owner);
  }

  get unfinishedCount(): number {
    return this.waitingCount + this.calls.awaitedCount;
  }

  get isRunning(): boolean {
    return this.unfinishedCount > 0 && this.environment.monotonicMs() < this.lastEndMs;
  }

  /** This runs inside the node. */
  readonly accept: Responder = (query, reply) => {
    if (this.call === undefined) return false;
    const endMs = this.environment.monotonicMs() + query.timeoutMs;
    if (endMs > this.lastEndMs) this.lastEndMs = endMs;
    this.waitingCount += 1;
    this.schedule(() => {
      this.waitingCount -= 1;
      // Otherwise the backlog of a responder that cannot keep up would grow without end.
      if (this.environment.monotonicMs() <= endMs) this.answer(query, reply);
    });
    return true;
  };

  /** The program may have replaced or removed its responder since the query has arrived. */
  private answer(query: api.Query, reply: (answer: Reply) => void): void {
    if (this.call === undefined) return reply(noHandler);
    const fail = (error: unknown) => {
      this.failed('RESPONDER_FAILED', 'the responder has failed', error);
      reply({ text: '', error: shown(error) });
    };
    const finish = (value: unknown) => {
      if (typeof value === 'string') return reply({ text: value });
      if (isBytes(value)) return reply({ text: '', data: value });
      // The responder has run, so no other member may get the request.
      if (value === undefined) return reply({ text: '', error: 'no handler' });
      const cause = `the answer is ${shown(value)}, not a string or bytes`;
      fail(new Error(`${cause}: convert it with JSON.stringify`));
    };
    this.calls.run(this.call, query, finish, fail);
  }
}
