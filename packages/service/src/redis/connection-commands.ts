/**
 * The commands with which clients set up their connection. Clients compare the texts of
 * errors, so those are the ones of Redis.
 */

import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import { labelError } from './client-commands.js';
import type { Commands } from './command.js';
import {
  array,
  bulk,
  error,
  infoLines,
  integer,
  map,
  ok,
  syntaxError,
  verbatim,
  wrongCount,
} from './replies.js';
import { integerIn, type Words } from './request-parser.js';

/** Clients choose their commands by this version, whose replies the port gives. */
const redisVersion = '7.2.0';
const databaseCount = 16;

const wrongPassword = error('invalid username-password pair or user is disabled.', 'WRONGPASS');
/** The log quotes neither the password nor the user, which may be a misplaced password. */
const wrongLogin = {
  password: {
    reason: 'its password is wrong',
    remedy: 'give it the password in --redis-password-file, or keep it away from the port',
  },
  user: { reason: 'its user is unknown', remedy: 'leave the user out, or name the user default' },
};

function authenticate(client: Client, user: ByteString, password: ByteString): boolean {
  const { port } = client;
  const isRight = user === 'default' && port.isPassword?.(password) !== false;
  if (isRight) client.isAnonymous = false;
  else port.loginFailed(client, user === 'default' ? wrongLogin.password : wrongLogin.user);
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
  for (let at = 0; at < options.length;) {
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
  if (client.isAnonymous) {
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

/** socket.io would otherwise count the client at another peer, and wait for its answer. */
function unsubscribeAll(client: Client): void {
  const wasSubscriber = client.isSubscriber;
  client.subscribed.removeAll();
  if (wasSubscriber) client.replyWhenKnown();
}

function reset(client: Client): ByteString {
  unsubscribeAll(client);
  [client.protocol, client.name, client.database, client.unansweredCount] = [2, '', 0, 0];
  [client.transaction, client.isAnonymous] = [undefined, client.port.isPassword !== undefined];
  return '+RESET\r\n';
}

function quit(client: Client): ByteString {
  unsubscribeAll(client);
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
    // Some clients for Redis Cluster insist on this, and the others go by `redis_mode`.
    Cluster: { cluster_enabled: 1 },
    Keyspace: {},
  };
  const names = given.map((name) => name.toLowerCase());
  const isAll = names.length === 0 || names.some((one) => /^(all|default|everything)$/.test(one));
  const texts = Object.entries(sections)
    .filter(([title]) => isAll || names.includes(title.toLowerCase()))
    .map(([title, fields]) => `# ${title}\r\n${infoLines(fields)}`);
  return verbatim(protocol, texts.join('\r\n'));
}

const always = {
  needsNoPassword: true,
  isForSubscribers: true,
  followsMessages: true,
  isImmediate: true,
} as const;

export const connectionCommands: Commands = {
  auth: { words: [2], needsNoPassword: true, run: auth },
  hello: { words: [1], needsNoPassword: true, run: hello },
  quit: { words: [1], ...always, run: quit },
  reset: { words: [1, 1], ...always, run: reset },
  ping: { words: [1], isForSubscribers: true, followsMessages: true, run: ping },
  echo: { words: [2, 2], run: (_, [, text = '']) => bulk(text) },
  select: { words: [2, 2], run: select },
  info: { words: [1], run: info },
};
