/**
 * The present state of one node, as its own log shows it. This is the one model behind the page,
 * the live table, soak and the benchmarks. The grader's checks and the simulator's properties do
 * not use it, so that a bug here cannot mislead them too.
 *
 * Each state is a span, which one event opens and a later event closes. A node keeps only its open
 * spans, so its memory does not grow with its log. The page also needs the past, and collects all
 * spans in a {@link NodeHistory}.
 */
import type { NodeRole } from '@hearsay/common/address';
import type { Counters, NetworkEvent } from './network-event.js';
import type { LifeKind, Span } from './source.js';

/** A span that holds rows instead of times, so that clocks can be aligned afterwards. */
export interface RowSpan extends Pick<Span, 'kind' | 'node' | 'other' | 'count'> {
  readonly fromRow: number;
  toRow: number | undefined;
  /** The row that opened or closed it last. */
  changedRow: number;
}

export interface NodeHistory {
  /** Returns the name under which a node is stored, or undefined if there are too many nodes. */
  storedName(name: string, role: NodeRole): string | undefined;
  addSpan(span: RowSpan): void;
}

const noHistory: NodeHistory = { storedName: (name) => name, addSpan: () => {} };

/** The states that a node has for each other node. */
type Relation = 'neighbor' | 'strike' | 'listed' | 'cut';

export class LoggedNode {
  lastRow: number | undefined;
  /** The time of its latest line, by its own clock. */
  lastMs = 0;
  life: RowSpan | undefined;
  /** This span is open while lines are missing in the log. */
  unknown: RowSpan | undefined;
  started: Pick<NetworkEvent, 'process' | 'durationMs' | 'isVoting' | 'isEncrypted'> = {};
  /** The open spans, by the name of the other node. */
  readonly open: Record<Relation, Map<string, RowSpan>> = {
    neighbor: new Map(),
    strike: new Map(),
    listed: new Map(),
    cut: new Map(),
  };
  /** The seeds that a peer is registered with. */
  readonly seeds = new Set<string>();
  /** The last round-trip time to each neighbor in milliseconds, if pings are logged. */
  readonly pings = new Map<string, number>();
  readonly counters: Counters = {
    made: 0,
    received: 0,
    duplicates: 0,
    messageList: 0,
    reports: 0,
    registrations: 0,
    refused: 0,
    removals: 0,
  };
  /** Whether a peer has logged how its registration went, with a majority of the seeds or not. */
  hasTriedSeeds = false;
  /** Since when a peer takes part: it has had a neighbor, and has not been suspended since. */
  joinedMs: number | undefined;
  private row = 0;

  constructor(
    readonly name: string,
    public role: NodeRole,
    private readonly history = noHistory,
  ) {}

  /** Events must come in the order of the log. @param row identifies the event in a history. */
  apply(event: NetworkEvent, row = 0): void {
    this.row = row;
    this.updateLife(event);
    this.updateRelations(event);
    this.lastMs = Math.max(this.lastMs, event.atMs);
    this.lastRow = row;
  }

  private updateLife({ kind, process, durationMs, isVoting, isEncrypted }: NetworkEvent): void {
    if (kind === 'start' || kind === 'stop' || kind === 'kill') {
      for (const relation of ['neighbor', 'strike', 'listed'] as const) this.replace(relation, []);
      this.setKnown(true);
    }
    if (kind === 'start') this.started = { process, durationMs, isVoting, isEncrypted };
    if (kind === 'stop') this.setLife(this.life?.kind === 'leaving' ? 'left' : 'stopped');
    else if (kind === 'leave') this.setLife('leaving');
    else if (kind === 'kill') this.setLife('killed');
    else if (kind === 'suspend') this.setLife('suspended');
    else if (kind === 'start' || kind === 'resume' || !this.life) this.setLife('running');
  }

  private updateRelations(event: NetworkEvent): void {
    const { kind, atMs, other = '', durationMs } = event;
    if (kind === 'receive') this.counters.received += 1;
    else if (kind === 'send') this.counters.made += 1;
    else if (kind === 'answer') {
      this.end('strike', other);
      const neighbor = durationMs !== undefined && this.history.storedName(other, 'peer');
      if (neighbor) this.pings.set(neighbor, durationMs);
    } else if (kind === 'link') {
      this.begin('neighbor', other);
      this.joinedMs ??= atMs;
    } else if (kind === 'unlink') {
      this.end('neighbor', other);
      this.end('strike', other);
    } else if (kind === 'strike') {
      this.end('strike', other);
      this.begin('strike', other, event.count);
    } else if (kind === 'report') {
      this.end('strike', other);
      this.counters.reports += 1;
    } else if (kind === 'remove') {
      this.end('listed', other);
      this.counters.removals += 1;
    } else if (kind === 'add') this.begin('listed', other);
    else if (kind === 'cut') this.begin('cut', other);
    else if (kind === 'heal') this.end('cut', other);
    else if (kind === 'register' && this.role === 'peer') this.addSeed(other);
    else if (kind === 'doubt') this.seeds.delete(other);
    else if (kind === 'pause') this.joinedMs = atMs;
    else if (kind === 'gap') this.setKnown(false);
    else if (kind === 'status') this.applyStatus(event);
    else if (event.hasTriedSeeds) this.hasTriedSeeds = true;
  }

  /** A status states all that a node believes, so it also ends a gap. */
  private applyStatus(event: NetworkEvent): void {
    const { peers = [], struck = [], seeds = [], count, other } = event;
    Object.assign(this.counters, event.counters);
    if (this.role === 'peer') {
      this.replace('neighbor', peers);
      this.replace('strike', struck);
      this.seeds.clear();
      for (const seed of seeds) this.addSeed(seed);
      if (peers.length > 0) this.joinedMs ??= event.atMs;
    } else if (count !== undefined) {
      // A seed logs only the beginning of a long list.
      for (const name of peers) this.begin('listed', name);
    } else {
      const omitted = other !== undefined && this.open.listed.has(other) ? [other] : [];
      this.replace('listed', [...peers, ...omitted]);
    }
    this.setKnown(count === undefined || count === this.open.listed.size);
  }

  private addSeed(name: string): void {
    const seed = this.history.storedName(name, 'seed');
    if (seed !== undefined) this.seeds.add(seed);
  }

  private setLife(kind: LifeKind): void {
    this.close(this.life);
    this.life = this.openSpan(kind);
  }

  /** The missing lines lie between this line and the one before, so the span begins there. */
  private setKnown(isKnown: boolean): void {
    if (isKnown) {
      this.close(this.unknown);
      this.unknown = undefined;
    } else this.unknown ??= this.openSpan('unknown', this.lastRow);
  }

  private begin(kind: Relation, name: string, count?: number): void {
    if (this.open[kind].has(name)) return;
    const other = this.history.storedName(name, 'peer');
    if (other) this.open[kind].set(other, this.openSpan(kind, this.row, other, count));
  }

  private end(kind: Relation, other: string): void {
    this.close(this.open[kind].get(other));
    this.open[kind].delete(other);
    if (kind === 'neighbor') this.pings.delete(other);
  }

  private replace(kind: Relation, names: readonly string[]): void {
    const wanted = new Set(names);
    for (const name of this.open[kind].keys()) if (!wanted.has(name)) this.end(kind, name);
    for (const name of wanted) this.begin(kind, name);
  }

  private openSpan(kind: Span['kind'], fromRow = this.row, other?: string, count?: number) {
    const { name: node, row: changedRow } = this;
    const span: RowSpan = { kind, node, other, count, fromRow, toRow: undefined, changedRow };
    this.history.addSpan(span);
    return span;
  }

  private close(span: RowSpan | undefined): void {
    if (span !== undefined) span.toRow = span.changedRow = this.row;
  }
}
