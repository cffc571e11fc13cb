/**
 * Glues two gossip messages that a peer of the program has generated: the proxy holds back the
 * first on all links of that peer, and writes it together with the next. Unlike imitated messages,
 * these are certain to be valid and new.
 */

import type { MessageId, NodeName } from '@hearsay/grader/history/run-event';
import type { CompleteMessage } from '../../adapters/message-splitter.js';
import type { EventRecorder } from '../event-recorder.js';
import type { ProxyNetwork } from '../proxy/proxy-network.js';

export class GossipGlue {
  /** The messages to glue, and the link on which the first was seen. */
  readonly ids: MessageId[] = [];
  private link: { readonly from: NodeName; readonly to: NodeName } | undefined;

  /** @param seenIds the messages that the proxy has forwarded, with their first senders. */
  constructor(
    private readonly proxy: ProxyNetwork,
    private readonly recorder: EventRecorder,
    private readonly seenIds: ReadonlyMap<MessageId, NodeName>,
  ) {}

  /**
   * Whether a piece has one of the two messages, which it chooses as they come. If the timers of
   * two peers fire together, a peer's own message always shares its piece with a forwarded one.
   */
  takes(from: NodeName, to: NodeName, text: string): boolean {
    const messages = this.proxy.splitterFor({ from: 'peer', to: 'peer' })?.split(text) ?? [];
    const isAllGossip = messages.every(({ parsed }) => parsed.kind === 'gossip');
    return isAllGossip && messages.some((message) => this.takesMessage(from, to, message));
  }

  private takesMessage(from: NodeName, to: NodeName, message: CompleteMessage): boolean {
    const { proxy, ids } = this;
    if (message.parsed.kind !== 'gossip') return false;
    const { id, author } = message.parsed;
    if (ids.includes(id)) return from === this.link?.from;
    // Some programs put a new time into a message that they forward.
    const isOwn = ((author && proxy.nameOf(author)) ?? from) === from && !this.seenIds.has(id);
    if (ids.length === 2 || !isOwn || !from.startsWith('peer')) return false;
    // The first piece of a connection is never held back, so a peer's first message does not do.
    if (![...this.seenIds.values()].includes(from)) return false;
    this.link ??= { from, to };
    if (from !== this.link.from || to !== this.link.to) return false;
    ids.push(id);
    this.recorder.add({ kind: 'offered', node: from, id, text: message.text });
    return true;
  }
}
