/** A network of real processes in a folder of its own, and what its log files say. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAddress } from '@hearsay/common/address';
import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import { LocalCluster } from '@hearsay/lab/cluster/processes/local-cluster';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { cleanUpLater } from '../kit/clean-up.js';
import { scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';

/** Milliseconds that a test waits for anything, unless it says otherwise. */
const defaultTimeoutMs = 30_000;

/**
 * A network with a folder of its own. Conditions are looked at many times a second, over tens of
 * thousands of entries: so these are sorted when they come.
 */
export class RealNetwork {
  private readonly entries = new Map<NodeProcess, Map<EventName, LogEntry[]>>();
  /** The messages that each peer took in. */
  private readonly receivedMessages = new Map<NodeProcess, Set<string>>();
  readonly seeds: NodeProcess[] = [];
  readonly peers: NodeProcess[] = [];
  private readonly folder = scratchFolder();
  private readonly config = join(this.folder, 'config.txt');
  readonly cluster = new LocalCluster(
    { config: this.config, logDir: this.folder },
    {
      onEntry: (entry, node) => {
        const { record } = entry;
        const ofNode = this.entries.get(node) ?? new Map<EventName, LogEntry[]>();
        this.entries.set(node, ofNode);
        const ofEvent = ofNode.get(record.event) ?? [];
        ofNode.set(record.event, ofEvent);
        ofEvent.push(entry);
        if (record.event !== 'gossip-received') return;
        const received = this.receivedMessages.get(node) ?? new Set();
        this.receivedMessages.set(node, received.add(record.message));
      },
    },
  );

  constructor() {
    cleanUpLater(() => this.end());
  }

  async startSeeds(count: number, flags: readonly string[] = []): Promise<void> {
    const addresses: string[] = [];
    while (addresses.length < count) addresses.push(`127.0.0.1:${await freePort()}`);
    writeFileSync(this.config, `${addresses.join('\n')}\n`);
    for (const text of addresses) await this.startSeed(text, flags);
  }

  async startSeed(text: string, flags: readonly string[] = []): Promise<NodeProcess> {
    const address = parseAddress(text);
    if (!address.ok) throw new Error(text);
    const seed = await this.cluster.startSeed(address.value, ['--quiet', ...flags]);
    if (!seed.ok) throw new Error(`${seed.error.code}: ${seed.error.stderr}`);
    this.seeds.push(seed.value);
    return seed.value;
  }

  async startPeers(
    count: number,
    flags: readonly string[],
    hasOwnIps = false,
  ): Promise<NodeProcess[]> {
    const place = { ip: '127.0.0.1', portFrom: await freePort(), hasOwnIps };
    const peers = await this.cluster.startPeers(count, place, flags);
    if (!peers.ok) throw new Error(`${peers.error.code}: ${peers.error.stderr}`);
    this.peers.push(...peers.value);
    return peers.value;
  }

  records<E extends EventName>(node: NodeProcess, event: E): RecordOf<E>[] {
    return this.entriesOf(node, event).map(({ record }) => record as RecordOf<E>);
  }

  /** The same, with the times at which they were written. */
  entriesOf(node: NodeProcess, event: EventName): readonly LogEntry[] {
    return this.entries.get(node)?.get(event) ?? [];
  }

  async until(what: string, condition: () => boolean, timeoutMs = defaultTimeoutMs): Promise<void> {
    if (await this.cluster.waitUntil(condition, timeoutMs)) return;
    const entries = [...this.entries.values()]
      .flatMap((ofNode) => [...ofNode.values()].flat())
      .sort((a, b) => a.wallMs - b.wallMs);
    const lines = entries.map(formatLogLine).filter((line) => !/ gossip-|-status /.test(line));
    throw new Error(`not within ${timeoutMs} ms: ${what}\n${lines.slice(-200).join('\n')}`);
  }

  /** Every peer given has so many neighbors or more, and is listed at a majority of the seeds. */
  async untilFormed(peers: readonly NodeProcess[], neighborsMin: number): Promise<void> {
    const listedAt = (peer: NodeProcess) =>
      this.seeds.filter((seed) =>
        this.records(seed, 'listed').some((record) => record.peer === peer.address),
      ).length;
    await this.until('the network forms', () =>
      peers.every(
        (peer) => this.records(peer, 'neighbor').length >= neighborsMin && listedAt(peer) >= 2,
      ),
    );
  }

  /** The messages that peers made after a time, and those that a peer took in. */
  generatedSince(peers: readonly NodeProcess[], wallMs: number): Set<string> {
    const made = peers.flatMap((peer) => this.entriesOf(peer, 'gossip-made'));
    return new Set(
      made.flatMap(({ wallMs: atMs, record }) =>
        record.event === 'gossip-made' && atMs >= wallMs ? [record.message] : [],
      ),
    );
  }

  received(peer: NodeProcess): string[] {
    return this.records(peer, 'gossip-received').map(({ message }) => message);
  }

  /** Whether a peer has every one of the messages that it did not make itself. */
  hasAll(peer: NodeProcess, messages: ReadonlySet<string>): boolean {
    const received = this.receivedMessages.get(peer);
    const own = `:${peer.address}:`;
    return [...messages].every((message) => received?.has(message) || message.includes(own));
  }

  async end(): Promise<void> {
    await this.cluster.end();
  }
}
