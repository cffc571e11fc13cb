import type { ConnectedPeer, ConnectOptions, Peer, PeerOptions, Seed, SeedOptions } from './types.js';
export * from './errors.js';
export type * from './types.js';
/** Starts a peer. Resolves when it has joined the network, or has found no other peer yet. */
export declare function createPeer(options?: PeerOptions): Promise<Peer>;
/** Connects to a peer that this user runs on this machine, as `hearsay members` does. */
export declare function connectPeer(options?: ConnectOptions): Promise<ConnectedPeer>;
/** Starts a seed, which tells peers about each other. Resolves when it listens. */
export declare function createSeed(options?: SeedOptions): Promise<Seed>;
