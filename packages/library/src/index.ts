/** `hearsay`: seeds and peers inside your own program. See docs/API.md. */
import { EmbeddedPeer } from './embedded-peer.js';
import { EmbeddedSeed } from './embedded-seed.js';
import { realEnvironment } from './real-environment.js';
import type { Peer, PeerOptions, Seed, SeedOptions } from './types.js';

export * from './errors.js';
export type * from './types.js';

/** Starts a peer. Resolves when it has joined the network, or has found no other peer yet. */
export function createPeer(options: PeerOptions = {}): Promise<Peer> {
  return EmbeddedPeer.start(realEnvironment, options);
}

/** Starts a seed, which tells peers about each other. Resolves when it listens. */
export function createSeed(options: SeedOptions = {}): Promise<Seed> {
  return EmbeddedSeed.start(realEnvironment, options);
}
