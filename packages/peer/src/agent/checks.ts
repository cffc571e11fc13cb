/** Checks what users give to the agent. Each function returns the cause and remedy of a problem. */
import { LIMITS } from '@hearsay/common/limits';
import { quote } from '@hearsay/common/log/log-line';
import {
  isIntegerUpTo,
  isKey,
  isObject,
  isPrintable,
  isRate,
  isSize,
  type Profile,
  type TopicLimits,
} from '@hearsay/common/protocol/agent-message';

const nameCharactersMax = 64;

const keyRule = 'use up to 64 letters, digits and . _ / -, beginning with a letter or digit';

function shown(value: unknown): string {
  return typeof value === 'string' ? quote(value.slice(0, 40)) : `a value of type ${typeof value}`;
}

export function nameProblem(name: unknown): string | undefined {
  if (isPrintable(name) && name.trim() !== '' && name.length <= nameCharactersMax) return undefined;
  return `${shown(name)} cannot be a name: use 1 to ${nameCharactersMax} printable characters`;
}

export function tagsProblem(tags: unknown): string | undefined {
  if (!isObject(tags)) return "the tags are not an object: write them like { role: 'web' }";
  for (const [key, value] of Object.entries(tags)) {
    if (!isKey(key)) return `${shown(key)} cannot be the name of a tag: ${keyRule}`;
    if (!isPrintable(value)) return `the tag ${key} has an invalid value: use one line of text`;
    const bytes = Buffer.byteLength(value);
    if (bytes > LIMITS.profileBytesMax) return tooLarge(`the tag ${key} has ${bytes} bytes`);
  }
  return undefined;
}

export function topicProblem(topic: unknown, limits: TopicLimits = {}): string | undefined {
  if (!isKey(topic)) return `${shown(topic)} cannot be the name of a topic: ${keyRule}`;
  if (limits.rate !== undefined && !isRate(limits.rate)) {
    const max = LIMITS.topicMessagesPerSecondMax;
    return `the topic ${topic} has an invalid rate: use 0.001 to ${max} messages per second`;
  }
  if (limits.size === undefined || isSize(limits.size)) return undefined;
  return `the topic ${topic} has an invalid size: use 1 to ${LIMITS.contentBytesMax} bytes`;
}

export function timeoutProblem(timeoutMs: unknown): string | undefined {
  if (isIntegerUpTo(timeoutMs, LIMITS.queryMsMax)) return undefined;
  return `the time to wait is invalid: use 1 to ${LIMITS.queryMsMax} whole milliseconds`;
}

/** Checks each part, and that all fit into one message. */
export function profileProblem(profile: Profile): string | undefined {
  const { name, tags = {}, topics = {} } = profile;
  const problems = [
    name === undefined ? undefined : nameProblem(name),
    tagsProblem(tags),
    ...Object.entries(topics).map(([topic, limits]) => topicProblem(topic, limits)),
  ];
  const problem = problems.find((one) => one !== undefined);
  if (problem !== undefined) return problem;
  const bytes = Buffer.byteLength(JSON.stringify(profile));
  return bytes > LIMITS.profileBytesMax ? tooLarge(`they would have ${bytes} bytes`) : undefined;
}

function tooLarge(cause: string): string {
  return (
    `name, tags and topics may have ${LIMITS.profileBytesMax} bytes together, but ${cause}: ` +
    'shorten them, and publish long texts as messages'
  );
}
