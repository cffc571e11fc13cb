/** The `hearsay ask` command: prints the answers to a query as they come, then a summary. */

import type { Answer, AskResult, NamedMember, Tags } from '@hearsay/common/api';
import { flag } from '@hearsay/common/options/builders';
import type { Entries } from '@hearsay/common/options/profile';
import { printable } from '@hearsay/runtime/cli/printable';
import { answerToJson } from '../control/protocol.js';
import { SERVICE_LIMITS } from '../limits.js';
import { asUnconfirmed, type ControlClient, ControlError } from './control-client.js';
import {
  controlCommand,
  exitCodes,
  tagFilter,
  valuesByKey,
  waitOption,
} from './control-command.js';

const noHandler = 'no handler';
/** Queries of one command: half of the requests that a client may have in flight. */
const combinationsMax = 32;

export const ask = controlCommand(
  {
    name: 'hearsay ask',
    summary: 'Sends a query to all members or to those with certain tags, and prints the answers.',
    incomplete: 'no answer, or a member failed or is silent',
    acts: true,
    examples: {
      'hearsay ask load': 'run the handlers for query:load',
      'hearsay ask "disk free?" --tag role=web --for 3s': 'ask the web servers',
      'hearsay ask "resize 7.png" --tag role=worker --one': 'give a job to any one worker',
    },
    args: { usage: 'TEXT', help: 'the query' },
    options: {
      tags: tagFilter('ask only members with this tag'),
      isForOne: flag('--one', { help: 'ask only one of these members, the least busy one' }),
      timeoutMs: waitOption(SERVICE_LIMITS.queryMs, 'longest wait for answers'),
    },
  },
  async ({ tags, isForOne, timeoutMs, json }, { cli, connect, tell }) => {
    const [text = ''] = cli.args;
    const combinations = combinationsOf(tags);
    const client = await connect();
    const onAnswer = (answer: Answer) =>
      json
        ? cli.printJson({ type: 'answer', ...answerToJson(answer) })
        : cli.print(answerLines(answer));
    const { answers, silent, dead, ms } = isForOne
      ? await askOne(client, text, combinations, { timeoutMs, onAnswer })
      : await merged(
          combinations.map((one) => client.ask(text, { tags: one, timeoutMs, onAnswer })),
        );
    const groups = {
      answered: answers.filter(({ error }) => error === undefined),
      noHandler: answers.filter(({ error }) => error === noHandler),
      failed: answers.filter(({ error }) => error !== undefined && error !== noHandler),
      silent,
      dead,
    };
    const asked = answers.length + silent.length;
    if (json) {
      const named = Object.entries(groups).map(([group, peers]) => [
        group,
        peers.map(({ name, address }) => ({ name, address })),
      ]);
      cli.printJson({ type: 'summary', ...Object.fromEntries(named), ms });
    } else {
      const lines = [
        `${groups.answered.length} of ${asked} answered in ${Math.round(ms)} ms`,
        ...listLine('answered', groups.answered),
        ...listLine(noHandler, groups.noHandler),
        ...listLine('failed', groups.failed.map(withError)),
        ...listLine('silent', silent),
        ...listLine('dead', dead),
      ];
      cli.note(lines.map(printable));
    }
    if (asked === 0) tell('no live member has these tags: see "hearsay members"');
    else if (groups.noHandler.length === asked) {
      tell("no member has a handler for this query: start peers with --on query='COMMAND'");
    }
    const isComplete = groups.answered.length > 0 && groups.failed.length + silent.length === 0;
    return isComplete ? exitCodes.done : exitCodes.incomplete;
  },
);

/**
 * A query names one value for each key, so alternatives take a query each. No member matches two of
 * them, since it has only one value for a key.
 */
function combinationsOf(filter: Entries<string>): Tags[] {
  let combinations: Tags[] = [{}];
  for (const [key, values] of valuesByKey(filter)) {
    combinations = combinations.flatMap((tags) => values.map((one) => ({ ...tags, [key]: one })));
    if (combinations.length > combinationsMax) {
      const cause = `the values of --tag have over ${combinationsMax} combinations`;
      throw new ControlError('INVALID_OPTION', `${cause}: give these members a common tag`);
    }
  }
  return combinations;
}

/** Tries the alternatives in their order, until one of them has a member for the request. */
async function askOne(
  client: ControlClient,
  text: string,
  combinations: readonly Tags[],
  { timeoutMs, onAnswer }: { timeoutMs: number; onAnswer(answer: Answer): void },
): Promise<AskResult> {
  for (const tags of combinations) {
    try {
      const answer = await client.askOne({ tags }, text, timeoutMs);
      onAnswer(answer);
      return { answers: [answer], silent: [], dead: [], ms: answer.ms };
    } catch (error) {
      const { code, unconfirmed } = error as ControlError;
      if (unconfirmed || (code !== 'UNKNOWN_MEMBER' && code !== 'MEMBER_UNAVAILABLE')) throw error;
    }
  }
  return { answers: [], silent: [], dead: [], ms: 0 };
}

async function merged(queries: readonly Promise<AskResult>[]): Promise<AskResult> {
  const outcomes = await Promise.allSettled(queries);
  const results = outcomes.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
  const errors = outcomes.flatMap((one): ControlError[] =>
    one.status === 'rejected' ? [one.reason] : [],
  );
  const error = errors.find(({ unconfirmed }) => unconfirmed) ?? errors[0];
  // If one query has gone out, repeating the command would ask some members twice.
  if (error) throw results.length > 0 && !error.unconfirmed ? asUnconfirmed(error) : error;
  return {
    answers: results.flatMap(({ answers }) => answers),
    silent: results.flatMap(({ silent }) => silent),
    dead: results.flatMap(({ dead }) => dead),
    ms: Math.max(...results.map(({ ms }) => ms)),
  };
}

/** Each line begins with the name, so that `sort` and `grep` keep it. */
function answerLines({ name, text, error }: Answer): string[] {
  if (error !== undefined && text === '') return [];
  const lines = text.replace(/\r?\n$/, '').split(/\r?\n/);
  return lines.map((line) => printable(`${name}: ${line.replaceAll('\t', '  ')}`));
}

function withError({ name, address, error }: Answer): NamedMember {
  return { name: `${name} (${error})`, address };
}

function listLine(title: string, peers: readonly NamedMember[]): string[] {
  if (peers.length === 0) return [];
  const names = peers.map(({ name }) => name);
  return [
    `  ${title}: ${names.sort(new Intl.Collator('en', { numeric: true }).compare).join(', ')}`,
  ];
}
