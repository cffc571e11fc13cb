/** What the parts of one node share. */
import type { Address } from '../address.js';
import type { Limits } from '../limits.js';
import type { Random } from '../random.js';
import type { Connections } from './connections.js';
import type { RateLimitedLog } from './rate-limited-log.js';
import type { Runtime } from './runtime.js';
import type { Timers } from './timers.js';

export interface NodeContext {
  readonly runtime: Runtime;
  readonly timers: Timers;
  readonly connections: Connections;
  readonly log: RateLimitedLog;
  readonly random: Random;
  readonly limits: Limits;
  /** The address that this node advertises. */
  readonly self: Address;
}
