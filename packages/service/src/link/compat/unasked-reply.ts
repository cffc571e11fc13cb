/**
 * A node of 0.1.2 takes only a liveness reply for a sign of life, but does not check whether it
 * has asked for it. So it gets further replies while its requests or the true replies may wait
 * behind data.
 */

import { addressOf } from '@hearsay/common/address';
import type { Neighbor } from '@hearsay/common/node/service';
import { encodeLivenessReply } from '@hearsay/common/protocol/codec';
import { formatTimestamp } from '@hearsay/common/protocol/message';
import type { HostContext } from '../../host-context.js';

/** A reply follows this much data, which takes a second at 64 kbit/s. */
export const bytesPerReply = 8_192;

export function sendUnaskedReply({ runtime, self }: HostContext, neighbor: Neighbor): void {
  const request = { timestamp: formatTimestamp(runtime.wallMs()), ...addressOf(neighbor.id) };
  neighbor.forwardByConnection(encodeLivenessReply(request, self, 'ports'));
}
