/**
 * Serves the page and answers its questions. It only reads, and no request names a file. Logs are
 * read when a page asks, so a slow or closed page costs nothing.
 */
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { type AddressInfo, isIP } from 'node:net';
import { hostname } from 'node:os';
import { formatEndpoint, isLoopbackIp, isWildcardIp } from '@hearsay/common/address';
import type { Values } from '@hearsay/common/options/builders';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { codeOf } from '@hearsay/runtime/files/system-error';
import { likelyUser, listenProblem } from '@hearsay/runtime/system/ports';
import * as z from 'zod';
import { flightsMax } from './model/flights.js';
import { pageDocument } from './page-document.js';
import type { OpenedFolder } from './read/open-folder.js';
import type { webOptions } from './web-options.js';

export interface WebServer {
  readonly url: string;
  close(): void;
}

const defaultWebPort = 4_680;

const querySchema = z.object({
  run: z.string(),
  isAligned: z.stringbool().default(false),
  cursor: z.string().default(''),
  atMs: z.coerce.number().default(0),
  fromMs: z.coerce.number().default(0),
  toMs: z.coerce.number().default(0),
  limit: z.coerce.number().int().min(0).max(flightsMax).default(1),
  line: z.string().default(''),
  show: z.enum(['notable', 'messages', 'all']).default('all'),
  node: z.string().default(''),
  filter: z.string().default(''),
});

/** Throws a {@link UsageError} if it cannot listen. */
export async function serve(
  folder: OpenedFolder,
  place: Values<typeof webOptions>,
  warn: (line: string) => void,
): Promise<WebServer> {
  const { html, policy } = pageDocument(folder);
  // An open page may still have the cursor of an earlier server at this address.
  const serverId = randomUUID();
  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const refuse = (status: number, text: string) =>
      send(response, status, 'text/plain', `${text}\n`);
    if (request.method !== 'GET' && request.method !== 'HEAD')
      return refuse(405, 'This page is read-only.');
    const [, path, search] = /^([^?]*)\??(.*)$/.exec(request.url ?? '') ?? [];
    if (path === '/') return send(response, 200, 'text/html', html);
    if (request.headers['sec-fetch-site']?.endsWith('-site'))
      return refuse(403, 'Only this page may ask for its data.');
    const query = querySchema.safeParse(Object.fromEntries(new URLSearchParams(search))).data;
    const recording = folder.runs.find(({ id }) => id === query?.run)?.recording;
    if (query === undefined || recording === undefined) return refuse(404, 'The page is at /.');
    const json = (value: unknown) => send(response, 200, 'application/json', JSON.stringify(value));
    if (path === '/lines') return json(recording.queries(query.isAligned).around(query));
    if (path === '/line') return json(recording.queries(query.isAligned).select(query.line));
    if (path === '/messages') return json(recording.queries(query.isAligned).messages(query));
    if (path !== '/overview') return refuse(404, 'The page is at /.');
    await folder.update();
    const cursor = query.cursor.startsWith(serverId) ? query.cursor.slice(serverId.length) : '';
    const overview = recording.overview(query.isAligned, cursor);
    json({ ...overview, cursor: serverId + overview.cursor });
  }

  const server = await listen(policy, place, answer);
  const ip = place.webHost;
  if (!isLoopbackIp(ip)) warn(`every machine that reaches ${ip} can read these logs`);
  return server;
}

/**
 * Starts the server of a page with this content security policy. `answer` gets only requests for a
 * name of this machine. Throws a {@link UsageError} if it cannot listen.
 */
export async function listen(
  policy: string,
  { webHost: ip, webPort: port }: Values<typeof webOptions>,
  answer: (request: IncomingMessage, response: ServerResponse) => Promise<void>,
): Promise<WebServer> {
  const server = createServer((request, response) => {
    response.setHeader('Content-Security-Policy', `${policy}; frame-ancestors 'none'`);
    response.setHeader('X-Content-Type-Options', 'nosniff');
    response.setHeader('Cross-Origin-Resource-Policy', 'same-origin');
    response.setHeader('Cache-Control', 'no-store');
    if (!isOwnHost(request.headers.host, ip))
      return send(
        response,
        403,
        'text/plain',
        'Open this page by its IP address, or as localhost.\n',
      );
    answer(request, response).catch((error) => send(response, 500, 'text/plain', `${error}\n`));
  });
  const bind = (port: number) =>
    once(server.listen(port, ip), 'listening').then(() => undefined, codeOf);
  let code = await bind(port ?? defaultWebPort);
  if (code !== undefined && port === undefined) code = await bind(0);
  if (code !== undefined) throw new UsageError(listenErrorText(code, ip, port));
  const shownIp = isWildcardIp(ip) ? '127.0.0.1' : ip;
  return {
    url: `http://${formatEndpoint(shownIp, (server.address() as AddressInfo).port)}/`,
    close: () => server.close().closeAllConnections(),
  };
}

function listenErrorText(code: string, ip: string, port = defaultWebPort): string {
  if (code === 'EADDRINUSE')
    return `port ${port} is taken${likelyUser(port)}: choose another --web-port`;
  const { cause, choice, isOfIp } = listenProblem(code, { ip, port });
  if (isOfIp) return `${ip} ${cause}: choose another --web-host`;
  return `port ${port} ${cause}: choose ${choice} with --web-port`;
}

/**
 * A web site can make its own name lead to this machine (DNS rebinding), and then read the page. So
 * only names of this machine are accepted. Any port is: a tunnel may change it.
 */
function isOwnHost(header: string | undefined, ip: string): boolean {
  const host = /^(?:\[(.+)\]|([^:]+))(?::\d+)?$/.exec(header?.toLowerCase() ?? '');
  const name = host?.[1] ?? host?.[2] ?? '';
  if (name === 'localhost' || isIP(name) !== 0) return true;
  return !isLoopbackIp(ip) && name === hostname().toLowerCase();
}

export function send(response: ServerResponse, status: number, type: string, body: string): void {
  response.writeHead(status, { 'Content-Type': `${type}; charset=utf-8` }).end(body);
}
