/** The {@link Seed} that `createSeed` returns. */
import type { LogRecord } from '@hearsay/common/log/records';
import { setUpSeed } from '@hearsay/seed/cli/setup';
import type { Seed as SeedNode } from '@hearsay/seed/seed';
import { SeedMonitor } from '@hearsay/seed/seed-monitor';
import { EmbeddedNode } from './embedded-node.js';
import type { Environment } from './environment.js';
import { readSeedOptions } from './node-options.js';
import type { Member, Seed, SeedEvents, SeedOptions, SeedStats } from './types.js';

export class EmbeddedSeed extends EmbeddedNode<SeedNode, SeedEvents> implements Seed {
  readonly #monitor = new SeedMonitor();

  static async start(environment: Environment, options: SeedOptions): Promise<Seed> {
    const values = readSeedOptions(options, environment);
    const seed = new EmbeddedSeed(environment, options, 'seed');
    return seed.start(
      () => values,
      (machine) => setUpSeed(values, machine),
    );
  }

  members(): Member[] {
    return this.closed ? [] : this.node.listedPeers.map((address) => ({ address }));
  }

  stats(): SeedStats {
    return this.#monitor.stats();
  }

  protected get monitor(): SeedMonitor {
    return this.#monitor;
  }

  protected handleRecord(record: LogRecord): void {
    if (record.event === 'listed') {
      this.notify(() => this.emit('peer-listed', { address: record.peer }));
    } else if (record.event === 'removed') {
      this.notify(() => this.emit('peer-removed', { address: record.peer, reason: record.reason }));
    }
  }
}
