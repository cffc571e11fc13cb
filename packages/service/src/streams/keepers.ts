/**
 * In a mesh, only the author has all of its messages. While another member is behind or away, the
 * author therefore gives a copy to a few neighbors. These *keepers* can bring the messages around a
 * cut link, and they still have them if the author crashes.
 */

import type { NodeId } from '@hearsay/common/address';
import type { HostContext } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import type { AbsentMembers } from './absent-members.js';
import type { Sender } from './sender.js';
import type { Stream } from './stream.js';

export interface KeepersHost {
  readonly context: HostContext;
  readonly staying: readonly Sender[];
  readonly absent: AbsentMembers;
}

/** A member should have the messages up to `last` soon after `sinceMs`, and needs them `from`. */
type Debt = { readonly from: number; readonly last: number; readonly sinceMs: number };

/** A member is behind if it has not acknowledged a message after so many checks. */
const patientChecks = 2;
/** A keeper gets whole batches for so many checks after the last one that has needed it. */
const lingeringChecks = 5;

/** Whether a neighbor lacks messages from this one on, because the author has left them out. */
export function hasPassed({ held }: Sender, stream: Stream, from: number): boolean {
  const known = held.get(stream);
  return known?.hasPassed === true && known.first > from;
}

/** The neighbors that have the least to fetch. Each stream spreads its copies differently. */
export function chooseKeepers(senders: readonly Sender[], stream: Stream, count: number) {
  const rankOf = (one: Sender) =>
    (one.channel.neighbor.isAnswering ? 0 : Number.MAX_SAFE_INTEGER / 2) +
    (one.held.get(stream)?.first ?? stream.log.next);
  const turn = stream.run % Math.max(1, senders.length);
  return [...senders.slice(turn), ...senders.slice(0, turn)]
    .filter(({ channel }) => channel.understands('pass'))
    .sort((a, b) => rankOf(a) - rankOf(b))
    .slice(0, count);
}

export class Keepers {
  private debts = new Map<NodeId, Debt>();
  private chosen: readonly Sender[] = [];
  /** The log's end at the last check. */
  private checked = { next: 1, offset: 0 };
  private readonly timer: Timer;

  constructor(
    private readonly host: KeepersHost,
    private readonly stream: Stream,
  ) {
    this.timer = host.context.timers.create((nowMs) => this.check(nowMs));
  }

  /** This follows each new batch. */
  watch(): void {
    if (!this.timer.isSet) this.timer.after(this.host.context.limits.keepCheckMs);
  }

  private check(nowMs: number): void {
    const { stream, host, checked } = this;
    const { log } = stream;
    const { keepCheckMs } = host.context.limits;
    const debts = this.debtsAt(nowMs);
    const late = [...debts].filter(([, one]) => nowMs - one.sinceMs >= patientChecks * keepCheckMs);
    const isKept = late.length === 0 || this.keep(new Map(late), nowMs);
    const isUntold = host.staying.some((one) => (one.positionIn(stream) ?? log.next) < log.next);
    this.debts = debts;
    this.checked = { next: log.next, offset: log.offset };
    const isSettled = late.length === debts.size && isKept && !isUntold;
    if (!log.isEmpty && (!isSettled || checked.next < log.next)) this.watch();
  }

  private debtsAt(nowMs: number): Map<NodeId, Debt> {
    const { stream, host } = this;
    const { log } = stream;
    const debts = new Map<NodeId, Debt>();
    const add = (id: NodeId, had: number, last: number) => {
      const known = this.debts.get(id);
      if (known !== undefined && had < known.last) debts.set(id, { ...known, from: had + 1 });
      else if (had < last) debts.set(id, { from: had + 1, last, sinceMs: nowMs });
    };
    // A member that has acknowledged nothing is owed the messages since it has appeared.
    const guessFor = (id: NodeId) => (this.debts.get(id)?.from ?? this.checked.next) - 1;
    for (const [id, had] of host.absent.awaitedIn(stream))
      add(id, had ?? guessFor(id), log.next - 1);
    for (const sender of host.staying) {
      const { id } = sender.channel.neighbor;
      const had = sender.held.get(stream)?.last ?? guessFor(id);
      add(id, had, (sender.selection?.untoldFrom ?? log.next) - 1);
    }
    return debts;
  }

  /** @returns whether the keepers have all that the members may need. */
  private keep(late: ReadonlyMap<NodeId, Debt>, nowMs: number): boolean {
    const { stream, host } = this;
    const { key, log } = stream;
    const { limits, settings } = host.context;
    const from = Math.max(log.first, Math.min(...[...late.values()].map((one) => one.from)));
    const prompt = host.staying.filter(({ channel }) => !late.has(channel.neighbor.id));
    const others = chooseKeepers(prompt, stream, limits.keepersMax);
    const former = this.chosen.filter((one) => prompt.includes(one));
    this.chosen = [...new Set([...former, ...others])].slice(0, limits.keepersMax);
    // A keeper gets nothing new while it fetches, and eviction could overtake it under heavy load.
    const isCalm = log.offset - this.checked.offset < settings.retentionBytes / 64;
    const mayFetch = isCalm || log.bytesFrom(from) < settings.retentionBytes / 8;
    const behind = [...late.keys()].slice(0, limits.absentHoldersMax);
    for (const keeper of this.chosen) {
      keeper.sendWhole(nowMs + lingeringChecks * limits.keepCheckMs);
      keeper.channel.send({ type: 'keep', stream: key, from: mayFetch ? from : log.next, behind });
    }
    const isComplete = (one: Sender) =>
      !hasPassed(one, stream, from) && one.held.get(stream)?.last === log.next - 1;
    return this.chosen.every(isComplete);
  }
}
