/**
 * What one line says about a network. Log lines and the events of the lab both become these.
 * docs/SEEING.md has the kinds that the lab writes; `read/log-line-event.ts` has those of logs.
 */

import type { NodeRole } from '@hearsay/common/address';
import type { ReportRefusal } from '@hearsay/common/reasons';

/** Rare enough to list and to step through. */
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

/** Most lines of a log. */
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

export interface NetworkEvent {
  /** By the clock of `node`. */
  readonly atMs: number;
  /** The node that acted or observed. */
  readonly node: string;
  readonly role?: NodeRole | undefined;
  readonly kind: EventKind;
  /** The neighbor, sender or accused peer. Of a seed's `status`: a peer that it may omit. */
  readonly other?: string | undefined;
  /** The same for all events about one gossip message. */
  readonly message?: string | number | undefined;
  /** Strikes in a row; the length of a shortened list; the process ID of a `start`. */
  readonly count?: number | undefined;
  /** Of `status`: the neighbors of a peer, or the list of a seed. */
  readonly peers?: readonly string[] | undefined;
  /** Of `status`: the neighbors that have strikes. */
  readonly struck?: readonly string[] | undefined;
  /** Of `start`: the liveness interval. Of `pause`: how long the node has just been paused. */
  readonly durationMs?: number | undefined;
  readonly reason?: string | undefined;
  /** Of a seed's line about a report: the reporter that the report names, which may be forged. */
  readonly reporter?: string | undefined;
  /** Of `report` and `arrival`: the timestamp in the report, which tells it from other reports. */
  readonly stamp?: string | undefined;
  /** Of a seed's line about a report: the socket that the report came from. */
  readonly from?: string | undefined;
  /** Of a seed's `start`: whether it decides by majority. */
  readonly isVoting?: boolean | undefined;
}
