/**
 * The surroundings of a cluster with `--profile lan`: its IPs, the records of its host name, and
 * the secret file of each member.
 */
import type { Address } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { sample } from '../distribution.js';
import type { Plan } from '../plans/plan.js';
import type { Simulator } from '../simulator.js';
import { isRunning, type Member } from './cluster-member.js';

/** The name that every member has in `--connect`. */
export const lanName = { host: 'web', port: 7_000 };

export class SimulatedLan {
  /** The number of processes for which the name server has each IP. */
  private readonly records = new Map<string, number>();
  /** When the record of each member's last process appears, in the simulator's time. */
  private readonly listedAtMs = new Map<Member, number>();
  private readonly secretFiles = new Map<Member, readonly string[]>();
  private readonly freed: Address[] = [];
  private readonly random: Random;
  private addressCount = 0;
  private rotationCount = 0;

  constructor(
    private readonly simulator: Simulator,
    private readonly options: NonNullable<Plan['lan']>,
    rng: number,
  ) {
    this.random = new Random(rng ^ 0x1a2);
    simulator.ipsOf = () => this.ips();
  }

  /** The answer of the name server, in a new order each time. */
  ips(): string[] {
    return this.random.shuffle([...this.records].flatMap(([ip, count]) => (count > 0 ? ip : [])));
  }

  hasRecord(ip: string): boolean {
    return (this.records.get(ip) ?? 0) > 0;
  }

  /** An address that has not been used. They do not come in ascending order. */
  newAddress(): Address {
    this.addressCount += 1;
    const ip = `10.${this.random.below(256)}.${this.addressCount >> 8}.${this.addressCount & 255}`;
    return { ip, port: lanName.port };
  }

  /** Returns another address for a member. As in Kubernetes, another member may have had it. */
  exchange(former: Address): Address {
    // A cut applies to addresses, and must not spread to another member.
    const isReused = !this.simulator.cuts.hasAny && this.random.below(2) === 0;
    const address = (isReused ? this.freed.pop() : undefined) ?? this.newAddress();
    this.freed.push(former);
    return address;
  }

  /** The name server learns of a start (1) or an end (-1) with a delay, but in order. */
  updateRecord(member: Member, change: 1 | -1): void {
    const { simulator, records } = this;
    const { ip } = member.address;
    const delayedMs = simulator.nowMs + sample(this.options.dnsDelayMs, this.random);
    const atMs = change === 1 ? delayedMs : Math.max(delayedMs, this.listedAtMs.get(member) ?? 0);
    if (change === 1) this.listedAtMs.set(member, atMs);
    simulator.at(atMs, () => records.set(ip, (records.get(ip) ?? 0) + change));
  }

  secretsOf(member: Member): readonly string[] {
    return this.secretFiles.get(member) ?? ['secret 0'];
  }

  /** Members get a new secret in the first half of the time, and lose the old in the second. */
  rotateSecret(members: readonly Member[], forMs: number): void {
    const { simulator, random } = this;
    const older = Array.from({ length: this.rotationCount + 1 }, (_, n) => `secret ${n}`);
    this.rotationCount += 1;
    const added = `secret ${this.rotationCount}`;
    const edits = [
      (secrets: readonly string[]) => [...secrets, added],
      (secrets: readonly string[]) => secrets.filter((one) => !older.includes(one)),
    ];
    for (const [half, edit] of edits.entries()) {
      for (const member of members) {
        simulator.at(simulator.nowMs + Math.floor(((half + random.fraction()) * forMs) / 2), () => {
          this.secretFiles.set(member, edit(this.secretsOf(member)));
          if (isRunning(member)) member.instance?.changeSecrets(this.secretsOf(member));
        });
      }
    }
  }
}
