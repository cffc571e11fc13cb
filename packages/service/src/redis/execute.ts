/**
 * Finds the command of a request, checks in the order of Redis whether the client may send it, and
 * runs it. Many clients put each pipeline between `MULTI` and `EXEC`, so those are supported. Such
 * a transaction runs in order, but it is not atomic, since members have no common order.
 */

import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import { clientCommands } from './client-commands.js';
import { clusterCommands } from './cluster-commands.js';
import type { Command, Commands } from './command.js';
import { commandsAbout, familyOf } from './command-list.js';
import { connectionCommands } from './connection-commands.js';
import { pubsubCommands } from './pubsub-commands.js';
import { error, ok, wrongCount } from './replies.js';
import { type Words, wordOverheadBytes } from './request-parser.js';

const quotedBytesMax = 128;

function begin(client: Client): ByteString {
  if (client.transaction !== undefined) return error('MULTI calls can not be nested');
  client.transaction = { requests: [], bytes: 0, hasFailed: false };
  return ok;
}

function discard(client: Client): ByteString {
  const wasOpen = client.transaction !== undefined;
  client.transaction = undefined;
  return wasOpen ? ok : error('DISCARD without MULTI');
}

function commit(client: Client): ByteString {
  const { transaction } = client;
  if (transaction === undefined) return error('EXEC without MULTI');
  client.transaction = undefined;
  if (transaction.hasFailed)
    return error('Transaction discarded because of previous errors.', 'EXECABORT');
  client.keepPlace();
  client.commit(transaction);
  return `*${transaction.requests.length}\r\n`;
}

const transactionCommands: Commands = {
  multi: { words: [1, 1], isImmediate: true, run: begin },
  discard: { words: [1, 1], isImmediate: true, run: discard },
  exec: { words: [1, 1], isImmediate: true, run: commit },
};

/** These commands have subcommands. */
const families = new Set(['client', 'cluster', 'command', 'pubsub']);

const commands = new Map<string, Command>();
for (const table of [
  pubsubCommands,
  connectionCommands,
  clientCommands,
  clusterCommands,
  transactionCommands,
  commandsAbout(commands, families),
])
  for (const [name, command] of Object.entries(table)) commands.set(name, command);

/** Changing the case of each request's name would take as long as parsing the request. */
const plainNames = new Map(
  [...commands.keys()]
    .filter((name) => !families.has(familyOf(name)))
    .flatMap((name) => [name, name.toUpperCase()].map((spelling) => [spelling, name] as const)),
);

function nameIn(words: Words): string {
  const given = words[0] as ByteString;
  const plain = plainNames.get(given);
  if (plain !== undefined) return plain;
  // No name is that long, and changing the case of megabytes would block the peer.
  const [first = '', second] = words
    .slice(0, 2)
    .map((word) => word.slice(0, quotedBytesMax).toLowerCase().replaceAll('|', ' '));
  return families.has(first) && second !== undefined ? `${first}|${second}` : first;
}

export function execute(client: Client, words: Words): void {
  const name = nameIn(words);
  const command = commands.get(name);
  client.topology.notice(name, words);
  if (command === undefined) return refuse(client, name, unknown(name, words));
  client.lastCommand = name;
  const refusal = refusalOf(client, name, command, words);
  if (refusal !== undefined) return refuse(client, name, refusal);
  const { transaction } = client;
  if (transaction !== undefined && !command.isImmediate) {
    // The parser's array has room for many more words.
    transaction.requests.push(words.slice());
    for (const word of words) transaction.bytes += word.length + wordOverheadBytes;
    return client.reply('+QUEUED\r\n');
  }
  if (command.needsMembers && !client.port.agent.isSettled) return client.awaitMembers(words);
  if (command.followsMessages && client.mayLackMessages) {
    command.prepare?.(client, words);
    return client.postpone(words);
  }
  const reply = command.run(client, words);
  if (reply !== undefined) client.reply(reply);
}

/** A refused request spoils its transaction, and a refused `EXEC` ends it. */
function refuse(client: Client, name: string, refusal: ByteString): void {
  if (client.transaction !== undefined) client.transaction.hasFailed = true;
  if (name !== 'exec') return client.reply(refusal);
  client.transaction = undefined;
  const cause = refusal.replace(/^-(ERR )?/, '').trimEnd();
  client.reply(error(`Transaction discarded because of: ${cause}`, 'EXECABORT'));
}

function unknown(name: string, [first = '', second = '']: Words): ByteString {
  if (families.has(name)) return wrongCount(name);
  if (families.has(familyOf(name))) {
    const remedy = `Try ${first.toUpperCase()} HELP.`;
    return error(`unknown subcommand '${second.slice(0, quotedBytesMax)}'. ${remedy}`);
  }
  return error(
    `unknown command '${first.slice(0, quotedBytesMax)}': this port of Hearsay is pub/sub only, ` +
      'so use a Redis server for keys, scripts and streams',
  );
}

function refusalOf(client: Client, name: string, command: Command, { length }: Words) {
  if (length < command.words[0] || length > (command.words[1] ?? length)) return wrongCount(name);
  if (client.isAnonymous && !command.needsNoPassword)
    return error('Authentication required.', 'NOAUTH');
  if (client.protocol === 3 || command.isForSubscribers) return undefined;
  if (!client.isSubscriber || client.isCommitting) return undefined;
  return error(
    `Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET ` +
      'are allowed in this context',
  );
}
