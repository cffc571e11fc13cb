/** Converts socket addresses and error codes of the operating system. */
import { type Address, isWildcardIp, parseIp } from '@hearsay/common/address';
import type { DialFailure } from '@hearsay/common/reasons';
import { system } from '../system/system.js';

/**
 * The canonical IP. A socket on `::` reports IPv4 clients as `::ffff:1.2.3.4`; nodes use the IPv4
 * address. The interface of a link-local address is removed.
 */
export function socketIp(text: string): string {
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(text);
  const ip = mapped?.[1] ?? text.replace(/%.*$/, '');
  return parseIp(ip) ?? ip;
}

/**
 * The local IP for an outgoing connection: the listening IP, so that other nodes see the expected
 * address. Undefined if it is not possible or not needed. Binding an IP is slow: with thousands of
 * closed connections, finding a free port for it makes dialing thirty times slower.
 */
export function sourceIp(listeningIp: string, to: Address): string | undefined {
  const sameFamily = listeningIp.includes(':') === to.ip.includes(':');
  if (isWildcardIp(listeningIp) || !sameFamily) return undefined;
  return isDefaultSource(listeningIp, to.ip) ? undefined : listeningIp;
}

/**
 * Whether the system uses this IP anyway. Only these cases are certain: for 127.0.0.2 to itself,
 * Linux uses 127.0.0.1; for a second IP of an interface, it uses the first. Only on Linux does all
 * of 127.0.0.0/8 belong to one interface.
 */
function isDefaultSource(ownIp: string, to: string): boolean {
  if (ownIp === to) return ownIp === '127.0.0.1' || ownIp === '::1';
  return ownIp === '127.0.0.1' && to.startsWith('127.') && system.hasOneLoopbackSource;
}

/** The reason for an error code of `connect`, `bind` or `socket`. */
export function dialFailureOf(code: string | undefined): DialFailure {
  switch (code) {
    case 'ECONNREFUSED':
    case 'ECONNRESET':
      return 'refused';
    case 'ETIMEDOUT':
      return 'timed-out';
    case 'EMFILE':
    case 'ENFILE':
    case 'ENOBUFS':
    case 'ENOMEM':
    case 'EAGAIN':
    case 'EADDRNOTAVAIL': // No free local port, or the local IP no longer exists.
    case 'EADDRINUSE': // No free port for the local IP.
      return 'no-resources';
    default:
      return 'unreachable';
  }
}
