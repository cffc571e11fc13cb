/** Tells a peer that is the only member from one that cannot reach the others. */

import type { NodeId } from '@hearsay/common/address';
import { sharedAddressRemedy } from '@hearsay/common/reasons';
import type { MessagingService } from '@hearsay/service/service';
import { failureAt } from '../liveness/refusals.js';
import type { Peer } from '../peer.js';
import type { UnusableNames } from './unusable-names.js';

type PeerWithService = Peer & {
  readonly service: MessagingService;
  readonly unusableNames: UnusableNames;
  readonly siblings: readonly NodeId[];
};

/** A peer without neighbors is the first member if its seeds and contacts name no other peer. */
export function whyNotFirst(peer: PeerWithService): string | undefined {
  const { isJoining, registeredSeeds, needed = 0, contacts } = peer.discovery;
  if (isJoining === true) return 'this peer is still looking for other peers';
  const registered = registeredSeeds.length;
  if (registered < needed)
    return `this peer has no neighbor, and ${registered} of ${needed} needed seeds answer`;
  if (contacts?.isAnswered === false)
    return 'this peer has no neighbor, and the name server has not answered';
  const { problem } = peer.unusableNames;
  if (problem !== undefined) return `this peer has no neighbor, and ${problem}`;
  const [expected] = peer.service.members.withoutEnded(contactsOf(peer));
  if (expected === undefined) return undefined;
  const failure = peer.context.connectFailures.get(expected) ?? 'no answer';
  const why = 'this peer has no neighbor, and cannot connect to a peer that it expects';
  if (failure !== 'self' && failure !== 'duplicate') return `${why} (${failure})`;
  return `${why} (${failure}): if two peers have one address, ${sharedAddressRemedy}`;
}

export function areAllDown(peer: PeerWithService): boolean {
  const { isJoining, contacts } = peer.discovery;
  if (isJoining === true || contacts?.isAnswered === false) return false;
  if (peer.unusableNames.problem !== undefined) return false;
  const ids = [...contactsOf(peer), ...peer.context.connectFailures.keys()];
  return ids.every((id) => failureAt(peer.context, id) === 'refused');
}

/** A way stands for the peer behind it, and a worker of this host may be gone for good. */
export function contactsOf({ discovery, context, siblings }: PeerWithService): readonly NodeId[] {
  const ids = discovery.contacts?.ids ?? discovery.knownPeers;
  const { ways, selfId } = context;
  if (ways.size + siblings.length === 0) return ids;
  const isGone = (id: NodeId) => siblings.includes(id) && failureAt(context, id) === 'refused';
  return ids.map((id) => ways.get(id)?.peer ?? id).filter((id) => id !== selfId && !isGone(id));
}
