/** The subcommands of `CLIENT`, with which clients name, configure and list their connections. */

import { formatAddress } from '@hearsay/common/address';
import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import type { Command, Commands } from './command.js';
import { bulk, error, integer, nothing, ok, syntaxError, verbatim } from './replies.js';
import { integerIn, type Words } from './request-parser.js';

const labelBytesMax = 1_024;

/** @param subject what the label is, as the start of a sentence. */
export function labelError(subject: string, label: ByteString): ByteString | undefined {
  if (label.length > labelBytesMax) return error(`${subject} may have ${labelBytesMax} bytes.`);
  if (/^[!-~]*$/.test(label)) return undefined;
  return error(`${subject} cannot contain spaces, newlines or special characters.`);
}

/** Clients expect each field of Redis. A field for something that the port lacks has no amount. */
function describe(client: Client): ByteString {
  const { id, socket, name, subscribed, outbox, transaction, inputBytes } = client;
  const secondsSince = (ms: number) => Math.floor((client.port.monotonicMs() - ms) / 1_000);
  const fields = {
    id,
    addr: formatAddress(socket.remote),
    laddr: formatAddress(socket.local),
    fd: -1,
    name,
    age: secondsSince(client.openedMs),
    idle: secondsSince(client.heardMs),
    flags: client.isSubscriber ? 'P' : 'N',
    db: client.database,
    sub: subscribed.channel.size,
    psub: subscribed.pattern.size,
    ssub: subscribed.shard.size,
    multi: transaction?.requests.length ?? -1,
    qbuf: inputBytes,
    'qbuf-free': 0,
    'argv-mem': 0,
    'multi-mem': transaction?.bytes ?? 0,
    rbs: 0,
    rbp: 0,
    obl: 0,
    oll: 0,
    omem: outbox.bytes,
    'tot-mem': inputBytes + outbox.bytes,
    events: outbox.isFull ? 'rw' : 'r',
    cmd: client.lastCommand,
    user: 'default',
    redir: -1,
    resp: client.protocol,
    ...client.software,
  };
  const pairs = Object.entries(fields).map((pair) => pair.join('='));
  return `${pairs.join(' ')}\n`;
}

/** @returns the clients that the words after `CLIENT LIST` select, or an error. */
function selected(all: readonly Client[], [given, ...values]: Words) {
  const filter = given?.toLowerCase();
  if (filter === undefined) return all;
  if (filter === 'id' && values.length > 0) {
    const ids = new Set(values.map(integerIn));
    return ids.has(Number.NaN) ? error('Invalid client ID') : all.filter(({ id }) => ids.has(id));
  }
  if (filter !== 'type' || values.length !== 1) return syntaxError;
  const type = `${values[0]}`.toLowerCase();
  if (!/^(normal|pubsub|master|replica|slave)$/.test(type))
    return error(`Unknown client type '${values[0]?.slice(0, labelBytesMax)}'`);
  return all.filter(({ isSubscriber }) => type === (isSubscriber ? 'pubsub' : 'normal'));
}

function list({ protocol, port }: Client, words: Words): ByteString {
  const clients = selected([...port.clients], words.slice(2));
  return typeof clients === 'string' ? clients : verbatim(protocol, clients.map(describe).join(''));
}

function setName(client: Client, [, , name = '']: Words): ByteString {
  const invalid = labelError('Client names', name);
  if (invalid === undefined) client.name = name;
  return invalid ?? ok;
}

function setInfo(client: Client, [, , given = '', value = '']: Words): ByteString {
  const field = given.toLowerCase();
  if (field !== 'lib-name' && field !== 'lib-ver') return error(`Unrecognized option '${given}'`);
  const invalid = labelError(given, value);
  if (invalid === undefined) client.software[field] = value;
  return invalid ?? ok;
}

function setReplies(client: Client, [, , given = '']: Words): ByteString {
  const mode = given.toLowerCase();
  if (mode === 'on') client.unansweredCount = 0;
  else if (mode === 'off') client.unansweredCount = Number.POSITIVE_INFINITY;
  else if (mode === 'skip') client.unansweredCount = Math.max(client.unansweredCount, 2);
  else return syntaxError;
  return ok;
}

/** These switches concern keys, of which the port has none. */
const ignoredSwitch: Command = {
  words: [3, 3],
  run: (_, [, , state = '']) => (/^(on|off)$/i.test(state) ? ok : syntaxError),
};

/** No key can ever be invalidated, so only the syntax is checked. */
function setTracking(_: Client, [, , state = '', ...options]: Words): ByteString {
  for (let at = 0; at < options.length; at += 1) {
    const option = `${options[at]}`;
    if (/^(redirect|prefix)$/i.test(option) && at + 1 < options.length) at += 1;
    else if (!/^(bcast|optin|optout|noloop)$/i.test(option)) return syntaxError;
  }
  return /^(on|off)$/i.test(state) ? ok : syntaxError;
}

export const clientCommands: Commands = {
  'client|id': { words: [2, 2], run: ({ id }) => integer(id) },
  'client|getname': {
    words: [2, 2],
    run: ({ name, protocol }) => (name === '' ? nothing(protocol) : bulk(name)),
  },
  'client|setname': { words: [3, 3], run: setName },
  'client|setinfo': { words: [4, 4], run: setInfo },
  'client|reply': { words: [3, 3], run: setReplies },
  'client|no-evict': ignoredSwitch,
  'client|no-touch': ignoredSwitch,
  'client|tracking': { words: [3], run: setTracking },
  'client|info': { words: [2, 2], run: (client) => verbatim(client.protocol, describe(client)) },
  'client|list': { words: [2], run: list },
};
