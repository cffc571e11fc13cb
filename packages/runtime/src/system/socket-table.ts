/** Lists the sockets of this machine. Systems without /proc tell them through `netstat`. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { type Address, parseIp } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { windowsTool } from './processes.js';
import { isWindows, system } from './system.js';

export interface ListedSocket extends Address {
  readonly type: 'tcp' | 'udp';
  /** It is 0 if the socket listens. */
  readonly remotePort: number;
}

/**
 * macOS has two columns of queue lengths, and a dot before each port. Windows translates the names
 * of states, so a listening socket is recognized by its missing remote port.
 */
const linePattern =
  /^ *(tcp|udp)\d* +(?:\d+ +\d+ +)?(\S+)[.:](\d+) +\S+[.:](\d+|\*)(?!\S| +CLOSED)/gim;

export function socketsInNetstat(output: string): ListedSocket[] {
  return [...output.matchAll(linePattern)].map(([, type = '', host = '', port, remotePort]) => ({
    type: type.toLowerCase() as ListedSocket['type'],
    ip: parseIp(host.replace(/[[\]]/g, '')) ?? '0.0.0.0',
    port: Number(port),
    remotePort: Number(remotePort) || 0,
  }));
}

const netstat = isWindows ? windowsTool('netstat') : 'netstat';
const options = { windowsHide: true, timeout: 10_000, maxBuffer: 67_108_864 };
let listing: Promise<ListedSocket[]> | undefined;

/** Callers that ask at the same time share one process. The list is empty if netstat fails. */
function askNetstat(): Promise<ListedSocket[]> {
  listing ??= new Promise<ListedSocket[]>((resolve) => {
    execFile(netstat, ['-an'], options, (_, output) => resolve(socketsInNetstat(output)));
  }).finally(() => {
    listing = undefined;
  });
  return listing;
}

/** /proc/net writes an IP as 32-bit words with reversed bytes. */
export function addressInProc(text: string): Address {
  const [hex = '', port = ''] = text.split(':');
  const bytes = Buffer.from(hex, 'hex').swap32();
  const groups = () => bytes.toString('hex').match(/.{4}/g) ?? [];
  const ip = bytes.length === 4 ? bytes.join('.') : (parseIp(groups().join(':')) ?? '::');
  return { ip, port: Number.parseInt(port, 16) };
}

export function socketsInProc(table: string, type: ListedSocket['type']): ListedSocket[] {
  return [...table.matchAll(/: (\w+:\w{4}) \w+:(\w{4}) /g)].map(
    ([, own = '', remotePort = '']) => ({
      type,
      ...addressInProc(own),
      remotePort: Number.parseInt(remotePort, 16),
    }),
  );
}

/** Wine's netstat leaves out listening sockets, but its drive Z: has the tables of Linux. */
async function askProc(type: ListedSocket['type']): Promise<ListedSocket[]> {
  const read = (name: string) =>
    attempt(() => readFileSync(`${isWindows ? 'Z:' : ''}/proc/net/${name}`, 'latin1')) ?? '';
  return socketsInProc(read(type) + read(`${type}6`), type);
}

/** The first source that shows a socket which this process opens as a test. */
async function findSource() {
  if (system.hasProc) return askProc;
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const own = server.address() as AddressInfo;
  try {
    for (const ask of [askNetstat, askProc])
      if ((await ask('tcp')).some(({ port }) => port === own.port)) return ask;
    return undefined;
  } finally {
    server.close();
  }
}

let source: ReturnType<typeof findSource> | undefined;

export async function canListSockets(): Promise<boolean> {
  source ??= findSource();
  return (await source) !== undefined;
}

/** Connections that have just been closed are included. */
export async function listSockets(type: ListedSocket['type']): Promise<ListedSocket[]> {
  source ??= findSource();
  const all = (await (await source)?.(type)) ?? [];
  return all.filter((socket) => socket.type === type);
}
