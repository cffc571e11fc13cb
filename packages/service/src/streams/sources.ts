/**
 * What the sources of this peer mean for a neighbor that takes streams from here: whether this peer
 * still seeks a stream, and whether it can fetch the messages before its log.
 */

import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Note, StreamKey } from '../wire/stream-message.js';
import type { AbsentMembers } from './absent-members.js';
import type { KnownStream } from './source.js';
import type { Stream } from './stream.js';

export class Sources {
  constructor(
    private readonly context: ServiceContext,
    private readonly known: ReadonlyMap<StreamKey, KnownStream>,
    private readonly absent: AbsentMembers,
  ) {}

  /** @param due may have been forgotten and opened again, and must not take back a newer note. */
  noteOf(due: Stream, link: Link): Note {
    const { stream = due, source } = this.known.get(due.key) ?? {};
    // A source skips the messages that a note names, which would end a backfill.
    if (source?.olderFrom(link)) return [stream.key, stream.log.first, 0, false];
    return stream.noteOf(source?.current === undefined && stream.kind !== 'own');
  }

  /**
   * Fetches the messages from `since` up to the log, unless this peer has evicted them, since they
   * would go again. @returns false if that cannot be done.
   */
  backfill(stream: Stream, mayAsk: (link: Link) => boolean, since: number): boolean {
    const source = this.known.get(stream.key)?.source;
    const { before, first } = stream.log;
    if (source === undefined || before === 'evicted' || since >= first) return false;
    // Outside of a mesh, the way to the messages may lead through several peers that joined late.
    const isMesh = this.context.peer.settings.overlay === 'mesh';
    const searches = !isMesh && this.awaitsOlder(stream);
    return source.backfill({ mayAsk, since, searches });
  }

  /** Whether this peer waits for the author's messages before its log. A closing peer does not. */
  awaitsOlder(stream: Stream): boolean {
    return !this.context.isClosing && this.authorMayHave(stream, stream.log.first);
  }

  /** Whether the author may still run, and may have the messages just before `next`. */
  authorMayHave(stream: Stream, next: number): boolean {
    const { log } = stream;
    const { runtime, settings, limits } = this.context.peer;
    // Outside of a mesh a relay has all later messages, which must not expire during the wait.
    const relayWaitMs = Math.min(limits.relayWaitMs, settings.retentionMs / 2);
    const waitMs = settings.overlay === 'mesh' ? settings.retentionMs : relayWaitMs;
    const isAwaited = log.before === 'passed' && runtime.monotonicMs() - log.evictedMs < waitMs;
    if (next <= log.first && !isAwaited) return false;
    return stream.kind === 'own' || !this.absent.hasAuthorEnded(stream);
  }
}
