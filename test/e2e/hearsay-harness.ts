/** Networks of Hearsay nodes and classic programs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAddress } from '@hearsay/common/address';
import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import { LocalCluster } from '@hearsay/lab/cluster/processes/local-cluster';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { ClassicNetwork, type ClassicProcess } from './classic-harness.js';

/** A Hearsay node and its log. */
export class HearsayNode {
  readonly entries: LogEntry[] = [];

  constructor(private readonly process: NodeProcess) {}

  get address(): string {
    return this.process.address;
  }

  /** The records of one kind so far, in the order in which they were written. */
  records<E extends EventName>(event: E): RecordOf<E>[] {
    return this.entries
      .map((entry) => entry.record)
      .filter((record): record is RecordOf<E> => record.event === event);
  }

  kill(): void {
    this.process.kill();
  }

  /** All that it has logged, for a failure's message. */
  transcript(): string {
    const head = `--- Hearsay ${this.process.role} ${this.address}`;
    const state = this.process.exit === undefined ? 'runs' : 'has ended';
    return [`${head} (${state})`, ...this.entries.map(formatLogLine), this.process.stderr].join(
      '\n',
    );
  }
}

/** A network of both kinds of programs, with a config file and a log folder of its own. */
export class MixedNetwork extends ClassicNetwork {
  private readonly folder = scratchFolder();
  private readonly config = join(this.folder, 'config.txt');
  private readonly nodes = new Map<NodeProcess, HearsayNode>();
  private readonly cluster = new LocalCluster(
    { config: this.config, logDir: this.folder },
    { onEntry: (entry, process) => this.nodeOf(process).entries.push(entry) },
  );

  /**
   * Writes the config file with all seeds, and starts those of Hearsay.
   */
  async hearsaySeeds(
    count: number,
    classic: readonly ClassicProcess[] = [],
  ): Promise<HearsayNode[]> {
    const own: string[] = [];
    while (own.length < count) own.push(`127.0.0.1:${await freePort()}`);
    writeFileSync(this.config, [...own, ...classic.map((seed) => seed.address), ''].join('\n'));
    return Promise.all(own.map((address) => this.hearsaySeed(address)));
  }

  private async hearsaySeed(text: string): Promise<HearsayNode> {
    const address = parseAddress(text);
    if (!address.ok) throw new Error(`no address: ${text}`);
    const started = await this.cluster.startSeed(address.value, ['--quiet']);
    if (!started.ok) throw new Error(`a seed: ${started.error.code} ${started.error.stderr}`);
    return this.nodeOf(started.value);
  }

  /**
   * Starts a Hearsay peer with quick timing and endless gossip, and waits until it is registered
   * with a majority of the seeds.
   */
  async hearsayPeer(...flags: string[]): Promise<HearsayNode> {
    const timing = ['--gossip-interval', '500ms', '--liveness-interval', '1s'];
    const place = { ip: '127.0.0.1', portFrom: await freePort() };
    const allFlags = ['--quiet', '--gossip-count', '0', ...timing, ...flags];
    const started = await this.cluster.startPeer(place, allFlags);
    if (!started.ok) throw new Error(`a peer: ${started.error.code} ${started.error.stderr}`);
    const peer = this.nodeOf(started.value);
    const what = `a majority of seeds at ${peer.address}`;
    await this.until(what, () => peer.records('majority-reached').at(0));
    return peer;
  }

  override transcript(): string {
    const transcripts = [...this.nodes.values()].map((node) => node.transcript());
    return [super.transcript(), ...transcripts].join('\n');
  }

  override async end(): Promise<void> {
    await Promise.all([super.end(), this.cluster.end()]);
  }

  private nodeOf(process: NodeProcess): HearsayNode {
    const node = this.nodes.get(process) ?? new HearsayNode(process);
    this.nodes.set(process, node);
    return node;
  }
}
