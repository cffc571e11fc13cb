/**
 * Finds the ports that a program listens on without connecting to them: many programs treat any
 * connection as a peer, and some exit when it closes. Only Linux tells whose a socket is. On other
 * systems, the lab looks whether the ports that it has given to the program are open.
 */

import { closeSync, openSync, readSync } from 'node:fs';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { Address } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { addressInProc, listSockets } from '@hearsay/runtime/system/socket-table';
import { hasProcessTable, socketsOf } from './process-table.js';
import type { SandboxedProgram } from './sandboxed-program.js';

/** Socket states in /proc/net; UDP sockets have only one. */
const listeningStates = { tcp: '0A', udp: '07' } as const;

export type SocketType = keyof typeof listeningStates;
/** Without a process table, each poll may start a process. */
const pollIntervalMs = hasProcessTable ? 50 : 100;

/** One read takes only a few lines of a table. */
const readBuffer = Buffer.alloc(1_500);
/** A line about a connection: two addresses, and a state other than listening. */
const connectedPattern = / [\dA-F]+:[\dA-F]{4} [\dA-F]+:[\dA-F]{4} (?!0A)[\dA-F]{2} /;
/** The own address, the other one and the state of a socket, five other columns, and its inode. */
const socketPattern = /: (\w+:\w{4}) \S+ (\w\w)(?: +\S+){5} +(\d+) /g;

/**
 * Reads a table in /proc/net in small steps, and stops after the listening sockets, which come
 * first: the kernel needs ten milliseconds and more to walk through the connections behind them.
 */
function readTable(name: string): string {
  // The machine may have no IPv6.
  const file = attempt(() => openSync(`/proc/net/${name}`, 'r'));
  if (file === undefined) return '';
  let text = '';
  for (;;) {
    const more = readBuffer.toString('latin1', 0, attempt(() => readSync(file, readBuffer)) ?? 0);
    text += more;
    if (more === '' || (name.startsWith('tcp') && connectedPattern.test(more))) break;
  }
  closeSync(file);
  return text;
}

/**
 * How long a table is reused. IPv6 is rarely used, and without listening sockets the kernel walks
 * through the whole table.
 */
const validMs = { ipv4: 50, ipv6: 500 };
const tables = new Map<string, { readMs: number; addressByInode: Map<string, string> }>();

/** The addresses of the listening sockets with these inodes. */
function addressesOf(inodes: readonly string[], type: SocketType, family: 'ipv4' | 'ipv6') {
  const name = family === 'ipv4' ? type : `${type}6`;
  const nowMs = performance.now();
  let table = tables.get(name);
  if (table === undefined || nowMs - table.readMs > validMs[family]) {
    table = { readMs: nowMs, addressByInode: new Map() };
    tables.set(name, table);
    for (const [, address = '', state, inode = ''] of readTable(name).matchAll(socketPattern))
      if (state === listeningStates[type]) table.addressByInode.set(inode, address);
  }
  return inodes.flatMap((inode) => table.addressByInode.get(inode) ?? []).map(addressInProc);
}

function listeningAt(processes: readonly number[], socketType: SocketType): Address[] {
  const sockets = [...new Set(processes.flatMap(socketsOf))];
  // Most polls happen while a program is still loading.
  if (sockets.length === 0) return [];
  const addresses = addressesOf(sockets, socketType, 'ipv4');
  return addresses.length > 0 ? addresses : addressesOf(sockets, socketType, 'ipv6');
}

/** @param likelyPorts the only ports that are found on a system without a process table. */
export async function listeningAddresses(
  program: SandboxedProgram,
  likelyPorts: readonly number[],
  socketType: SocketType = 'tcp',
): Promise<Address[]> {
  if (hasProcessTable) return listeningAt(program.processes, socketType);
  return (await listSockets(socketType))
    .filter(({ port, remotePort }) => remotePort === 0 && likelyPorts.includes(port))
    .map(({ ip, port }) => ({ ip, port }));
}

/** `silent`: timed out; `at` lists the addresses it does listen on. */
export type Readiness =
  | { readonly kind: 'listening' | 'silent'; readonly at: readonly Address[] }
  | { readonly kind: 'exited' };

/**
 * Waits until a program listens on all these ports, or on any port if there are none.
 *
 * @param extensionMs returns by how much the timeout has been extended so far.
 */
export async function waitUntilListening(
  program: SandboxedProgram,
  ports: readonly number[],
  withinMs: number,
  socketType: SocketType = 'tcp',
  extensionMs = () => 0,
): Promise<Readiness> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    if (program.exit !== undefined) return { kind: 'exited' };
    const at = await listeningAddresses(program, ports, socketType);
    const open = new Set(at.map(({ port }) => port));
    if (at.length > 0 && ports.every((port) => open.has(port))) return { kind: 'listening', at };
    if (performance.now() >= deadlineMs + extensionMs()) return { kind: 'silent', at };
    await elapsed(pollIntervalMs);
  }
}
