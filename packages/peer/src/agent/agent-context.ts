/** What the parts of the agent have in common. */
import type { NodeId } from '@hearsay/common/address';
import type { SignedText, Signer } from '@hearsay/common/signatures';
import type { PeerContext } from '../context.js';
import type { Neighbor } from '../neighbors/neighbor.js';
import type { AgentEvent } from './types.js';

export interface AgentContext {
  readonly peer: PeerContext;
  /** The neighbors that offer the extension. */
  readonly partners: ReadonlySet<Neighbor>;
  /** Only a peer with TLS signs its texts. */
  readonly signer: Signer | undefined;
  readSigned(text: string): SignedText | undefined;
  emit(event: AgentEvent): void;
  /** @param isSevere bans the neighbor at once. */
  recordOffence(neighbor: Neighbor | undefined, reason: string, isSevere?: boolean): void;
}

export function signed({ signer }: AgentContext, text: string): string {
  return text + (signer?.sign(text) ?? '');
}

/** Says why a text cannot be from its author, if so. A neighbor that sends a forgery is banned. */
export function forgeryReason(
  context: AgentContext,
  text: string,
  author: NodeId,
  neighbor: Neighbor,
): string | undefined {
  if (context.signer === undefined) return undefined;
  const proof = context.readSigned(text);
  if (proof?.isGenuine() !== true) {
    context.recordOffence(neighbor, 'forged messages', true);
    return 'signature missing or wrong';
  }
  const isOwnKey = context.peer.knownKeys.maySignFor(author, proof.signer);
  return isOwnKey ? undefined : 'signed by another peer';
}

/** Sends a line to all partners but some. @returns those that it was sent to. */
export function sendToPartners(
  { partners }: AgentContext,
  text: string,
  isSkipped: (neighbor: Neighbor) => boolean = () => false,
): NodeId[] {
  const sentTo: NodeId[] = [];
  for (const neighbor of partners) {
    if (!isSkipped(neighbor) && neighbor.forwardByConnection(text)) sentTo.push(neighbor.id);
  }
  return sentTo;
}
