/**
 * The server of `--http`: metrics and health checks. It only reads the node. Import this file on
 * demand, since Node's HTTP module would slow the start of every node.
 */
import { once } from 'node:events';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo, Socket } from 'node:net';
import { formatAddress, type NodeRole, parseIp } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Monitor } from '@hearsay/common/node/monitor';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { codeOf } from '../files/system-error.js';
import { StartError } from '../start-error.js';
import { listenProblem } from '../system/ports.js';
import { metricsText } from './metrics.js';

export interface HttpServer {
  readonly url: string;
  /** Frees the port, and disconnects all clients. */
  close(): void;
}

type Answer = readonly [status: number, text: string];

/** Beyond this number the oldest client is disconnected, so idle ones cannot block a probe. */
const clientsMax = 32;
/** A connection serves one request, and ends after the default scrape timeout of Prometheus. */
const clientMs = 10_000;

/** Throws a {@link StartError}. */
export async function serveHttp(
  { host = '127.0.0.1', port }: Endpoint,
  role: NodeRole,
  monitor: Monitor,
): Promise<HttpServer> {
  const server = createServer((request, response) => {
    const [status, text] = answerTo(request, role, monitor);
    response.writeHead(status, {
      // The version names the text format of Prometheus, and means nothing to other clients.
      'Content-Type': 'text/plain; version=0.0.4; charset=utf-8',
      Allow: 'GET, HEAD',
      Connection: 'close',
    });
    response.end(text);
  });
  server.maxRequestsPerSocket = 1;
  const clients = new BoundedMap<Socket, true>(clientsMax, (_, oldest) => oldest.destroy());
  server.on('connection', (socket) => {
    const timer = setTimeout(() => socket.destroy(), clientMs);
    clients.set(socket, true);
    socket.on('close', () => {
      clearTimeout(timer);
      clients.delete(socket);
    });
  });
  const ip = parseIp(host) ?? host;
  // Without a host, Node listens on `::`, or on 0.0.0.0 if the kernel has no IPv6.
  // Exclusive, or the workers of `node:cluster` would answer for each other.
  server.listen({ host: ip === '::' ? undefined : ip, port, exclusive: true });
  const code = await once(server, 'listening').then(() => undefined, codeOf);
  if (code !== undefined) {
    const { cause, choice } = listenProblem(code, { ip: host, port });
    const problem = ['EADDRINUSE', 'EACCES'].includes(code)
      ? `the port ${cause}: choose ${choice}`
      : `${code}: use an IP of this machine, or 0.0.0.0`;
    const line = `--http cannot listen on ${host}:${port}: ${problem}`;
    throw new StartError(code === 'EADDRINUSE' ? 'ADDRESS_IN_USE' : 'CANNOT_LISTEN', line);
  }
  // Later errors concern single connections, such as EMFILE if the process has too many open files.
  server.on('error', () => {});
  return {
    url: `http://${formatAddress({ ip: (server.address() as AddressInfo).address, port })}`,
    close: () => {
      server.close();
      server.closeAllConnections();
    },
  };
}

function answerTo({ method, url = '' }: IncomingMessage, role: NodeRole, monitor: Monitor): Answer {
  if (method !== 'GET' && method !== 'HEAD') return [405, 'use GET or HEAD\n'];
  const [path, query] = url.split('?');
  switch (path) {
    case '/metrics':
      if (!monitor.isWatching) return [503, 'this node is starting\n'];
      return [200, metricsText(role, monitor.stats())];
    case '/healthz':
      return verdict('healthy', monitor.whyUnhealthy(), `this ${role} is running`);
    case '/readyz': {
      const [isValid, members = '0'] = /^(?:members=(\d{1,6}))?$/.exec(query ?? '') ?? [];
      if (isValid === undefined) return [400, 'use /readyz, or a query like /readyz?members=3\n'];
      const good = role === 'peer' ? 'this peer has joined' : 'this seed accepts peers';
      return verdict('ready', monitor.whyNotReady(Number(members)), good);
    }
    default:
      return [404, 'use /metrics, /healthz or /readyz\n'];
  }
}

function verdict(state: string, problem: string | undefined, good: string): Answer {
  return problem === undefined ? [200, `${state}: ${good}\n`] : [503, `not ${state}: ${problem}\n`];
}
