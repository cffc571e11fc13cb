/**
 * Turns the callbacks of the peer's agent into promises, and runs the program's responder and
 * validators outside of the peer's own calls.
 */
import { inspect } from 'node:util';
import { escapeControlCharacters } from '@hearsay/common/control-characters';
import type { Result } from '@hearsay/common/result';
import type { Agent, AgentError, Reply, Verdict } from '@hearsay/peer/agent/agent';
import { errorOf } from './call-options.js';
import type { Environment } from './environment.js';
import { invalidOption } from './option-reader.js';
import type { Query, Responder, TopicMessage, Validator } from './types.js';

interface Owner {
  readonly isClosed: boolean;
  /** Runs code of the program later, unless the peer is closing. */
  notify(callback: () => void): void;
  /** At most one a minute for each subject. */
  warnRarely(subject: string, line: string): void;
}

const closed: AgentError = {
  code: 'CLOSED',
  message: 'the peer is closed: await the call before close()',
};

const verdicts: readonly unknown[] = ['accept', 'ignore', 'reject'];

export class AgentCalls {
  private readonly pending = new Set<(result: Result<never, AgentError>) => void>();
  private readonly validators = new Map<string, Validator>();
  private removeResponder: (() => void) | undefined;

  constructor(
    private readonly agent: Agent,
    private readonly environment: Environment,
    private readonly owner: Owner,
  ) {}

  /** Settles after the callbacks that the call has deferred. */
  call<T>(start: (done: (result: Result<T, AgentError>) => void) => void): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.owner.isClosed) throw errorOf(closed);
      const done = (result: Result<T, AgentError>) => {
        if (!this.pending.delete(done)) return;
        this.environment.defer(() =>
          result.ok ? resolve(result.value) : reject(errorOf(result.error)),
        );
      };
      this.pending.add(done);
      start(done);
      this.environment.passTimeUntil?.(() => !this.pending.has(done));
    });
  }

  /** For a call that has its result at once. */
  now<T>(call: () => Result<T, AgentError>): T {
    if (this.owner.isClosed) throw errorOf(closed);
    const result = call();
    if (result.ok) return result.value;
    throw errorOf(result.error);
  }

  /** Rejects what is pending: a peer that a test has crashed calls nothing back. */
  end(): void {
    for (const done of this.pending) done({ ok: false, error: { ...closed, unconfirmed: true } });
  }

  respond(responder: Responder | undefined): void {
    checkFunction('responder', responder);
    this.removeResponder?.();
    if (responder === undefined) return;
    this.removeResponder = this.agent.respond((query, reply) => {
      this.owner.notify(async () => {
        const answer = await this.answerOf(responder, query);
        if (!this.owner.isClosed) reply(answer);
      });
      return true;
    });
  }

  private async answerOf(responder: Responder, query: Query): Promise<Reply> {
    try {
      const text: unknown = await responder(query);
      if (text === undefined) return { text: '', error: 'no handler' };
      if (typeof text === 'string') return { text };
      throw new Error(`the answer is ${shown(text)}, not a string: convert it with JSON.stringify`);
    } catch (error) {
      this.owner.warnRarely('responder', `the responder has failed: ${shown(error)}`);
      return { text: '', error: shown(error) };
    }
  }

  validate(topic: string, validator: Validator | undefined): void {
    checkFunction('validator', validator);
    this.now(() =>
      this.agent.validate(
        topic,
        validator &&
          ((message, decide) =>
            this.owner.notify(() => this.check(validator, message as TopicMessage, decide))),
      ),
    );
    if (validator === undefined) this.validators.delete(topic);
    else this.validators.set(topic, validator);
  }

  /**
   * Delivers a message on a topic. One that arrives during the start, before the program could
   * call `validate`, still has to pass that validator.
   */
  deliver(message: TopicMessage, deliver: () => void): void {
    const wasValidated = this.validators.has(message.topic);
    this.owner.notify(() => {
      const validator = this.validators.get(message.topic);
      if (wasValidated || validator === undefined) return deliver();
      void this.check(validator, message, (verdict) => {
        if (verdict === 'accept') this.owner.notify(deliver);
      });
    });
  }

  private async check(
    validator: Validator,
    message: TopicMessage,
    decide: (verdict: Verdict) => void,
  ): Promise<void> {
    let verdict: Verdict = 'ignore';
    try {
      const value = await validator(message);
      if (verdicts.includes(value)) verdict = value;
      else throw new Error(`it returned ${shown(value)}, not 'accept', 'ignore' or 'reject'`);
    } catch (error) {
      const line = `the validator of ${message.topic} has failed, so the message is ignored`;
      this.owner.warnRarely(`validator ${message.topic}`, `${line}: ${shown(error)}`);
    }
    if (!this.owner.isClosed) decide(verdict);
  }
}

function checkFunction(name: string, value: unknown): void {
  if (value === undefined || typeof value === 'function') return;
  throw invalidOption(name, value, 'Use a function, or undefined to remove it.');
}

/** One short line: the message of an error may quote text from another peer. */
function shown(value: unknown): string {
  const text = value instanceof Error ? value.message || value.name : inspect(value, { depth: 0 });
  return escapeControlCharacters(`${text}`.slice(0, 200));
}
