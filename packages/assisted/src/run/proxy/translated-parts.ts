/** Finds the parts of a piece whose addresses are translated, if gossip must keep its bytes. */

import type { CompleteMessage } from '../../adapters/message-splitter.js';

export interface Part {
  /** It is forwarded as it is. */
  readonly kept: string;
  /** It follows the kept text. */
  readonly translated: string;
}

/**
 * Only whole messages other than gossip are translated, since a fragment may belong to gossip.
 *
 * @param messages the messages that end in this text.
 */
export function partsKeepingGossip(text: string, messages: readonly CompleteMessage[]): Part[] {
  let rest = text;
  const parts = messages.flatMap(({ raw, parsed }) => {
    const at = parsed.kind === 'gossip' ? -1 : rest.indexOf(raw);
    if (at < 0) return [];
    const kept = rest.slice(0, at);
    rest = rest.slice(at + raw.length);
    return { kept, translated: raw };
  });
  return [...parts, { kept: rest, translated: '' }];
}
