/**
 * Turns events into spans and marks. Each belongs to the node that logged it, so logs can be read
 * in any order. They hold rows instead of times, so that clocks can be aligned afterwards.
 */

import type { NodeRole } from '@hearsay/common/address';
import { isFoundDead, type SeedLoss } from '@hearsay/common/reasons';
import type { LineIndex } from './line-index.js';
import { type EventKind, isRefutation, type NetworkEvent, noNode } from './network-event.js';
import { type Sign, Silences } from './silences.js';
import type { LifeKind, Span } from './source.js';

export interface RowSpan {
  readonly kind: Span['kind'];
  readonly node: string;
  readonly other: string | undefined;
  readonly count: number | undefined;
  readonly fromRow: number;
  toRow: number | undefined;
  /** The row that began or ended it. */
  changedRow: number;
}

export interface RowMark
  extends Pick<NetworkEvent, 'kind' | 'count' | 'reason' | 'reporter' | 'stamp' | 'from'> {
  readonly row: number;
  readonly heardRow: number | undefined;
  /** Of a first strike in a log without answers: the time since the last answered request. */
  readonly unansweredMs: number | undefined;
}

/** The states that a node has for each other node. */
type Relation = 'neighbor' | 'strike' | 'listed' | 'cut';

const nodesMax = 20_000;
/** Spans and marks together. The page holds them all. */
const factsMax = 500_000;
const textCharactersMax = 200;

const unmarkedKinds: ReadonlySet<EventKind> = new Set([
  'link',
  'unlink',
  'doubt',
  'pause',
  'add',
  'note',
  'register',
  'status',
  'other',
]);

/** What it means that a peer has lost a seed. A seed lives until its connections close. */
const seedSigns: ReadonlyMap<string | undefined, Sign> = new Map<SeedLoss, Sign>([
  ['closed', 'alive'],
  ['refused', 'silent'],
]);

export class RecordedNode {
  lastRow: number | undefined;
  life: RowSpan | undefined;
  unknown: RowSpan | undefined;
  livenessIntervalMs: number | undefined;
  logsAnswers = false;
  isVoting = false;
  /** By the number of a name: the last row with a message from there. */
  readonly heardRows = new Map<number, number>();
  readonly open: Record<Relation, Map<string, RowSpan>> = {
    neighbor: new Map(),
    strike: new Map(),
    listed: new Map(),
    cut: new Map(),
  };

  constructor(
    readonly name: string,
    public role: NodeRole,
  ) {}
}

export class StateRecorder {
  readonly nodes = new Map<string, RecordedNode>();
  readonly spans: RowSpan[] = [];
  readonly marks: RowMark[] = [];
  readonly silences: Silences;
  /** Whether nodes or states were beyond the limits. */
  isFull = false;
  private row = 0;

  constructor(private readonly index: LineIndex) {
    this.silences = new Silences(index);
  }

  apply(event: NetworkEvent, row: number): void {
    this.row = row;
    const node = this.nodeNamed(event.node, event.role ?? 'peer');
    if (node === undefined) return event.kind === 'fault' ? this.mark(event) : undefined;
    node.role = event.role ?? node.role;
    this.updateLife(node, event);
    if (event.kind === 'answer' || event.kind === 'start')
      node.logsAnswers = event.kind === 'answer';
    const other = this.index.others[row] as number;
    // A Hearsay peer logs a link once the neighbor has answered; the lab may know of one earlier.
    const isAnswered = event.kind === 'link' && node.livenessIntervalMs !== undefined;
    if (event.kind === 'receive' || event.kind === 'answer' || isAnswered)
      node.heardRows.set(other, row);
    if (event.kind !== 'receive' && event.kind !== 'send') this.updateRelations(node, event);
    node.lastRow = row;
  }

  private updateLife(node: RecordedNode, { kind, durationMs, isVoting }: NetworkEvent): void {
    const { life, lastRow } = node;
    if (kind === 'start' && life?.kind === 'running')
      this.silences.addCrash(lastRow as number, this.row);
    if (kind === 'pause') this.silences.addPause(this.row, durationMs ?? 0);
    if (kind === 'start' || kind === 'stop' || kind === 'kill') {
      for (const relation of ['neighbor', 'strike', 'listed'] as const)
        this.replaceAll(node, relation, []);
      this.setKnown(node, true);
    }
    if (kind === 'start') node.livenessIntervalMs = durationMs;
    if (isVoting !== undefined) node.isVoting = isVoting;
    if (kind === 'stop') this.setLife(node, life?.kind === 'leaving' ? 'left' : 'stopped');
    else if (kind === 'leave') this.setLife(node, 'leaving');
    else if (kind === 'kill') this.setLife(node, 'killed');
    else if (kind === 'suspend') this.setLife(node, 'suspended');
    else if (kind === 'start' || kind === 'resume' || life === undefined)
      this.setLife(node, 'running');
  }

  private updateRelations(node: RecordedNode, event: NetworkEvent): void {
    const { kind, count } = event;
    const other = this.index.otherAt(this.row);
    this.noteSignOfLife(node, event, other);
    if (kind === 'answer') return this.end(node, 'strike', other);
    if (kind === 'link') this.begin(node, 'neighbor', other);
    else if (kind === 'unlink') this.end(node, 'neighbor', other);
    else if (kind === 'add') this.begin(node, 'listed', other);
    else if (kind === 'remove') this.end(node, 'listed', other);
    else if (kind === 'cut') this.begin(node, 'cut', other);
    else if (kind === 'heal') this.end(node, 'cut', other);
    else if (kind === 'status') this.applyStatus(node, event);
    else if (kind === 'register' && node.role === 'peer') this.nodeNamed(other, 'seed');
    else if (kind === 'gap') {
      if (node.unknown !== undefined) return;
      this.setKnown(node, false);
    }
    if (kind === 'strike' || kind === 'report' || kind === 'unlink')
      this.end(node, 'strike', other);
    if (kind === 'strike') this.begin(node, 'strike', other, count);
    if (kind === 'report') this.nodeNamed(other, 'peer');
    if (!unmarkedKinds.has(kind)) this.mark(event, node);
  }

  private noteSignOfLife(node: RecordedNode, event: NetworkEvent, other: string): void {
    const { kind, count, reason } = event;
    const { silences, row } = this;
    // A live peer that a seed removes without a probe logs at once that it has lost this seed.
    const isFoundSilent = kind === 'remove' && isFoundDead(reason);
    if (kind === 'link' || kind === 'register' || isRefutation(event))
      silences.observe(other, row, 'alive');
    else if (kind === 'strike' && count === 1)
      silences.observe(other, row, 'silent', unansweredMsOf(node, event));
    else if (isFoundSilent) silences.observe(other, row, 'silent');
    else if (kind === 'doubt') silences.observe(other, row, seedSigns.get(reason) ?? 'unreachable');
  }

  /** A status states all that a node believes, so it also ends a gap. */
  private applyStatus(node: RecordedNode, event: NetworkEvent): void {
    const { peers = [], struck = [], count, other } = event;
    if (node.role === 'peer') {
      this.replaceAll(node, 'neighbor', peers);
      for (const name of node.open.strike.keys()) {
        if (struck.includes(name)) continue;
        this.end(node, 'strike', name);
        if (peers.includes(name)) this.silences.observe(name, this.row, 'alive');
      }
    } else if (count !== undefined) {
      for (const name of peers) this.begin(node, 'listed', name);
    } else {
      const omitted = other !== undefined && node.open.listed.has(other) ? [other] : [];
      this.replaceAll(node, 'listed', [...peers, ...omitted]);
    }
    this.setKnown(node, count === undefined || count === node.open.listed.size);
  }

  private nodeNamed(name: string, role: NodeRole): RecordedNode | undefined {
    const known = this.nodes.get(name);
    if (known !== undefined || name === noNode) return known;
    const stored = this.index.names[this.index.addName(name)] as string;
    if (this.nodes.size >= nodesMax || stored === noNode) {
      this.isFull = true;
      return undefined;
    }
    const node = new RecordedNode(stored, role);
    this.nodes.set(stored, node);
    return node;
  }

  private setLife(node: RecordedNode, kind: LifeKind): void {
    this.close(node.life);
    node.life = this.addSpan({ kind, node: node.name });
  }

  /** What was missed lies between this line and the one before. */
  private setKnown(node: RecordedNode, isKnown: boolean): void {
    if (isKnown) {
      this.close(node.unknown);
      node.unknown = undefined;
    } else node.unknown ??= this.addSpan({ kind: 'unknown', node: node.name }, node.lastRow);
  }

  private begin(node: RecordedNode, kind: Relation, name: string, count?: number): void {
    if (node.open[kind].has(name)) return;
    const other = this.nodeNamed(name, 'peer')?.name;
    if (other === undefined) return;
    node.open[kind].set(other, this.addSpan({ kind, node: node.name, other, count }));
  }

  private end(node: RecordedNode, kind: Relation, other: string): void {
    this.close(node.open[kind].get(other));
    node.open[kind].delete(other);
  }

  private replaceAll(node: RecordedNode, kind: Relation, names: readonly string[]): void {
    const wanted = new Set(names);
    for (const name of node.open[kind].keys()) if (!wanted.has(name)) this.end(node, kind, name);
    for (const name of wanted) this.begin(node, kind, name);
  }

  private addSpan(
    { kind, node, other, count }: Pick<Span, 'kind' | 'node' | 'other' | 'count'>,
    fromRow = this.row,
  ): RowSpan {
    const span = { kind, node, other, count, fromRow, toRow: undefined, changedRow: this.row };
    if (this.hasRoom()) this.spans.push(span);
    return span;
  }

  private close(span: RowSpan | undefined): void {
    if (span === undefined) return;
    span.toRow = this.row;
    span.changedRow = this.row;
  }

  private mark(
    { kind, count, reason, reporter, stamp, from }: NetworkEvent,
    node?: RecordedNode,
  ): void {
    if (!this.hasRoom()) return;
    const { row } = this;
    const isAccusation = kind === 'strike' || kind === 'report';
    this.marks.push({
      kind,
      row,
      unansweredMs: node?.logsAnswers === false ? unansweredMsOf(node, { kind, count }) : undefined,
      count: kind === 'strike' ? count : undefined,
      reason: shortCopyOf(reason),
      reporter: shortCopyOf(reporter),
      stamp: shortCopyOf(stamp),
      from: shortCopyOf(from),
      heardRow: isAccusation ? node?.heardRows.get(this.index.others[row] as number) : undefined,
    });
  }

  private hasRoom(): boolean {
    const hasRoom = this.spans.length + this.marks.length < factsMax;
    this.isFull ||= !hasRoom;
    return hasRoom;
  }
}

/** A slice of a line would keep the whole line in memory. */
function shortCopyOf(text: string | undefined): string | undefined {
  return text && structuredClone(text.slice(0, textCharactersMax));
}

/** A first strike comes two intervals after the last answered request. */
function unansweredMsOf(
  { livenessIntervalMs }: RecordedNode,
  { kind, count }: Pick<NetworkEvent, 'kind' | 'count'>,
): number | undefined {
  const isFirstStrike = kind === 'strike' && count === 1;
  return isFirstStrike && livenessIntervalMs !== undefined ? 2 * livenessIntervalMs : undefined;
}
