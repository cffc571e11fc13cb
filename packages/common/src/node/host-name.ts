/**
 * A host name with a port, as in `--connect web:7000` or a line of config.txt. Its addresses may
 * change while the node runs. Each change is logged, and a lasting failure is logged once.
 */
import { type Address, formatAddress, formatIp, isIpv6, isWildcardIp } from '../address.js';
import type { Result } from '../result.js';
import type { NodeContext } from './base-node.js';

export interface NamedAddress {
  readonly host: string;
  readonly port: number;
  /** The IPs that the name had when the node started. Empty if it did not resolve. */
  readonly ips: readonly string[];
}

/** Another node, as the user has written it. */
export type Contact = Address | NamedAddress;

/** The addresses that a contact had when the node started. */
export function addressesOf(contact: Contact): readonly Address[] {
  return 'ip' in contact ? [contact] : contact.ips.map((ip) => ({ ip, port: contact.port }));
}

export function formatContact(contact: Contact): string {
  return 'ip' in contact ? formatAddress(contact) : `${contact.host}:${contact.port}`;
}

/**
 * Returns the IPs of one family, sorted, because a name server answers in any order.
 * @param ownIp decides the family. Without it, IPv4 is preferred.
 */
export function usableIps(ips: readonly string[], ownIp?: string): string[] {
  const usesIpv6 = ownIp === undefined ? ips.every(isIpv6) : isIpv6(ownIp);
  // Name servers block a name by answering with a wildcard.
  return [...new Set(ips)].filter((ip) => isIpv6(ip) === usesIpv6 && !isWildcardIp(ip)).sort();
}

export class HostName {
  addresses: readonly Address[];
  /** Whether the last lookup got an answer, which may have been that the name does not exist. */
  isAnswered = false;
  /** A name that did not exist may get IPs of the other family, which is logged too. */
  private failure: 'no IPs' | 'unusable IPs' | undefined;

  /** @param ownIp as for {@link usableIps}. */
  constructor(
    private readonly context: NodeContext,
    readonly named: NamedAddress,
    private readonly ownIp?: string,
  ) {
    this.addresses = addressesOf(named);
  }

  /** Looks the name up, and calls back when `addresses` is up to date. */
  resolve(done: () => void): void {
    this.context.lookups.start(this.named.host, (found) => {
      this.update(found);
      done();
    });
  }

  private update(found: Result<readonly string[], string>): void {
    this.isAnswered = found.ok || found.error === 'ENOTFOUND';
    const ips = found.ok ? usableIps(found.value, this.ownIp) : [];
    if (ips.length === 0) return this.fail(found);
    const before = this.addresses.map(formatAddress);
    this.addresses = addressesOf({ ...this.named, ips });
    const addresses = this.addresses.map(formatAddress);
    if (this.failure !== undefined || addresses.join() !== before.join())
      this.context.log.write({ event: 'name-resolved', name: this.named.host, addresses });
    this.failure = undefined;
  }

  private fail(found: Result<readonly string[], string>): void {
    // While the name server is down, the last addresses are the best guess.
    if (this.isAnswered) this.addresses = [];
    const failure = found.ok ? 'unusable IPs' : 'no IPs';
    if (this.failure === failure || this.failure === 'unusable IPs') return;
    this.failure = failure;
    const reason = found.ok
      ? `this node cannot connect to ${found.value.slice(0, 3).map(formatIp).join(', ')}`
      : found.error;
    const remedy = found.ok
      ? 'give all nodes addresses of one family, IPv4 or IPv6'
      : `the node keeps trying; if this lasts, check the name${this.isAnswered ? '' : ' server'}`;
    this.context.runtime.record({
      event: 'name-unresolved',
      name: this.named.host,
      reason,
      remedy,
    });
  }
}
