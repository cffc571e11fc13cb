/**
 * Keeps the history of a network for the page: the spans of all nodes, and the marks on the
 * timeline. Each belongs to the node that logged it, so logs can be read in any order.
 */
import type { NodeRole } from '@hearsay/common/address';
import { isFoundDead, type SeedLoss } from '@hearsay/common/reasons';
import type { LineIndex } from './line-index.js';
import { LoggedNode, type NodeHistory, type RowSpan } from './logged-node.js';
import { type EventKind, isRefutation, type NetworkEvent, noNode } from './network-event.js';
import { type Sign, Silences } from './silences.js';

export interface RowMark
  extends Pick<NetworkEvent, 'kind' | 'count' | 'reason' | 'reporter' | 'stamp' | 'from'> {
  readonly row: number;
  readonly heardRow: number | undefined;
  /** For a first strike in a log that has no answers, the time since the last answered request. */
  readonly unansweredMs: number | undefined;
}

const nodesMax = 20_000;
/** The limit for spans and marks together, since the page holds them all in memory. */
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

class RecordedNode extends LoggedNode {
  logsAnswers = false;
  /** The last row with a message from each other node, by the number of that node's name. */
  readonly heardRows = new Map<number, number>();
}

export class StateRecorder implements NodeHistory {
  readonly nodes = new Map<string, RecordedNode>();
  readonly spans: RowSpan[] = [];
  readonly marks: RowMark[] = [];
  readonly silences: Silences;
  /** Whether nodes or states were left out because of the limits. */
  isFull = false;

  constructor(private readonly index: LineIndex) {
    this.silences = new Silences(index);
  }

  apply(event: NetworkEvent, row: number): void {
    const { kind } = event;
    const node = this.nodeNamed(event.node, event.role ?? 'peer');
    if (node === undefined) return kind === 'fault' ? this.mark(event, row) : undefined;
    node.role = event.role ?? node.role;
    if (kind === 'answer' || kind === 'start') node.logsAnswers = kind === 'answer';
    // A Hearsay peer logs a link once the neighbor has answered; the lab may know of one earlier.
    const isAnswered = kind === 'link' && node.started.durationMs !== undefined;
    if (kind === 'receive' || kind === 'answer' || isAnswered)
      node.heardRows.set(this.index.others[row] as number, row);
    if (kind !== 'receive' && kind !== 'send' && kind !== 'answer') {
      this.noteSignsOfLife(node, event, row);
      if (kind === 'report') this.nodeNamed(this.index.otherAt(row), 'peer');
      const continuesGap = kind === 'gap' && node.unknown !== undefined;
      if (!unmarkedKinds.has(kind) && !continuesGap) this.mark(event, row, node);
    }
    node.apply(event, row);
  }

  storedName(name: string, role: NodeRole): string | undefined {
    return this.nodeNamed(name, role)?.name;
  }

  addSpan(span: RowSpan): void {
    if (this.hasRoom()) this.spans.push(span);
  }

  /** Must be called before the node has applied the event. */
  private noteSignsOfLife(node: RecordedNode, event: NetworkEvent, row: number): void {
    const { kind, count, reason, peers = [], struck = [] } = event;
    const { silences } = this;
    const other = this.index.otherAt(row);
    if (kind === 'start' && node.life?.kind === 'running')
      silences.addCrash(node.lastRow as number, row);
    else if (kind === 'pause') silences.addPause(row, event.durationMs ?? 0);
    else if (kind === 'link' || kind === 'register' || isRefutation(event))
      silences.observe(other, row, 'alive');
    else if (kind === 'strike' && count === 1)
      silences.observe(other, row, 'silent', unansweredMsOf(node, event));
    // A live peer that a seed removes without a probe logs at once that it has lost this seed.
    else if (kind === 'remove' && isFoundDead(reason)) silences.observe(other, row, 'silent');
    else if (kind === 'doubt') silences.observe(other, row, seedSigns.get(reason) ?? 'unreachable');
    else if (kind === 'status') {
      for (const name of node.open.strike.keys())
        if (peers.includes(name) && !struck.includes(name)) silences.observe(name, row, 'alive');
    }
  }

  private nodeNamed(name: string, role: NodeRole): RecordedNode | undefined {
    const known = this.nodes.get(name);
    if (known !== undefined || name === noNode) return known;
    const stored = this.index.names[this.index.addName(name)] as string;
    if (this.nodes.size >= nodesMax || stored === noNode) {
      this.isFull = true;
      return undefined;
    }
    const node = new RecordedNode(stored, role, this);
    this.nodes.set(stored, node);
    return node;
  }

  private mark(event: NetworkEvent, row: number, node?: RecordedNode): void {
    if (!this.hasRoom()) return;
    const { kind, count, reason, reporter, stamp, from } = event;
    const isAccusation = kind === 'strike' || kind === 'report';
    this.marks.push({
      kind,
      row,
      unansweredMs: node?.logsAnswers === false ? unansweredMsOf(node, event) : undefined,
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
function unansweredMsOf({ started }: LoggedNode, { kind, count }: NetworkEvent) {
  const intervalMs = kind === 'strike' && count === 1 ? started.durationMs : undefined;
  return intervalMs === undefined ? undefined : 2 * intervalMs;
}
