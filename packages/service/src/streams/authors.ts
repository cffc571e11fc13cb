/** Tells a stream's author from a later process that has taken its address. */

import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { Stream } from './stream.js';

/**
 * Who the neighbor at a stream's address is. A successor is a process that has started after the
 * stream's messages. That is unknown until this peer has both times. A slow clock makes a start
 * seem later, so an author also names its stream when it connects.
 */
export function processAt(
  links: Links,
  { author, facts, key }: Stream,
): 'author' | 'successor' | 'unknown' {
  const link = links.to(author);
  if (link?.ownStream === key) return 'author';
  const startMs = link?.start?.earliestMs;
  const activeMs = Math.max(facts.activeMs, facts.beganMs ?? -Infinity);
  if (startMs === undefined || activeMs === -Infinity) return 'unknown';
  return activeMs < startMs ? 'successor' : 'author';
}

export function linkToAuthorOf(links: Links, stream: Stream): Link | undefined {
  return processAt(links, stream) === 'author' ? links.to(stream.author) : undefined;
}
