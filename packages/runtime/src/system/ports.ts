/** Explains why the system refuses to let a program listen, and what to choose instead. */
import type { Address } from '@hearsay/common/address';
import { isMacOs, isWindows } from './system.js';

export interface ListenProblem {
  /** Continues a sentence that begins with the address. */
  readonly cause: string;
  /** What to choose instead, such as `another port`. */
  readonly choice: string;
  /** Whether the IP is at fault, and not the port. */
  readonly isOfIp?: boolean;
}

const airPlayPorts = [5_000, 7_000];

/** Names the part of the system that often has this port, in parentheses. Otherwise it is empty. */
export function likelyUser(port: number): string {
  return isMacOs && airPlayPorts.includes(port)
    ? ' (probably the AirPlay Receiver, which you can turn off in System Settings)'
    : '';
}

/** What to do about a port that this process itself has. An alternative follows it. */
export const closeFirst = 'first close what has it, such as the peer of a module before its reload';

/**
 * @param code the system's error code, such as `EADDRINUSE`.
 * @param isOwn whether this process itself has the port.
 */
export function listenProblem(code: string, { ip, port }: Address, isOwn = false): ListenProblem {
  const otherIp = { choice: 'one of its addresses', isOfIp: true };
  switch (code) {
    case 'EADDRINUSE': {
      const user = isOwn ? 'this process' : `another program${likelyUser(port)}`;
      return { cause: `is in use by ${user}`, choice: 'another port' };
    }
    case 'EACCES':
    case 'EPERM':
      if (isWindows) {
        const list = 'netsh interface ipv4 show excludedportrange protocol=tcp';
        const cause = `is reserved by Windows, often for Hyper-V or WSL (see "${list}")`;
        return { cause, choice: 'another port' };
      }
      return { cause: 'requires more permissions', choice: 'a port from 1024 on' };
    case 'EADDRNOTAVAIL': {
      const alias =
        isMacOs && ip.startsWith('127.') ? ` (add it with "sudo ifconfig lo0 alias ${ip}")` : '';
      return { cause: `is not an address of this machine${alias}`, ...otherIp };
    }
    // The system refuses `fe80::…` without its interface.
    case 'EINVAL':
      return { cause: 'is a link-local address, which is not supported', ...otherIp };
    default:
      return { cause: `failed (${code})`, choice: 'another port' };
  }
}
