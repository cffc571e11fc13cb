/** Gossip with `--diffusion`, which holds each copy back for a random time. */
import type { PeerContext } from '../../context.js';
import { Gossip, type GossipParts } from '../../gossip/gossip.js';
import type { GossipTarget, OutgoingMessage } from '../../gossip/gossip-target.js';
import type { Diffusion } from './diffusion.js';

export class DiffusingGossip extends Gossip {
  constructor(
    context: PeerContext,
    parts: GossipParts,
    lastNumber: number | undefined,
    private readonly diffusion: Diffusion,
  ) {
    super(context, parts, lastNumber);
  }

  protected override sendToTargets(message: OutgoingMessage): number {
    if (message.isOwn) this.diffusion.chooseStemRelay([...this.targets.list()]);
    return super.sendToTargets(message);
  }

  /** A copy that waits counts as sent. */
  protected override send(target: GossipTarget, message: OutgoingMessage): boolean {
    // No message names its author, because naming only other authors would reveal the own ones.
    return this.diffusion.schedule(target, { ...message, author: undefined });
  }

  /** A copy that still waits for this neighbor is no longer needed. */
  protected override recordCopy(text: string, neighbor: GossipTarget | undefined): void {
    super.recordCopy(text, neighbor);
    if (neighbor === undefined) return;
    const unsent = this.diffusion.markReceived(neighbor, text);
    if (unsent === undefined) return;
    this.sent -= 1;
    this.parts.messages.history.removeRecipient(unsent.historyRow, neighbor.id);
    this.parts.messages.addNote(text, neighbor.id, 'sent a copy');
  }

  override flush(): void {
    super.flush();
    this.diffusion.flush();
  }
}
