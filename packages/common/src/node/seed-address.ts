/**
 * Where the seed of one line of config.txt is. A line with a host name is resolved again before
 * each new connection. Two lines never have the same address, because that seed would count twice.
 */
import { type Address, formatAddress, sameAddress } from '../address.js';
import type { NodeContext } from './base-node.js';
import { addressesOf, type Contact, HostName } from './host-name.js';

export class SeedAddress {
  /** Undefined while the name has no address, or only that of another line. */
  address: Address | undefined;
  /** The last address, or the line itself if it never had one. */
  id: string;
  /** Called when an open connection no longer leads to this seed. */
  onMoved = (): void => {};
  private readonly name: HostName | undefined;
  private hasFailed = false;

  static allOf(context: NodeContext, lines: readonly Contact[]): SeedAddress[] {
    const all: SeedAddress[] = [];
    for (const line of lines) all.push(new SeedAddress(context, line, all));
    return all;
  }

  private constructor(
    context: NodeContext,
    line: Contact,
    private readonly all: readonly SeedAddress[],
  ) {
    this.name = 'ip' in line ? undefined : new HostName(context, line);
    this.id = 'ip' in line ? '' : `${line.host}:${line.port}`;
    this.use(addressesOf(line)[0]);
  }

  /** Finds the address for a new connection. For an IP, it calls back at once. */
  locate(done: (address: Address | undefined) => void): void {
    const { name } = this;
    if (name === undefined) return done(this.address);
    name.resolve(() => {
      const free = name.addresses.filter((address) => this.holderOf(address) === undefined);
      // The seeds may have swapped their IPs.
      if (free.length === 0) for (const one of name.addresses) this.holderOf(one)?.check();
      const [before, last] = [this.id, free.findIndex((one) => this.isAt(one))];
      this.use(free[last < 0 ? 0 : (last + Number(this.hasFailed)) % free.length]);
      this.hasFailed = false;
      if (this.id !== before) this.onMoved();
      done(this.address);
    });
  }

  /** If the name has several addresses, the next one is tried. */
  failed(): void {
    this.hasFailed = true;
  }

  /** Finds out whether the seed has moved although its connection is still open. */
  check(): void {
    const { name } = this;
    name?.resolve(() => {
      if (this.address === undefined || name.addresses.length === 0) return;
      if (name.addresses.some((one) => this.isAt(one))) return;
      this.address = undefined;
      this.onMoved();
    });
  }

  isAt(address: Address): boolean {
    return this.address !== undefined && sameAddress(this.address, address);
  }

  private holderOf(address: Address): SeedAddress | undefined {
    return this.all.find((other) => other !== this && other.isAt(address));
  }

  private use(address: Address | undefined): void {
    this.address = address;
    if (address !== undefined) this.id = formatAddress(address);
  }
}
