/** The `hearsay monitor` command: prints the events of a running peer as they come. */

import { quote } from '@hearsay/common/control-characters';
import { repeatable } from '@hearsay/common/options/builders';
import { asList } from '@hearsay/common/options/parsers';
import { parsePattern, parseTopicName } from '@hearsay/common/options/profile';
import { bytesText } from '@hearsay/common/sizes';
import { printable } from '@hearsay/runtime/cli/printable';
import { eventToJson } from '../control/event-json.js';
import { gapText, type JsonEvent } from '../control/protocol.js';
import { matchesTopic } from '../topic-lists/patterns.js';
import {
  controlCommand,
  exitCodes,
  pauseWhileOutputIsFull,
  succeedOnInterrupt,
  tagTexts,
} from './control-command.js';

/** The text output shows only this much of a large message. */
const shownCharactersMax = 200;

export const monitor = controlCommand(
  {
    name: 'hearsay monitor',
    summary: 'Prints the messages, gaps, queries and member changes of a peer, until Ctrl-C.',
    examples: {
      'hearsay monitor': 'all events',
      'hearsay monitor --topic builds --json': 'the messages of one topic, for a program',
      "hearsay monitor --pattern 'user:*'": 'the messages of all topics that begin with user:',
    },
    options: {
      wanted: repeatable('--topic TOPIC', asList(parseTopicName), {
        help: 'only messages and gaps on this topic, to which the peer subscribes',
      }),
      patterns: repeatable('--pattern PATTERN', asList(parsePattern), {
        help: 'only messages and gaps on topics that match; the peer subscribes to them meanwhile',
      }),
    },
  },
  async ({ wanted, patterns, json }, { cli, connect, tell }) => {
    const client = await connect();
    const isWanted = coveredBy({ topics: wanted, patterns });
    const only = wanted.length + patterns.length > 0 ? { topics: wanted, patterns } : undefined;
    const subscribed = await client.monitor((event) => {
      const isShown =
        event.event === 'gap'
          ? !event.gap.exact || Object.keys(event.gap.topics).some(isWanted)
          : event.event === 'message' && isWanted(event.message.topic ?? '');
      if (only !== undefined && !isShown) return;
      const time = new Date().toISOString();
      const shown = eventToJson(event);
      if (json) cli.printJson({ time, ...shown });
      else cli.print([printable(`${time.replace('T', ' ')} ${shown.event} ${describe(shown)}`)]);
      pauseWhileOutputIsFull(client);
    }, only);
    for (const pattern of patterns) await client.request('monitor', { pattern });
    const isSubscribed = coveredBy(subscribed);
    const topic = wanted.find((one) => !isSubscribed(one));
    if (topic !== undefined) {
      const name = quote(topic);
      const remedy = `start it with --topic ${name}, or use --pattern here`;
      tell(`${client.address} does not subscribe to ${name}: ${remedy}`);
      return exitCodes.refused;
    }
    succeedOnInterrupt();
    tell(`watching ${client.address}; Ctrl-C ends it`);
    throw await client.closed;
  },
);

function coveredBy(given: { topics: readonly string[]; patterns?: readonly string[] }) {
  const { topics, patterns = [] } = given;
  return (topic: string) =>
    topics.includes(topic) || patterns.some((pattern) => matchesTopic(pattern, topic));
}

function describe(event: JsonEvent): string {
  if (event.event === 'query') return `from ${event.query.author}: ${event.query.text}`;
  if (event.event === 'gap') return `of ${gapText(event.gap)}`;
  if (event.event !== 'message') {
    const { name, address, tags } = event.member;
    return [...new Set([name, address]), ...tagTexts(tags)].join(' ');
  }
  const { topic, author, receivedFrom, text, bytes } = event.message;
  const head = `${topic === undefined ? '' : `on ${quote(topic)} `}from ${author ?? receivedFrom}`;
  if (bytes === undefined) return `${head}: ${text}`;
  if (text === undefined) return `${head} (${bytesText(bytes)})`;
  const rest = text.length > shownCharactersMax ? '…' : '';
  return `${head} (${bytesText(bytes)}): ${text.slice(0, shownCharactersMax).trimEnd()}${rest}`;
}
