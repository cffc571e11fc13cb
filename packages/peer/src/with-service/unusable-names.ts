/**
 * The names in `--connect` that have IPs, but none that this peer can use, usually because one is
 * IPv4 and the other IPv6. Such a name stands for members that this peer cannot reach.
 */
import { type Address, formatIp } from '@hearsay/common/address';
import { type Contact, usableIps } from '@hearsay/common/node/host-name';
import type { Result } from '@hearsay/common/result';

export class UnusableNames {
  private readonly ipsByHost = new Map<string, readonly string[]>();

  constructor(
    private readonly contacts: readonly Contact[],
    private readonly ownIp: string,
  ) {}

  lookedUp(host: string, found: Result<readonly string[], string>): void {
    const isUnusable = found.ok && usableIps(found.value, this.ownIp).length === 0;
    this.ipsByHost.set(host, isUnusable ? found.value.toSorted() : []);
  }

  get addresses(): (Address & { readonly host: string })[] {
    return this.contacts.flatMap((one) =>
      'ip' in one
        ? []
        : (this.ipsByHost.get(one.host) ?? []).map((ip) => ({
            ip,
            host: one.host,
            port: one.port,
          })),
    );
  }

  /** The cause and the remedy; undefined if there is no such name. */
  get problem(): string | undefined {
    const [first] = this.addresses;
    if (first === undefined) return undefined;
    return (
      `${first.host} has only IPs such as ${formatIp(first.ip)}, which cannot be used from ` +
      `${formatIp(this.ownIp)}: correct the name, or restart with a --host of the name's family`
    );
  }
}
