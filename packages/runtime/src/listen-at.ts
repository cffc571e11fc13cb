/** Binds a port that a node serves besides its own, such as that of `--http`. */
import { once } from 'node:events';
import type { AddressInfo, Server } from 'node:net';
import { formatAddress, parseIp } from '@hearsay/common/address';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { codeOf } from './files/system-error.js';
import { StartError } from './start-error.js';
import { isOwnPort } from './system/own-ports.js';
import { closeFirst, listenProblem } from './system/ports.js';

/** Throws a {@link StartError} that names the flag. @returns the bound address as `IP:port`. */
export async function listenAt(
  server: Server,
  { host = '127.0.0.1', port }: Endpoint,
  flag: string,
): Promise<string> {
  const ip = parseIp(host) ?? host;
  // Without a host, Node listens on `::`, or on 0.0.0.0 if the kernel has no IPv6.
  // Exclusive, or the workers of `node:cluster` would answer for each other.
  server.listen({ host: ip === '::' ? undefined : ip, port, exclusive: true });
  const code = await once(server, 'listening').then(() => undefined, codeOf);
  if (code !== undefined) {
    // A host name may stand for any IP of this machine.
    const isOwn = code === 'EADDRINUSE' && isOwnPort({ ip: parseIp(host) ?? '::', port });
    const { cause, choice } = listenProblem(code, { ip: host, port }, isOwn);
    const problem = ['EADDRINUSE', 'EACCES'].includes(code)
      ? `the port ${cause}: ${isOwn ? `${closeFirst}, or ` : ''}choose ${choice}`
      : `${code}: use an IP of this machine, or 0.0.0.0`;
    const line = `${flag} cannot listen on ${host}:${port}: ${problem}`;
    throw new StartError(code === 'EADDRINUSE' ? 'ADDRESS_IN_USE' : 'CANNOT_LISTEN', line);
  }
  // Later errors concern single connections, such as EMFILE if the process has too many open files.
  server.on('error', () => {});
  const bound = server.address() as AddressInfo;
  return formatAddress({ ip: bound.address, port: bound.port });
}
