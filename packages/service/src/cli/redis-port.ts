/** Opens the port of `--redis`, and passes its connections to the pure server. */

import { createServer, type Socket } from 'node:net';
import { isLoopbackIp, parseIp } from '@hearsay/common/address';
import { closedBy } from '@hearsay/common/options/node-options';
import type { Endpoint } from '@hearsay/common/options/parsers';
import type { ServiceValues } from '@hearsay/common/options/service-options';
import { type FileUse, readExactTextFile } from '@hearsay/runtime/files/text-file';
import { isWeakPassword, secretHint } from '@hearsay/runtime/keys/secrets';
import { listenAt } from '@hearsay/runtime/listen-at';
import type { Machine } from '@hearsay/runtime/machine';
import { openFilesMax } from '@hearsay/runtime/sockets/connection-limits';
import { readIntoSharedBuffer } from '@hearsay/runtime/sockets/read-buffer';
import { socketIp } from '@hearsay/runtime/sockets/socket-address';
import { StartError, valueOrThrow } from '@hearsay/runtime/start-error';
import { realTime } from '@hearsay/runtime/system/real-time';
import { version } from '@hearsay/runtime/version';
import { REDIS_LIMITS } from '../redis/limits.js';
import { type RedisHost, RedisServer } from '../redis/redis-server.js';

export type RedisPort = Awaited<ReturnType<typeof openRedisPort>>;

/** Time for a disconnected client to read its last bytes. */
const lingerMs = 5_000;
/** The system probes a connection that has been silent for so long, to find a vanished client. */
const keepAliveMs = 60_000;

const passwordUse: FileUse = {
  flag: '--redis-password-file',
  content: 'one password',
  createHint: 'create it with "hearsay secret"',
};

/**
 * Whether only a password keeps the other users of this machine out of the peer's network. They
 * could join an open network anyway.
 */
export function guardsClosedNetwork(values: ServiceValues): boolean {
  return values.redis !== undefined && closedBy(values) !== undefined && !values.open;
}

/**
 * Throws a `StartError`, also if strangers could use the port without a password.
 * @param values has `redisPassword` if the library has made one.
 */
export function redisPasswordOf(
  values: ServiceValues & { readonly redisPassword?: string | undefined },
  { warn }: Machine,
) {
  const { redis: { host = 'localhost' } = {}, redisPasswordFile: path, redisPassword } = values;
  if (redisPassword !== undefined) return redisPassword;
  if (path === undefined) {
    const refusal = (who: string, fix: string) =>
      new StartError(
        'INVALID_OPTION',
        `${who} could publish and subscribe through --redis: ${fix}`,
      );
    if (host.toLowerCase() !== 'localhost' && !isLoopbackIp(parseIp(host) ?? ''))
      throw refusal(`anyone who can reach ${host}`, 'add --redis-password-file');
    if (!guardsClosedNetwork(values)) return undefined;
    const fix = 'add --redis-password-file, or allow that with --open';
    throw refusal('without the secret, every user of this machine', fix);
  }
  const text = valueOrThrow(readExactTextFile(path, passwordUse), 'INVALID_FILE').trim();
  if (text === '' || /[\r\n]/.test(text)) {
    const cause = text === '' ? 'it is empty' : 'it has several lines';
    throw new StartError('INVALID_FILE', `${path}: ${cause}: write one line with the password`);
  }
  if (isWeakPassword(text)) {
    const risk = 'this short or regular password could be guessed, and it opens the whole network';
    warn(`${path}: ${risk}: ${secretHint()}`, 'CREDENTIALS');
  }
  return text;
}

/** Throws a `StartError`. */
export async function openRedisPort(endpoint: Endpoint, password: string | undefined) {
  const listener = createServer({
    allowHalfOpen: true,
    noDelay: true,
    // What a socket buffers below this mark is charged to no share of the memory.
    highWaterMark: 4_096,
    keepAlive: true,
    keepAliveInitialDelay: keepAliveMs,
  });
  const url = `redis://${await listenAt(listener, endpoint, '--redis')}`;
  // The peer needs files too.
  const filesMax = Math.floor((openFilesMax() ?? Infinity) / 2);
  const clientsMax = Math.min(REDIS_LIMITS.clientsMax, filesMax);
  let server: RedisServer | undefined;
  return {
    /** Call this in the turn in which the port has opened, before the peer starts. */
    serve: (peer: Pick<RedisHost, 'agent' | 'record'>) => {
      const host = { ...peer, version, password, monotonicMs: () => realTime.monotonicMs(), after };
      const started = new RedisServer(host, { ...REDIS_LIMITS, clientsMax });
      server = started;
      listener.on('connection', (socket) => serve(socket, started));
      // Some clients never repeat what they have sent over a connection that ended at once.
      peer.agent.closingListeners.add(() => listener.close());
      realTime.setImmediate(() => started.start());
      peer.record({ event: 'redis-listening', url });
      return started;
    },
    /** Frees the port, and disconnects all clients. */
    close: () => {
      listener.close();
      server?.closeAll();
    },
  };
}

function after(ms: number, callback: () => void): void {
  if (ms === 0) realTime.nextTick(callback);
  else realTime.setTimeout(callback, ms).unref();
}

function serve(socket: Socket, server: RedisServer): void {
  // `close` follows.
  socket.on('error', () => {});
  const { remoteAddress = '', remotePort = 0, localAddress = '', localPort = 0 } = socket;
  const client = server.accept({
    remote: { ip: socketIp(remoteAddress), port: remotePort },
    local: { ip: socketIp(localAddress), port: localPort },
    write: (parts) => {
      if (parts.length > 1) socket.cork();
      for (const part of parts) socket.write(part, 'latin1');
      socket.uncork();
      // `write` also returns false for many bytes that the system has taken at once.
      return socket.writableLength === 0 || !socket.writableNeedDrain;
    },
    setReading: (isReading) => void (isReading ? socket.resume() : socket.pause()),
    end: () => {
      // Closing with unread requests would reset the connection, and discard the last replies.
      socket.end().resume().unref();
      const lingering = realTime.setTimeout(() => socket.destroy(), lingerMs).unref();
      socket.on('close', () => realTime.clearTimeout(lingering));
    },
    destroy: () => socket.destroy(),
  });
  socket.on('data', (chunk: Buffer) => client.received(chunk));
  readIntoSharedBuffer(socket, (chunk) => client.received(chunk));
  socket.on('drain', () => client.drained());
  socket.on('end', () => client.ended());
  socket.on('close', () => client.drop());
}
