/** The options and errors of `publish` and `ask`, the same for embedded and connected peers. */

import { duration, integer } from '@hearsay/common/options/parsers';
import { selectorProblem, tagsProblem } from '@hearsay/common/options/profile';
import type { Result } from '@hearsay/common/result';
import { ControlError } from '@hearsay/service/cli/control-client';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import type { Reader } from '@hearsay/service/memory/reader';
import type * as agent from '@hearsay/service/types';
import { Scope } from './async-context.js';
import type { Environment } from './environment.js';
import {
  AbortError,
  ConfigError,
  ConnectError,
  HearsayError,
  MapError,
  PublishError,
  TimeoutError,
} from './errors.js';
import { readTopicLimits, refuseOption } from './node-options.js';
import { checkNames, invalidOption, readValue } from './option-reader.js';
import type * as api from './types.js';

const timeouts = duration({ min: 1, max: SERVICE_LIMITS.queryMsMax, example: 3_000 });
const readyTimeouts = duration({ min: 1, max: 24 * 3_600_000, example: 30_000 });
const handoverTimeouts = duration({ min: 0, max: 24 * 3_600_000, example: 20_000 });
const concurrencies = integer({ min: 1, max: 1_000_000, example: 8 });
const publishNames = ['topic', 'receipts', 'timeout', 'onProgress'];
const requestNames = ['timeout', 'signal'];
const roleNames = ['tags'];
const memberCounts = integer({ min: 1, max: SERVICE_LIMITS.memberPeersMax, example: 3 });

export function errorOf(error: agent.AgentError | ControlError): Error {
  const { code, message, unconfirmed = false } = error;
  const isSilentPeer = error instanceof ControlError && !error.isFromPeer;
  if (code === 'TIMEOUT' && !isSilentPeer) return new TimeoutError(code, message, { unconfirmed });
  switch (code) {
    case 'INVALID_OPTION':
    case 'INVALID_REQUEST':
      return new ConfigError('INVALID_OPTION', message, { unconfirmed });
    case 'NO_PEER':
    case 'SEVERAL_PEERS':
    case 'TOO_MANY_CLIENTS':
    case 'TIMEOUT':
      return new ConnectError(code, message.replace('--peer', '`peer`'), { unconfirmed });
    case 'UNKNOWN_MEMBER':
    case 'MEMBER_UNAVAILABLE':
      return new HearsayError(code, message, { unconfirmed });
    case 'INVALID_ENTRY':
    case 'MAPS_FULL':
    case 'NOT_SAVED':
      return new MapError(code, message, { unconfirmed });
    case 'TOO_MANY_REQUESTS':
      return new PublishError('TOO_MANY_MESSAGES', message, { unconfirmed });
    default:
      return new PublishError(code, message, { unconfirmed });
  }
}

/**
 * Rejects with the error of a call that has failed after it returned. Resolve the call's promise
 * with the result. V8 then adds the functions that await the call to the error's stack, so a
 * successful call need not capture one.
 */
export async function lateFailure(error: agent.AgentError): Promise<never> {
  // It takes one microtask to chain the two promises, and the error must be created after that.
  await Promise.resolve().then();
  throw errorOf(error);
}

/** Returns the value of a call to the agent, or throws its error. */
export function orThrow<T>(result: Result<T, agent.AgentError>): T {
  if (result.ok) return result.value;
  throw errorOf(result.error);
}

/** @param caller the reader whose code makes the call. */
export function readPublishOptions(
  given: api.PublishOptions,
  defer: Environment['defer'],
  caller?: Reader,
) {
  // `texts.map(peer.publish, peer)` passes an index.
  if (typeof given === 'number') return { waitsForTurn: true, caller };
  checkNames(given, publishNames);
  const { topic, receipts, timeout, onProgress } = given;
  if (receipts !== undefined && typeof receipts !== 'boolean')
    throw invalidOption('receipts', receipts, 'Use true or false.');
  const report = onProgress === undefined ? undefined : deferred('onProgress', onProgress, defer);
  const timeoutMs = timeout === undefined ? undefined : msOf(timeout);
  return { topic, receipts, timeoutMs, onProgress: report, waitsForTurn: true, caller };
}

export function readAskOptions(
  given: api.AskOptions,
  defer: Environment['defer'],
): agent.QueryOptions {
  checkNames(given, ['tags', 'timeout', 'onAnswer', 'signal']);
  checkSignal(given.signal);
  const { tags, timeout, onAnswer } = given;
  return { tags, timeoutMs: msOf(timeout), onAnswer: deferred('onAnswer', onAnswer, defer) };
}

export function readRequest(member: string | api.Member | api.Role, given: api.RequestOptions) {
  checkNames(given, requestNames);
  checkSignal(given.signal);
  return { target: readTarget(member), timeoutMs: msOf(given.timeout) };
}

/** A member of the list has tags too, so its address comes first. */
function readTarget(member: string | api.Member | api.Role): agent.Target {
  if (typeof member === 'string') return member;
  const { address, tags } = (member ?? {}) as Partial<api.Member & api.Role>;
  if (typeof address === 'string') return address;
  if (tags === undefined || 'address' in member)
    throw invalidOption(
      'member',
      member,
      "Use a name, an address, a member or { tags: { role: 'web' } }.",
    );
  checkNames(member, roleNames);
  return { tags };
}

function checkSignal(signal: AbortSignal | undefined): void {
  if (signal !== undefined && typeof signal?.aborted !== 'boolean')
    throw invalidOption('signal', signal, 'Use the signal of an AbortController.');
}

/**
 * Makes a request or a query that a signal can end. An invalid signal is left to `start`.
 * @param name names the call in the error.
 */
export function abortable<T>(
  name: string,
  signal: AbortSignal,
  start: (cancellation: agent.Cancellation) => Promise<T>,
): Promise<T> {
  const cancellation: agent.Cancellation = { isCancelled: false };
  const { promise, resolve, reject } = Promise.withResolvers<T>();
  const abort = () => {
    const details = { cause: signal.reason, unconfirmed: cancellation.stop !== undefined };
    reject(new AbortError('ABORT_ERR', `${name} was aborted`, details));
    cancellation.isCancelled = true;
    cancellation.stop?.();
  };
  if (signal.aborted) abort();
  else {
    signal.addEventListener?.('abort', abort);
    const removeListener = () => signal.removeEventListener?.('abort', abort);
    start(cancellation).then(resolve, reject).finally(removeListener);
  }
  return promise;
}

/** A pattern is copied, since the peer keeps it and the program may change its object. */
export function readSelector(selector: api.TopicSelector): api.TopicSelector {
  refuseOption(selectorProblem(selector));
  if (typeof selector === 'string') return selector;
  checkNames(selector, ['pattern']);
  return { pattern: selector.pattern };
}

export function readHandlerOptions(
  topic: api.TopicSelector,
  options: api.HandlerOptions | null | undefined,
) {
  if (options === undefined) return {};
  const given = options ?? {};
  checkNames(given, ['rate', 'size', 'concurrency']);
  const { concurrency, ...limits } = given;
  // A concurrency alone leaves the limits of the topic as they are.
  const keepsLimits = 'concurrency' in given && Object.keys(limits).length === 0;
  const isBounded = concurrency !== undefined && concurrency !== Infinity;
  return {
    concurrency: isBounded ? readValue('concurrency', concurrency, concurrencies) : undefined,
    limits: keepsLimits ? undefined : readTopicLimits(topic, limits),
  };
}

export function readReadyOptions(given: api.ReadyOptions) {
  checkNames(given, ['members', 'timeout', 'signal']);
  const { members = 1, timeout, signal } = given;
  checkSignal(signal);
  const timeoutMs =
    timeout === undefined ? Infinity : readValue('timeout', timeout, readyTimeouts, 'ms');
  return { members: readValue('members', members, memberCounts), timeoutMs, signal };
}

export function readHandoverTimeout(given: api.HandoverOptions): number | undefined {
  checkNames(given, ['timeout']);
  const { timeout } = given;
  return timeout === undefined ? undefined : readValue('timeout', timeout, handoverTimeouts, 'ms');
}

export function readOwnerOptions(
  key: string,
  given: api.OwnerOptions | undefined,
): api.OwnerOptions {
  if (typeof key !== 'string') throw invalidOption('key', key, 'Use a string.');
  checkNames(given ?? {}, ['tags', 'quorum']);
  const { tags, quorum } = given ?? {};
  if (tags === undefined) {
    const fix = "Name the members that run the job, like { tags: { role: 'worker' } }";
    throw invalidOption('tags', tags, `${fix}. With { tags: {} }, any member can be the owner.`);
  }
  refuseOption(tagsProblem(tags));
  return {
    tags: { ...tags },
    quorum: quorum === undefined ? 0 : readValue('quorum', quorum, memberCounts),
  };
}

function msOf(timeout: api.Duration | undefined): number | undefined {
  return timeout === undefined ? undefined : readValue('timeout', timeout, timeouts, 'ms');
}

function deferred<T>(
  name: string,
  callback: ((value: T) => void) | undefined,
  defer: Environment['defer'],
) {
  if (callback === undefined) return undefined;
  if (typeof callback !== 'function') throw invalidOption(name, callback, 'Use a function.');
  // The callback belongs to the call, so it runs in the caller's asynchronous context.
  const bound = new Scope('hearsay').bind(callback);
  return (value: T) => defer(() => bound(value));
}
