/** The `hearsay monitor` command: prints the events of a running peer as they come. */

import { repeatable } from '@hearsay/common/options/builders';
import { asList } from '@hearsay/common/options/parsers';
import { parseTopicName } from '@hearsay/common/options/profile';
import { bytesText } from '@hearsay/common/sizes';
import { printable } from '@hearsay/runtime/cli/printable';
import { eventToJson, gapText, type JsonEvent } from '../control/protocol.js';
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
    },
    options: {
      wanted: repeatable('--topic TOPIC', asList(parseTopicName), {
        help: 'only messages and gaps on this topic, to which the peer subscribes',
      }),
    },
  },
  async ({ wanted, json }, { cli, connect, tell }) => {
    const client = await connect();
    const { topics } = await client.monitor((event) => {
      const isWanted = (topic: string) =>
        event.event === 'gap'
          ? !event.gap.exact || Object.hasOwn(event.gap.topics, topic)
          : event.event === 'message' && event.message.topic === topic;
      if (wanted.length > 0 && !wanted.some(isWanted)) return;
      const time = new Date().toISOString();
      const shown = eventToJson(event);
      if (json) cli.printJson({ time, ...shown });
      else cli.print([printable(`${time.replace('T', ' ')} ${shown.event} ${describe(shown)}`)]);
      pauseWhileOutputIsFull(client);
    });
    const topic = wanted.find((one) => !topics.includes(one));
    if (topic !== undefined) {
      tell(`${client.address} does not subscribe to ${topic}: start it with --topic ${topic}`);
      return exitCodes.refused;
    }
    succeedOnInterrupt();
    tell(`watching ${client.address}; Ctrl-C ends it`);
    throw await client.closed;
  },
);

function describe(event: JsonEvent): string {
  if (event.event === 'query') return `from ${event.query.author}: ${event.query.text}`;
  if (event.event === 'gap') return `of ${gapText(event.gap)}`;
  if (event.event !== 'message') {
    const { name, address, tags } = event.member;
    return [...new Set([name, address]), ...tagTexts(tags)].join(' ');
  }
  const { topic, author, receivedFrom, text, bytes } = event.message;
  const head = `${topic === undefined ? '' : `on ${topic} `}from ${author ?? receivedFrom}`;
  if (bytes === undefined) return `${head}: ${text}`;
  if (text === undefined) return `${head} (${bytesText(bytes)})`;
  const rest = text.length > shownCharactersMax ? '…' : '';
  return `${head} (${bytesText(bytes)}): ${text.slice(0, shownCharactersMax).trimEnd()}${rest}`;
}
