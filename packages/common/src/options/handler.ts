/** A handler, as `--on EVENT=COMMAND` declares it. */
import { failure, type Result } from '../result.js';
import { suggestNames } from '../suggest-names.js';
import { mapNameProblem, topicProblem, unless } from './profile.js';

const events = [
  'message',
  'query',
  'join',
  'update',
  'suspect',
  'dead',
  'left',
  'gap',
  'change',
] as const;

/** What serf calls `member-failed` and `member-leave`, and its `user` events. */
const otherNames = new Map([
  ['failed', 'dead'],
  ['leave', 'left'],
  ['user', 'message'],
]);

export interface Handler {
  /** The text before the `=`. */
  readonly on: string;
  readonly event: (typeof events)[number];
  /** The topic of messages, the first word of queries, or the name of a map. */
  readonly filter: string | undefined;
  /** The user's own shell text. */
  readonly command: string;
}

export function parseHandler(text: string): Result<readonly Handler[], string> {
  const [on = '', command = ''] = text.split(/=(.*)/s);
  if (command.trim() === '') return failure("Use EVENT=COMMAND, like message='./deploy.sh'.");
  const [name = '', filter] = on.split(/:(.*)/s);
  const event = events.find((one) => one === name);
  if (event !== undefined) {
    return unless(filterProblem(event, filter), [{ on, event, filter, command }]);
  }
  const short = name.replace(/^member-/, '');
  const meant = otherNames.get(short) ?? suggestNames(short, events)[0];
  const suggestion = meant === undefined ? '' : ` Did you mean ${meant}?`;
  return failure(`Use one of the events ${events.join(', ')}.${suggestion}`);
}

function filterProblem(event: Handler['event'], filter: string | undefined): string | undefined {
  if (filter === undefined) return undefined;
  if (event === 'message') return topicProblem(filter);
  if (event === 'change') return mapNameProblem(filter);
  if (event !== 'query')
    return `only message, query and change take a filter: write ${event}=COMMAND`;
  return /^\S+$/.test(filter) ? undefined : 'use one word after the colon, like query:load=uptime';
}
