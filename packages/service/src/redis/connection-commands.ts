/**
 * The commands with which clients set up and inspect their connection. Clients compare the texts of
 * errors, so those are the ones of Redis.
 */

import { formatAddress } from '@hearsay/common/address';
import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import type { Command, Commands } from './command.js';
import { array, bulk, error, integer, map, nothing, ok, verbatim, wrongCount } from './replies.js';
import { integerIn, type Words } from './request-parser.js';

/** Clients choose their commands by this version, whose replies the port gives. */
const redisVersion = '7.2.0';
const databaseCount = 16;
const lastSlot = 16_383;
const labelBytesMax = 1_024;

const syntaxError = error('syntax error');
const wrongPassword = error('invalid username-password pair or user is disabled.', 'WRONGPASS');

/** @param subject what the label is, as the start of a sentence. */
function labelError(subject: string, label: ByteString): ByteString | undefined {
  if (label.length > labelBytesMax) return error(`${subject} may have ${labelBytesMax} bytes.`);
  if (/^[!-~]*$/.test(label)) return undefined;
  return error(`${subject} cannot contain spaces, newlines or special characters.`);
}

function authenticate(client: Client, user: ByteString, password: ByteString): boolean {
  const isRight = user === 'default' && client.port.isPassword?.(password) !== false;
  if (isRight) client.isStranger = false;
  return isRight;
}

function auth(client: Client, words: Words): ByteString {
  if (words.length > 3) return syntaxError;
  const [user = '', password = ''] = words.length === 3 ? words.slice(1) : ['default', words[1]];
  if (words.length === 3 || client.port.isPassword !== undefined)
    return authenticate(client, user, password) ? ok : wrongPassword;
  return error(
    'AUTH <password> called without any password configured for the default user. ' +
      'Are you sure your configuration is correct?',
  );
}

function hello(client: Client, [, version, ...options]: Words): ByteString {
  const protocol = version === undefined ? client.protocol : integerIn(version);
  if (Number.isNaN(protocol)) return error('Protocol version is not an integer or out of range');
  if (protocol !== 2 && protocol !== 3) return error('unsupported protocol version', 'NOPROTO');
  let { name } = client;
  let login: [user: ByteString, password: ByteString] | undefined;
  for (let at = 0; at < options.length; ) {
    const [option = '', first, second] = options.slice(at, at + 3);
    const isLogin = option.toLowerCase() === 'auth' && first !== undefined && second !== undefined;
    if (isLogin) login = [first, second];
    else if (option.toLowerCase() === 'setname' && first !== undefined) name = first;
    else return error(`Syntax error in HELLO option '${option}'`);
    at += isLogin ? 3 : 2;
  }
  const invalid = labelError('Client names', name);
  if (invalid !== undefined) return invalid;
  if (login !== undefined && !authenticate(client, ...login)) return wrongPassword;
  if (client.isStranger) {
    return error(
      'HELLO must be called with the client already authenticated, otherwise the HELLO <proto> ' +
        'AUTH <user> <pass> option can be used to authenticate the client and select the RESP ' +
        'protocol version at the same time',
      'NOAUTH',
    );
  }
  [client.protocol, client.name] = [protocol, name];
  return map(protocol, {
    server: bulk('redis'),
    version: bulk(redisVersion),
    proto: integer(protocol),
    id: integer(client.id),
    mode: bulk('standalone'),
    role: bulk('master'),
    modules: array([]),
  });
}

function ping(client: Client, [, text, surplus]: Words): ByteString {
  if (surplus !== undefined) return wrongCount('ping');
  if (client.isSubscriber && client.protocol === 2) return array([bulk('pong'), bulk(text ?? '')]);
  return text === undefined ? '+PONG\r\n' : bulk(text);
}

/** Channels belong to no database, so the number has no effect, as in Redis. */
function select(client: Client, [, text = '']: Words): ByteString {
  const database = integerIn(text);
  if (Number.isNaN(database)) return error('value is not an integer or out of range');
  if (database < 0 || database >= databaseCount) return error('DB index is out of range');
  client.database = database;
  return ok;
}

function reset(client: Client): ByteString {
  const wasSubscriber = client.isSubscriber;
  client.subscribed.removeAll();
  if (wasSubscriber) client.replyWhenKnown();
  [client.protocol, client.name, client.database, client.unansweredCount] = [2, '', 0, 0];
  [client.transaction, client.isStranger] = [undefined, client.port.isPassword !== undefined];
  return '+RESET\r\n';
}

function quit(client: Client): ByteString {
  client.subscribed.removeAll();
  client.quit();
  return ok;
}

function info({ protocol, port }: Client, [, ...given]: Words): ByteString {
  const { clients, version } = port;
  const subscribers = [...clients].filter(({ isSubscriber }) => isSubscriber);
  const sections = {
    Server: { redis_version: redisVersion, redis_mode: 'standalone', hearsay_version: version },
    Clients: { connected_clients: clients.size, pubsub_clients: subscribers.length },
    Persistence: { loading: 0 },
    Replication: { role: 'master', connected_slaves: 0 },
    Cluster: { cluster_enabled: 0 },
    Keyspace: {},
  };
  const names = given.map((name) => name.toLowerCase());
  const isAll = names.length === 0 || names.some((one) => /^(all|default|everything)$/.test(one));
  const texts = Object.entries(sections)
    .filter(([title]) => isAll || names.includes(title.toLowerCase()))
    .map(([title, fields]) => `# ${title}\r\n${lines(fields)}`);
  return verbatim(protocol, texts.join('\r\n'));
}

function lines(fields: object): ByteString {
  return Object.entries(fields)
    .map(([name, value]) => `${name}:${value}\r\n`)
    .join('');
}

function describe(client: Client): ByteString {
  const { id, socket, name, database, subscribed, outbox, protocol, software } = client;
  const fields = {
    id,
    addr: formatAddress(socket.remote),
    laddr: formatAddress(socket.local),
    name,
    flags: client.isSubscriber ? 'P' : 'N',
    db: database,
    sub: subscribed.channel.size,
    psub: subscribed.pattern.size,
    ssub: subscribed.shard.size,
    qbuf: client.inputBytes,
    omem: outbox.bytes,
    resp: protocol,
    ...software,
  };
  const pairs = Object.entries(fields).map((pair) => pair.join('='));
  return `${pairs.join(' ')}\n`;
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

/** Each peer serves all channels, so to a client for Redis Cluster it is a cluster of one node. */
function slots({ socket }: Client): ByteString {
  const node = array([bulk(socket.local.ip), integer(socket.local.port), bulk('0'.repeat(40))]);
  return array([array([integer(0), integer(lastSlot), node])]);
}

const always = {
  isForStrangers: true,
  isForSubscribers: true,
  followsMessages: true,
  isImmediate: true,
} as const;

export const connectionCommands: Commands = {
  auth: { words: [2], isForStrangers: true, run: auth },
  hello: { words: [1], isForStrangers: true, run: hello },
  quit: { words: [1], ...always, run: quit },
  reset: { words: [1, 1], ...always, run: reset },
  ping: { words: [1], isForSubscribers: true, followsMessages: true, run: ping },
  echo: { words: [2, 2], run: (_, [, text = '']) => bulk(text) },
  select: { words: [2, 2], run: select },
  info: { words: [1], run: info },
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
  'client|info': { words: [2, 2], run: (client) => verbatim(client.protocol, describe(client)) },
  'client|list': {
    words: [2, 2],
    run: ({ protocol, port }) => verbatim(protocol, [...port.clients].map(describe).join('')),
  },
  'cluster|slots': { words: [2, 2], run: slots },
  'cluster|info': {
    words: [2, 2],
    run: ({ protocol }) => verbatim(protocol, lines({ cluster_state: 'ok' })),
  },
};
