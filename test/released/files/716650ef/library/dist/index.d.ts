import type { ConnectedPeer, ConnectOptions, Peer, PeerOptions, Seed, SeedOptions } from './types.js';
export * from './errors.js';
export type * from './types.js';
/**
 * Starts a peer. Resolves within about 3 seconds, when the peer has its first neighbors or has
 * found none. If its seeds or peers are down, it emits a `warning` and keeps trying. Add listeners
 * before your next `await`, so that they also get the events of the start.
 */
export declare function createPeer(options?: PeerOptions): Promise<Peer>;
/**
 * Connects to the control socket of a peer that this user runs on this machine, as `hearsay
 * members` does. The `peer` command has such a socket by default, and `createPeer` with `control:
 * 'on'`. Both sides read the folder of the sockets from `HEARSAY_CONTROL_DIR`, if set.
 */
export declare function connectPeer(options?: ConnectOptions): Promise<ConnectedPeer>;
/**
 * Starts a seed, which tells peers about each other. It listens at `port`, or else at the first
 * address of `seeds` that is free on this machine, and then resolves. With `port: 0`, or without
 * `seeds` and a config.txt, it is the only seed.
 */
export declare function createSeed(options?: SeedOptions): Promise<Seed>;
