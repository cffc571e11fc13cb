/**
 * Decides whether a peer may run in a network that strangers can join. The assignment's peer may,
 * because classic programs must join it. A service needs a secret, an authority or `--open` before
 * other machines can reach it, and stays on loopback without them.
 */
import { closedBy } from '@hearsay/common/options/node-options';
import type { PeerValues } from './options.js';

export const accessRemedies =
  'close the network with --secret-file (or HEARSAY_SECRET), or admit everyone with --open';

/** Whether the user has said who may join: the holders of a secret or certificate, or everyone. */
export function hasAccessRule(values: PeerValues): boolean {
  return values.open || closedBy(values) !== undefined;
}

export function mustStayLocal(values: PeerValues): boolean {
  return (values.preset === 'lan' || values.on.length > 0) && !hasAccessRule(values);
}

/** @param remote the address in the options that leads to other machines. */
export function exposureProblem({ on }: PeerValues, remote: string): string {
  const harm = on.length > 0 ? 'run its handlers' : 'read and change its data';
  const risk = `anyone who can reach this peer could ${harm}`;
  return `${remote} is not a loopback address, so ${risk}: ${accessRemedies}`;
}

/** A handler does not inherit the secret, which a script that restarts a peer easily overlooks. */
export function handlerProblem(values: PeerValues): string | undefined {
  if (hasAccessRule(values)) return undefined;
  const cause = 'a handler of a closed network has started this peer, and passes no secret on';
  return `${cause}: ${accessRemedies}`;
}
