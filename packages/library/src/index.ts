/** `hearsay`: seeds and peers inside your own program. See docs/guides/library.md. */
import { PeerClient } from './connected-peer.js';
import { EmbeddedPeer } from './embedded-peer.js';
import { EmbeddedSeed } from './embedded-seed.js';
import { realEnvironment } from './real-environment.js';
import type {
  ConnectedPeer,
  ConnectOptions,
  Peer,
  PeerOptions,
  Seed,
  SeedOptions,
} from './types.js';

export * from './errors.js';
export type * from './types.js';

/** Starts a peer. Resolves when it has joined the network, or has found no other peer yet. */
export function createPeer(options: PeerOptions = {}): Promise<Peer> {
  return EmbeddedPeer.start(realEnvironment, options);
}

/** Connects to a peer that this user runs on this machine, as `hearsay members` does. */
export function connectPeer(options: ConnectOptions = {}): Promise<ConnectedPeer> {
  return PeerClient.connect(options);
}

/** Starts a seed, which tells peers about each other. Resolves when it listens. */
export function createSeed(options: SeedOptions = {}): Promise<Seed> {
  return EmbeddedSeed.start(realEnvironment, options);
}
