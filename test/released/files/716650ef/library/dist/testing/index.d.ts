import type { Network, NetworkOptions } from './types.js';
export type * from './types.js';
/** Creates an empty network in memory, with a virtual clock. Throws a `ConfigError`. */
export declare function createNetwork(options?: NetworkOptions): Network;
