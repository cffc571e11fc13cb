/** The `hearsay monitor` command: prints the events of a running peer as they come. */
import { once } from 'node:events';
import { asList } from '@hearsay/runtime/cli/option-values';
import { printable } from '@hearsay/runtime/cli/printable';
import { repeatable } from '@hearsay/runtime/cli/settings';
import { eventToJson, type JsonEvent } from '../control/protocol.js';
import { parseTopicName } from '../profile-values.js';
import { bytesText } from '../sizes.js';
import { defineControlCommand, exitCodes, print, printJson, tagTexts } from './control-command.js';

/** Of a large message, people see the beginning. */
const shownCharactersMax = 200;

export const monitor = defineControlCommand(
  {
    name: 'hearsay monitor',
    meaning: 'Prints the messages, queries and member changes that a peer sees, until Ctrl-C.',
    examples: [
      { command: 'npx --no-install hearsay monitor', does: 'all events' },
      {
        command: 'npx --no-install hearsay monitor --topic builds --json',
        does: 'the messages of one topic, for a program',
      },
    ],
    settings: {
      wanted: repeatable(
        '--topic',
        'TOPIC',
        asList(parseTopicName),
        'only messages on this topic, to which the peer subscribes',
      ),
    },
  },
  async ({ values: { wanted, json }, connect, tell }) => {
    const client = await connect();
    let isPaused = false;
    const { topics } = await client.monitor((event) => {
      const isWanted = (topic: string) =>
        event.event === 'message' && event.message.topic === topic;
      if (wanted.length > 0 && !wanted.some(isWanted)) return;
      const time = new Date().toISOString();
      const shown = eventToJson(event);
      const hasRoom = json
        ? printJson({ time, ...shown })
        : print(printable(`${time.replace('T', ' ')} ${shown.event} ${describe(shown)}`));
      if (hasRoom || isPaused) return;
      // Unread events then wait in the peer, which has a limit for them.
      isPaused = true;
      void client.pauseUntil(once(process.stdout, 'drain')).then(() => {
        isPaused = false;
      });
    });
    const topic = wanted.find((one) => !topics.includes(one));
    if (topic !== undefined) {
      tell(`${client.address} does not subscribe to ${topic}: start it with --topic ${topic}`);
      return exitCodes.refused;
    }
    for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(0));
    tell(`watching ${client.address}; Ctrl-C ends it`);
    throw await client.closed;
  },
);

function describe(event: JsonEvent): string {
  if (event.event === 'query') return `from ${event.query.author}: ${event.query.text}`;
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
