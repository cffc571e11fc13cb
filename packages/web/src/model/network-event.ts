/**
 * What one line says about a network. Log lines and the events of the lab both become these.
 * `read/events-file.ts` explains the kinds that the lab writes, and `read/log-line-event.ts` shows
 * which log line has which kind.
 */

import type { NodeRole } from '@hearsay/common/address';
import type { ReportRefusal } from '@hearsay/common/reasons';

/** These kinds are rare enough to list and to step through. */
const notableKinds = [
  'start',
  'leave',
  'stop',
  'kill',
  'suspend',
  'resume',
  'link',
  'unlink',
  'strike',
  'doubt',
  'pause',
  'report',
  'arrival',
  'refusal',
  'add',
  'remove',
  'cut',
  'heal',
  'gap',
  'fault',
  'note',
] as const;

/** Most lines of a log have one of these kinds. */
const routineKinds = ['send', 'receive', 'answer', 'register', 'status', 'other'] as const;

export const eventKinds = [...notableKinds, ...routineKinds] as const;
export type EventKind = (typeof eventKinds)[number];

/** Kinds are stored as their index in {@link eventKinds}. */
export const kindCodes = Object.fromEntries(eventKinds.map((kind, code) => [kind, code])) as Record<
  EventKind,
  number
>;

export function isNotable(kindCode: number): boolean {
  return kindCode < notableKinds.length;
}

/** The `node` of an event that belongs to none, such as a fault of the simulator. */
export const noNode = '';

/** The `reason` of a strike against a node that the lab plays. */
export const onPurpose = 'on purpose';

/** The `reason` of an `arrival`, a dead report at a seed, that another seed has passed on. */
export const forwarded = 'forwarded';

/** Whether a seed has refused a report because all accused peers answered its probes. */
export function isRefutation({
  kind,
  reason = '',
}: Pick<NetworkEvent, 'kind' | 'reason'>): boolean {
  const count = Number.parseInt(reason, 10);
  const refutations: ReportRefusal[] = [
    'it answers',
    `${count} of ${count} peers at this IP answered`,
  ];
  return kind === 'refusal' && refutations.some((one) => one === reason);
}

/** What a node has counted since its start. */
export type Counters = Record<PeerCounter | SeedCounter, number>;
/**
 * `messageList` is the size of the list. `reports` are dead reports: sent, or at a seed received.
 */
type PeerCounter = 'made' | 'received' | 'duplicates' | 'messageList' | 'reports';
type SeedCounter = 'registrations' | 'reports' | 'refused' | 'removals';

export interface NetworkEvent {
  /** The time by the clock of `node`. */
  readonly atMs: number;
  /** The node that acted or observed. */
  readonly node: string;
  readonly role?: NodeRole | undefined;
  readonly kind: EventKind;
  /** The neighbor, sender or accused peer. In a seed's `status`, a peer that the list may omit. */
  readonly other?: string | undefined;
  /** A key that is the same in all events about one gossip message. */
  readonly message?: string | number | undefined;
  /** The number of strikes in a row, or the true length of a shortened list. */
  readonly count?: number | undefined;
  /**
   * The liveness interval in a `start`, the length of a `pause`, or the round trip of an `answer`.
   */
  readonly durationMs?: number | undefined;
  readonly reason?: string | undefined;
  /** Whether a peer logs here how its registration went. */
  readonly hasTriedSeeds?: boolean;

  // These fields belong to a `start`.
  readonly process?: number | undefined;
  /** Whether the node is a seed that decides by majority. */
  readonly isVoting?: boolean | undefined;
  readonly isEncrypted?: boolean | undefined;

  // These fields belong to a `status`.
  /** The neighbors of a peer, or the list of a seed. */
  readonly peers?: readonly string[] | undefined;
  /** The neighbors that have strikes. */
  readonly struck?: readonly string[];
  readonly seeds?: readonly string[];
  readonly counters?: Partial<Counters>;

  // These fields belong to the lines about a dead report.
  /** The reporter that the report names, which may be forged. */
  readonly reporter?: string | undefined;
  /** The timestamp in the report, which tells it from other reports. */
  readonly stamp?: string | undefined;
  /** The socket from which a seed has received the report. */
  readonly from?: string | undefined;
}
