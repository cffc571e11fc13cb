/** The context that the peer offers, with the service's own limits added. */

import { withDefaults } from '@hearsay/common/limits';
import type { OfferedContext } from '@hearsay/common/node/service';
import { SERVICE_LIMITS, type ServiceLimits } from './limits.js';

export interface HostContext extends OfferedContext {
  readonly limits: ServiceLimits;
}

export function hostContextOf(offered: OfferedContext): HostContext {
  // With a spread, V8 would give each peer's context a shape of its own.
  return {
    runtime: offered.runtime,
    timers: offered.timers,
    connections: offered.connections,
    lookups: offered.lookups,
    health: offered.health,
    log: offered.log,
    random: offered.random,
    limits: withDefaults(SERVICE_LIMITS, offered.limits),
    settings: offered.settings,
    self: offered.self,
    selfId: offered.selfId,
    peerStore: offered.peerStore,
  };
}
