/** All that the page can ask for, from a server or from the data in its own file. */
import type { NodeRole } from '@hearsay/common/address';
import type { EventKind, NetworkEvent } from './network-event.js';

export interface Source {
  overview(query: OverviewQuery): Promise<Overview>;
  lines(query: LinesQuery): Promise<Line[]>;
  /** Null if there is no such line. */
  line(query: LineQuery): Promise<SelectedLine | null>;
  messages(query: MessagesQuery): Promise<Messages>;
}

/** The networks of a folder: one, or one for each scenario. */
export interface Catalog {
  readonly title: string;
  readonly runs: readonly RunInfo[];
}

export interface RunInfo {
  readonly id: string;
  readonly title: string;
  readonly verdicts: readonly Verdict[];
}

export interface Verdict {
  /** Unique in its run. */
  readonly name: string;
  readonly verdict: 'pass' | 'fail' | 'unknown';
  readonly expected: string;
  readonly saw: string;
  /** What it means for the grade. */
  readonly points?: string | undefined;
  /** Whether no points are lost or open because of it. */
  readonly isFree?: boolean | undefined;
  /** IDs of lines, the most important first. */
  readonly evidence: readonly string[];
}

export interface RunQuery {
  readonly run: string;
  /** Whether times are corrected by the estimated clock offsets. */
  readonly isAligned: boolean;
}

export interface OverviewQuery extends RunQuery {
  /** Of the last answer; empty at first. */
  readonly cursor: string;
}

/** Everything about a network but its lines. */
export interface Overview {
  readonly cursor: string;
  /** Whether `spans` and `marks` have only what changed since the cursor of the query. */
  readonly isUpdate: boolean;
  readonly isLive: boolean;
  readonly startMs: number;
  readonly endMs: number;
  readonly nodes: readonly NodeInfo[];
  readonly spans: readonly (Span & { readonly id: number })[];
  readonly marks: readonly Mark[];
  /** All of them, also in an update: a later line can disprove one. They overrule `running`. */
  readonly silences: readonly Span[];
  /** Gossip messages sent and received, in equal parts of the time from start to end. */
  readonly density: readonly number[];
  /** Empty if the logs prove no difference between clocks. */
  readonly clocks: readonly ClockOffset[];
  /** What could not be read or was left out, as sentences. */
  readonly notes: readonly string[];
}

export interface NodeInfo {
  readonly name: string;
  readonly role: NodeRole;
  /** Otherwise it is known only from the lines of others. */
  readonly hasLog: boolean;
  /** Whether it is a seed that decides by majority. */
  readonly isVoting: boolean;
}

export const lifeKinds = [
  'running',
  'suspended',
  'silent',
  'leaving',
  'left',
  'stopped',
  'killed',
] as const;
export type LifeKind = (typeof lifeKinds)[number];

/** A state of `node` during `[fromMs, toMs)`, by its own clock. */
export interface Span {
  readonly kind: LifeKind | 'neighbor' | 'strike' | 'listed' | 'cut' | 'unknown';
  readonly node: string;
  readonly other?: string | undefined;
  readonly count?: number | undefined;
  readonly fromMs: number;
  /** Undefined while it lasts. */
  readonly toMs?: number | undefined;
}

/** An event on the timeline. */
export interface Mark
  extends Pick<
    NetworkEvent,
    'kind' | 'atMs' | 'node' | 'other' | 'count' | 'reason' | 'reporter' | 'stamp' | 'from'
  > {
  readonly line: string;
  /**
   * Of a strike or report: when `node` last heard from `other`. Without a line it is an estimate.
   */
  readonly heard?: { readonly atMs: number; readonly line?: string } | undefined;
}

/** The largest offset of one clock from the others. */
export interface ClockOffset {
  readonly node: string;
  /** Negative: behind. */
  readonly aheadMs: number;
  readonly errorMs: number;
  /** Whether the clock jumped or drifted. */
  readonly varies: boolean;
}

export interface LinesQuery extends RunQuery {
  readonly atMs: number;
  /** Among lines of the same time, the one to look around. */
  readonly line: string;
  readonly show: 'notable' | 'messages' | 'all';
  /** Only lines of or about this node; empty for all. */
  readonly node: string;
  /** Words that must all be in a line, in any case. */
  readonly filter: string;
}

export interface LineText {
  readonly id: string;
  /** File and line number, or what the lab saw. */
  readonly place: string;
  readonly text: string;
  /** What has happened, in plain words, if the line only sounds like a problem. */
  readonly note?: string | undefined;
}

export interface Line extends LineText {
  readonly atMs: number;
  readonly kind: EventKind;
  readonly node: string;
  readonly other: string;
  /** Of `send`: how many nodes received the message. */
  readonly receipts?: number;
  /** In an answer to {@link LinesQuery}: whether it comes after the moment. */
  readonly isLater?: boolean;
}

export interface LineQuery extends RunQuery {
  readonly line: string;
}

export interface SelectedLine extends Line {
  /** If the line is about a gossip message: where it was sent, and each receipt. */
  readonly receiptLines: readonly Receipt[];
}

export interface Receipt {
  readonly node: string;
  /** Undefined at the author. */
  readonly from?: string | undefined;
  readonly atMs: number;
  readonly line: string;
}

/** Asks for the messages that were sent after `fromMs` and until `toMs`. */
export interface MessagesQuery extends RunQuery {
  readonly fromMs: number;
  readonly toMs: number;
  readonly limit: number;
}

export interface Messages {
  readonly sent: number;
  /** The receipts of each of the latest messages, up to the limit of the query. */
  readonly latest: readonly (readonly Receipt[])[];
}

/** The verdicts of all runs: first those that cost points, last those that are met. */
export function verdictsByWeight({ runs }: Catalog): { run: RunInfo; verdict: Verdict }[] {
  const rankOf = ({ verdict, isFree }: Verdict) =>
    verdict === 'pass' ? 4 : (isFree === true ? 2 : 0) + (verdict === 'fail' ? 0 : 1);
  return runs
    .flatMap((run) => run.verdicts.map((verdict) => ({ run, verdict })))
    .sort((a, b) => rankOf(a.verdict) - rankOf(b.verdict));
}
