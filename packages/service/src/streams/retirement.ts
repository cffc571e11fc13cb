/**
 * Lets the stream of a former member cost next to nothing. A newcomer is told of older streams only
 * so that it can pass their positions on to a member that is away. In a mesh, a peer sees when all
 * members have come to the end of a stream. It then *retires* the stream: it forgets what each
 * neighbor has of it, and names it only to those that are old enough or want the history.
 */

import type { Timer } from '@hearsay/common/node/timers';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import type { AbsentMembers } from './absent-members.js';
import { linkToAuthorOf } from './authors.js';
import type { Sender } from './sender.js';
import type { Senders } from './senders.js';
import type { KnownStream } from './source.js';
import type { StreamTable } from './stream-table.js';

export class Retirement {
  private readonly timer: Timer;

  constructor(
    private readonly context: ServiceContext,
    private readonly links: Links,
    private readonly senders: Senders,
    private readonly table: StreamTable,
    private readonly absent: AbsentMembers,
  ) {
    this.timer = context.peer.timers.create(() => this.check());
  }

  /** This follows the loss of a neighbor. The members then tell each other their positions. */
  checkSoon(): void {
    const { settings, limits } = this.context.peer;
    if (settings.overlay === 'mesh' && !this.timer.isSet) this.timer.after(limits.stallMs);
  }

  private check(): void {
    const { neighbors, isClosing } = this.context;
    const senders = this.senders.all;
    const ended = this.table.active().filter(({ stream }) => !linkToAuthorOf(this.links, stream));
    if (ended.length === 0 || isClosing || senders.length !== [...neighbors.ids()].length) return;
    if (this.absent.areAnyBesides()) return;
    for (const known of ended) {
      if (!isComplete(known, senders)) continue;
      this.table.retire(known);
      for (const sender of senders) sender.retire(known.stream);
    }
  }
}

function isComplete({ stream, source }: KnownStream, senders: readonly Sender[]): boolean {
  const last = stream.log.next - 1;
  const needsNothing = ({ held, link: { start } }: Sender) =>
    (held.get(stream)?.last ?? 0) >= last ||
    stream.facts.activeMs < (start?.earliestMs ?? -Infinity);
  return last >= source.knownLast && !source.isBackfilling && senders.every(needsNothing);
}
