/**
 * Finds the ports that a program listens on without connecting to them: many programs treat any
 * connection as a peer, and some exit when it closes. Only Linux provides this information.
 */

import { closeSync, openSync, readdirSync, readlinkSync, readSync } from 'node:fs';
import { type Address, parseIp } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { hasProcessTable } from './process-table.js';
import type { SandboxedProgram } from './sandboxed-program.js';

/** Socket states in /proc/net; UDP sockets have only one. */
const listeningStates = { tcp: '0A', udp: '07' } as const;

export type SocketType = keyof typeof listeningStates;
const pollIntervalMs = 50;

/** /proc/net writes an IP as 32-bit words with reversed bytes. */
function readIp(hex: string): string {
  const words = hex.match(/.{8}/g) ?? [];
  const bytes = words.flatMap((word) => [...Buffer.from(word, 'hex')].reverse());
  if (bytes.length === 4) return bytes.join('.');
  const groups = Buffer.from(bytes).toString('hex').match(/.{4}/g) ?? [];
  return parseIp(groups.join(':')) ?? '::';
}

/**
 * A table in /proc/net, with listening sockets first. The lab itself has thousands of them (one for
 * each proxy endpoint), so lines are parsed only on request.
 */
class SocketTable {
  private text = '';
  private readMs = Number.NEGATIVE_INFINITY;

  /** @param validMs how long one reading is reused. */
  constructor(
    private readonly socketType: SocketType,
    private readonly path: string,
    private readonly validMs: number,
  ) {}

  /** The addresses of the listening sockets with these inodes. */
  find(inodes: readonly string[]): Address[] {
    const nowMs = performance.now();
    if (nowMs - this.readMs > this.validMs) {
      this.readMs = nowMs;
      this.text = this.read();
    }
    return inodes.flatMap((inode) => this.findOne(inode) ?? []);
  }

  private findOne(inode: string): Address | undefined {
    const { text } = this;
    const column = ` ${inode} `;
    for (let at = text.indexOf(column); at >= 0; at = text.indexOf(column, at + 1)) {
      const before = text.slice(text.lastIndexOf('\n', at) + 1, at).trim();
      const fields = before.split(/\s+/);
      // The same number may be a user ID.
      if (fields.length === fieldsBeforeInode) return listeningAddress(fields, this.socketType);
    }
    return undefined;
  }

  /**
   * Reads in small steps and stops after the listening sockets: the kernel needs ten milliseconds
   * and more to walk through the connections behind them.
   */
  private read(): string {
    let text = '';
    let file: number | undefined;
    try {
      file = openSync(this.path, 'r');
      for (let bytes = -1; bytes !== 0; ) {
        bytes = readSync(file, readBuffer);
        const more = readBuffer.toString('latin1', 0, bytes);
        text += more;
        if (this.socketType === 'tcp' && connectedPattern.test(more)) break;
      }
    } catch {
      // No IPv6 on this machine.
    }
    if (file !== undefined) closeSync(file);
    return text;
  }
}

/** One read takes only a few lines of a table. */
const readBuffer = Buffer.alloc(1_500);
/** A line about a connection: two addresses, and a state other than listening. */
const connectedPattern = / [\dA-F]+:[\dA-F]{4} [\dA-F]+:[\dA-F]{4} (?!0A)[\dA-F]{2} /;

/** These are a number, two addresses, state, queues, timer, retransmissions, user and timeout. */
const fieldsBeforeInode = 9;

/** Returns undefined if the socket does not listen. */
function listeningAddress(
  [, local = '', , state]: readonly string[],
  socketType: SocketType,
): Address | undefined {
  if (state !== listeningStates[socketType]) return undefined;
  const [ip = '', port = ''] = local.split(':');
  return { ip: readIp(ip), port: Number.parseInt(port, 16) };
}

const ipv4Tables = {
  tcp: new SocketTable('tcp', '/proc/net/tcp', 50),
  udp: new SocketTable('udp', '/proc/net/udp', 50),
};
/**
 * Rarely used. Without listening sockets, the kernel walks through the whole table, so it is read
 * less often.
 */
const ipv6Tables = {
  tcp: new SocketTable('tcp', '/proc/net/tcp6', 500),
  udp: new SocketTable('udp', '/proc/net/udp6', 500),
};

/** Inodes of the process's open sockets. */
function socketsOf(pid: number): string[] {
  const folder = `/proc/${pid}/fd`;
  // The process may exit, or close a file, in the meantime.
  const names = attempt(() => readdirSync(folder)) ?? [];
  const targets = names.map((name) => attempt(() => readlinkSync(`${folder}/${name}`)) ?? '');
  return targets.flatMap((target) => /^socket:\[(\d+)\]$/.exec(target)?.[1] ?? []);
}

function listeningAt(processes: readonly number[], socketType: SocketType): Address[] {
  const sockets = [...new Set(processes.flatMap(socketsOf))];
  // Most polls happen while a program is still loading.
  if (sockets.length === 0) return [];
  const addresses = ipv4Tables[socketType].find(sockets);
  return addresses.length > 0 ? addresses : ipv6Tables[socketType].find(sockets);
}

/**
 * `silent`: timed out; `at` lists the addresses it does listen on. `unknown`: the system does not
 * provide this information, so the caller should just wait.
 */
export type Readiness =
  | { readonly kind: 'listening' | 'silent'; readonly at: readonly Address[] }
  | { readonly kind: 'exited' }
  | { readonly kind: 'unknown' };

/**
 * Waits until a program listens on all these ports, or on any port if there are none.
 *
 * @param withinMs timeout in milliseconds.
 */
export async function waitUntilListening(
  program: SandboxedProgram,
  ports: readonly number[],
  withinMs: number,
  socketType: SocketType = 'tcp',
): Promise<Readiness> {
  const deadlineMs = performance.now() + withinMs;
  for (;;) {
    if (program.exit !== undefined) return { kind: 'exited' };
    if (!hasProcessTable) return { kind: 'unknown' };
    const at = listeningAt(program.processes, socketType);
    const open = new Set(at.map(({ port }) => port));
    if (at.length > 0 && ports.every((port) => open.has(port))) return { kind: 'listening', at };
    if (performance.now() >= deadlineMs) return { kind: 'silent', at };
    await new Promise((resolve) => setTimeout(resolve, pollIntervalMs));
  }
}
