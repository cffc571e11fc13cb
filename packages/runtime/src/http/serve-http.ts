/**
 * The server of `--http`: metrics and health checks. It only reads the node. Import this file on
 * demand, since Node's HTTP module would slow the start of every node.
 */
import { createServer, type IncomingMessage } from 'node:http';
import type { Socket } from 'node:net';
import type { NodeRole } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Monitor } from '@hearsay/common/node/monitor';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { listenAt } from '../listen-at.js';
import { realTime } from '../system/real-time.js';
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

/** Throws a `StartError`. */
export async function serveHttp(
  endpoint: Endpoint,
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
    const timer = realTime.setTimeout(() => socket.destroy(), clientMs);
    clients.set(socket, true);
    socket.on('close', () => {
      realTime.clearTimeout(timer);
      clients.delete(socket);
    });
  });
  return {
    url: `http://${await listenAt(server, endpoint, '--http')}`,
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
