/**
 * Finds out whether this process itself listens on a port. It asks the system, because the port may
 * belong to another copy of the library, to another thread, or to a server of the program.
 */
import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { type Address, isWildcardIp, parseIp } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { type ListedSocket, socketsInProc } from './socket-table.js';
import { system } from './system.js';

type SocketType = ListedSocket['type'];

interface Report {
  readonly libuv: readonly {
    readonly type: string;
    readonly localEndpoint?: { ip4?: string; ip6?: string; port: number } | null;
    readonly remoteEndpoint?: object | null;
  }[];
  readonly workers: readonly Report[];
}

/** This is slow, so call it only to explain an error. */
export function isOwnPort({ ip, port }: Address, type: SocketType = 'tcp'): boolean {
  const inProc = system.hasProc ? attempt(() => listenersInProc(type)) : undefined;
  const listeners = inProc ?? attempt(() => listenersInReport(type)) ?? [];
  return listeners.some(
    (own) => own.port === port && (own.ip === ip || isWildcardIp(own.ip) || isWildcardIp(ip)),
  );
}

function listenersInProc(type: SocketType): Address[] {
  const folder = '/proc/self/fd';
  const files = new Set(
    readdirSync(folder).map((name) => attempt(() => readlinkSync(`${folder}/${name}`))),
  );
  const read = (name: string) => attempt(() => readFileSync(`/proc/net/${name}`, 'latin1')) ?? '';
  // The tenth column has the socket's inode.
  const lines = (read(type) + read(`${type}6`))
    .split('\n')
    .filter((line) => files.has(`socket:[${line.trim().split(/ +/)[9]}]`));
  return socketsInProc(lines.join('\n'), type).filter(({ remotePort }) => remotePort === 0);
}

/** Node's diagnostic report lists the sockets of all threads. */
function listenersInReport(type: SocketType): Address[] {
  const listenersOf = ({ libuv, workers }: Report): Address[] => [
    ...libuv.flatMap(({ type: found, localEndpoint: own, remoteEndpoint }) =>
      found === type && own && !remoteEndpoint
        ? { ip: parseIp(own.ip4 ?? own.ip6 ?? '') ?? '::', port: own.port }
        : [],
    ),
    ...workers.flatMap(listenersOf),
  ];
  const report: NodeJS.ProcessReport & { excludeNetwork?: boolean } = process.report;
  const { excludeNetwork = false } = report;
  // Otherwise Node would wait for the host name of each address.
  report.excludeNetwork = true;
  try {
    return listenersOf(report.getReport() as Report);
  } finally {
    report.excludeNetwork = excludeNetwork;
  }
}
