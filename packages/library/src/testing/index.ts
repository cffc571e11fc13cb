/** `hearsay/testing`: seeds and peers in a simulated network. See docs/guides/library.md. */
import { TestNetwork } from './test-network.js';
import type { Network, NetworkOptions } from './types.js';

export type * from './types.js';

/** Creates an empty network in memory, with a virtual clock. Throws a `ConfigError`. */
export function createNetwork(options: NetworkOptions = {}): Network {
  return new TestNetwork(options);
}
