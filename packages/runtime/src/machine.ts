/** What the start of a node takes from the machine. `hearsay/testing` has a simulated one. */

import { randomBytes, randomInt } from 'node:crypto';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { type Address, isLoopbackIp, isWildcardIp, type NodeRole } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { Shell } from '@hearsay/common/node/shell';
import { randomSeedMax } from '@hearsay/common/options/node-options';
import { attempt } from '@hearsay/common/result';
import { codeOf } from './files/system-error.js';
import type { ResolveOptions } from './host-names.js';
import { type Credentials, makeCredentials } from './keys/credentials.js';
import { memoryLimits } from './memory-limit.js';
import { limitsOrWarn } from './sockets/connection-limits.js';
import { ipsInHosts } from './sockets/name-servers.js';
import { socketIp } from './sockets/socket-address.js';
import { systemShell } from './system-shell.js';
import { version } from './version.js';

/** What the first record of a node says about its process. */
export const processFacts = { version, node: process.version, process: process.pid };

/** What a warning is about. The library reports it as the warning's code. */
export type WarningTopic = 'CONFIGURATION' | 'ADDRESSES' | 'CREDENTIALS' | 'DATA_FILE';

export interface Machine {
  /** Tells the user of a problem that does not stop the node. */
  readonly warn: (line: string, code?: WarningTopic) => void;
  readonly resolveOptions: ResolveOptions;
  readonly limitsFor: (role: NodeRole) => Limits;
  readonly makeCredentials: () => Promise<Credentials>;
  readonly randomSeed: () => number;
  /** 32 hexadecimal digits. Not derived from the random seed, which is in the log. */
  readonly secret: () => string;
  /** Offset of the local time zone from UTC at a time. */
  readonly utcOffsetMsAt: (wallMs: number) => number;
  /** Runs the commands of handlers. Only the `peer` command has them. */
  readonly shell?: Shell;
  /** Whether a handler in a closed network has started this process. */
  readonly isStartedByClosedPeer?: boolean;
  /** A simulated machine opens no port, neither for Redis clients nor for strangers. */
  readonly hasSockets?: boolean;
  /** The own IP from which another machine is reached. Given if a peer may choose its IP. */
  readonly ipToward?: ((other: Address) => Promise<string | undefined>) | undefined;
  /** The IPs that other machines may reach. A simulated machine may use any IP. */
  readonly ownIps?: () => string[] | undefined;
  /** Also true for some IPs that no interface has, such as 127.0.0.2 or a floating IP. */
  readonly canBind?: (ip: string) => Promise<boolean>;
  /** The IPs that /etc/hosts has for the machine's own name, in their order there. */
  readonly namedIps?: () => string[];
  /** Whether a program at this address accepts a connection, and keeps it open. */
  readonly isListening?: (address: Address) => Promise<boolean>;
}

export function realMachine(
  warn: Machine['warn'],
  resolveOptions: Machine['resolveOptions'] = {},
): Machine {
  return {
    warn,
    resolveOptions,
    limitsFor: (role) => ({ ...limitsOrWarn(role, warn), ...memoryLimits() }),
    makeCredentials,
    isStartedByClosedPeer: Boolean(process.env.HEARSAY_PEER_CLOSED_BY),
    hasSockets: true,
    ownIps,
    canBind,
    namedIps: () => attempt(() => ipsInHosts(readFileSync('/etc/hosts', 'utf8'), hostname())) ?? [],
    isListening,
    randomSeed: () => randomInt(randomSeedMax),
    secret: () => randomBytes(16).toString('hex'),
    utcOffsetMsAt: (wallMs) => -60_000 * new Date(wallMs).getTimezoneOffset(),
  };
}

/** The same machine, whose warnings are all about one topic. */
export function warningAbout(topic: WarningTopic, machine: Machine): Machine {
  return { ...machine, warn: (line) => machine.warn(line, topic) };
}

/** The real machine, with warnings on stderr. */
export function commandMachine(program: string, resolveOptions?: Machine['resolveOptions']) {
  const warn = (line: string) => process.stderr.write(`${program}: ${line}\n`);
  return { ...realMachine(warn, resolveOptions), shell: systemShell };
}

/** Such an IP is valid only on one link, and other machines may have the same. */
export function isLinkLocalIp(ip: string): boolean {
  return /^fe80:|^169\.254\./.test(ip);
}

/** All IPs except loopback and link-local ones. Undefined if the system does not say. */
function ownIps(): string[] | undefined {
  try {
    const all = Object.values(networkInterfaces()).flatMap((addresses = []) => addresses);
    const ips = all.map(({ address }) => socketIp(address));
    return ips.filter((ip) => !isLoopbackIp(ip) && !isLinkLocalIp(ip));
  } catch {
    // Some sandboxes forbid the call, and it needs a free file descriptor.
    return undefined;
  }
}

/** Milliseconds for a dial, and for the hang-up of a proxy that has no program behind it. */
const listeningCheckMs = 300;

/** Sends nothing, so a node takes the connection for the check of a load balancer. */
function isListening({ ip, port }: Address): Promise<boolean> {
  const socket = connect({ host: ip, port }).on('error', () => {});
  return new Promise((resolve) => {
    socket.resume().on('close', () => resolve(false));
    socket.setTimeout(listeningCheckMs, () => {
      resolve(!socket.connecting);
      socket.destroy();
    });
  });
}

async function canBind(ip: string): Promise<boolean> {
  const socket = createSocket(ip.includes(':') ? 'udp6' : 'udp4');
  try {
    await once(socket.bind({ address: ip, exclusive: true }), 'listening');
    return true;
  } catch (error) {
    // Other errors, such as a lack of file descriptors, say nothing about the IP.
    return !['EADDRNOTAVAIL', 'EAFNOSUPPORT'].includes(codeOf(error));
  } finally {
    socket.close();
  }
}

/** Asks the routing table: connecting a UDP socket sends nothing. Undefined without a route. */
export async function ipToward({ ip, port }: Address): Promise<string | undefined> {
  const socket = createSocket(ip.includes(':') ? 'udp6' : 'udp4');
  try {
    socket.bind({ exclusive: true }, () => socket.connect(port, ip));
    await once(socket, 'connect');
    const own = socketIp(socket.address().address);
    // Deno connects no UDP socket, and so knows no route.
    return isWildcardIp(own) ? undefined : own;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
