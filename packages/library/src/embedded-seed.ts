/** The {@link Seed} that `createSeed` returns. */
import { EventEmitter } from 'node:events';
import type { LogRecord } from '@hearsay/common/log/records';
import { seedProgram } from '@hearsay/seed/options';
import type { Seed as SeedNode } from '@hearsay/seed/seed';
import { setUpSeed } from '@hearsay/seed/setup';
import type { Environment } from './environment.js';
import { NodeLifecycle } from './node-lifecycle.js';
import { readSeedOptions } from './node-options.js';
import type { Member, Seed, SeedEvents, SeedOptions } from './types.js';

export class EmbeddedSeed extends EventEmitter<SeedEvents> implements Seed {
  address = '';
  fingerprint: string | undefined;
  readonly #lifecycle: NodeLifecycle<SeedNode>;

  static async start(environment: Environment, options: SeedOptions): Promise<Seed> {
    const seed = new EmbeddedSeed(environment, options);
    return Object.assign(seed, await seed.#lifecycle.start());
  }

  private constructor(environment: Environment, options: SeedOptions) {
    super();
    const values = readSeedOptions(options, environment);
    this.#lifecycle = new NodeLifecycle(environment, options, {
      program: seedProgram,
      emitter: this,
      setUp: (machine) => setUpSeed(values, machine),
      onRecord: (record) => this.#handleRecord(record),
    });
  }

  members(): Member[] {
    return this.closed ? [] : this.#lifecycle.node.listedPeers.map((address) => ({ address }));
  }

  get closed(): boolean {
    return this.#lifecycle.isClosed;
  }

  close(): Promise<void> {
    return this.#lifecycle.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  #handleRecord(record: LogRecord): void {
    if (record.event === 'listed') {
      this.#lifecycle.notify(() => this.emit('peer-listed', { address: record.peer }));
    } else if (record.event === 'removed') {
      const { peer: address, reason } = record;
      this.#lifecycle.notify(() => this.emit('peer-removed', { address, reason }));
    } else if (record.event === 'own-key-refused') {
      const line = `${record.by} refuses the key of this seed: ${record.remedy}`;
      this.#lifecycle.warnRarely('own key', line);
    }
  }
}
