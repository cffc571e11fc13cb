/** The options and errors of `publish` and `ask`, the same for embedded and connected peers. */
import { LIMITS } from '@hearsay/common/limits';
import type * as agent from '@hearsay/peer/agent/agent';
import { contentProblem, tagsProblem, topicProblem } from '@hearsay/peer/agent/checks';
import type { ControlError } from '@hearsay/peer/commands/control-client';
import { duration } from '@hearsay/runtime/cli/option-values';
import { ConfigError, ConnectError, PublishError } from './errors.js';
import { refuseOption } from './node-options.js';
import { checkNames, invalidOption, readValue } from './option-reader.js';
import type { AskOptions, Duration, PublishOptions } from './types.js';

type Defer = (callback: () => void) => void;

const timeouts = duration({ min: 1, max: LIMITS.queryMsMax, example: 3_000 });

export function errorOf(error: agent.AgentError | ControlError): Error {
  const { code, message, unconfirmed = false } = error;
  switch (code) {
    case 'INVALID_OPTION':
    case 'INVALID_REQUEST':
      return new ConfigError('INVALID_OPTION', message, { unconfirmed });
    case 'NO_PEER':
    case 'SEVERAL_PEERS':
    case 'TOO_MANY_CLIENTS':
    case 'TIMEOUT':
      return new ConnectError(code, message.replace('--peer', '`peer`'), { unconfirmed });
    case 'TOO_MANY_REQUESTS':
      return new PublishError('TOO_MANY_MESSAGES', message, { unconfirmed });
    default:
      return new PublishError(code, message, { unconfirmed });
  }
}

/** Also checks the content. */
export function readPublishOptions(
  content: string | Uint8Array,
  given: PublishOptions | undefined,
  defer: Defer,
): agent.PublishOptions {
  const problem = contentProblem(content, LIMITS);
  if (problem !== undefined) throw errorOf(problem);
  // `texts.map(peer.publish, peer)` passes an index.
  if (given === undefined || typeof given === 'number') return {};
  checkNames(given, ['topic', 'timeout', 'onProgress']);
  const { topic, timeout, onProgress } = given;
  if (topic !== undefined) refuseOption(topicProblem(topic));
  return { topic, timeoutMs: msOf(timeout), onProgress: deferred('onProgress', onProgress, defer) };
}

export function readAskOptions(given: AskOptions, defer: Defer): agent.QueryOptions {
  checkNames(given, ['tags', 'timeout', 'onAnswer']);
  const { tags = {}, timeout, onAnswer } = given;
  refuseOption(tagsProblem(tags));
  const answered = deferred('onAnswer', onAnswer, defer);
  return { tags: { ...tags }, timeoutMs: msOf(timeout), onAnswer: answered };
}

function msOf(timeout: Duration | undefined): number | undefined {
  return timeout === undefined ? undefined : readValue('timeout', timeout, timeouts, 'ms');
}

function deferred<T>(name: string, callback: ((value: T) => void) | undefined, defer: Defer) {
  if (callback === undefined) return undefined;
  if (typeof callback !== 'function') throw invalidOption(name, callback, 'Use a function.');
  return (value: T) => defer(() => callback(value));
}
