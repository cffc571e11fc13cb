/** The public types of `hearsay/testing`. */
import type { Duration, Member, Peer, PeerOptions, Seed, SeedOptions } from '../types.js';
/** A node, its address, or its port at 127.0.0.1. The node must exist at the time of the fault. */
export type NodeName = Member | string | number;
export interface Conditions {
    /** Share of lost packets, 0 to 1. TCP sends them again, so there it is a delay. Default: 0. */
    readonly loss?: number | undefined;
    /** One-way delay of a packet, or its range. Default: 1 ms. */
    readonly delay?: Duration | readonly [min: Duration, max: Duration] | undefined;
}
export interface NetworkOptions extends Conditions {
    /** Random seed. The same seed, test and version of Hearsay give the same run. Default: 1. */
    readonly rng?: number | undefined;
    readonly partitions?: readonly PlannedPartition[] | undefined;
    readonly crashes?: readonly PlannedCrash[] | undefined;
}
export interface PlannedPartition {
    /** Time since the network was created. */
    readonly at: Duration;
    /** Default: until `heal`. */
    readonly for?: Duration | undefined;
    readonly nodes: readonly NodeName[];
    /** Default: all other nodes. */
    readonly from?: readonly NodeName[] | undefined;
}
export interface CrashOptions {
    /** As a power failure: other nodes see no connection close. Default: as `kill -9`. */
    readonly silent?: boolean | undefined;
}
export interface PlannedCrash extends CrashOptions {
    /** Time since the network was created. */
    readonly at: Duration;
    readonly node: NodeName;
}
/**
 * Time passes only while a promise of the network or of one of its nodes is pending. Listeners take
 * no virtual time. The network also works beside a test runner's fake timers, which real nodes do
 * not.
 *
 * It does not simulate the program's own timers and sockets, CPU time, the control socket, or the
 * TLS handshake. Keys, signatures and secrets are checked. Files that options name are real, but
 * `secretFile` and `ca` are read only at the start.
 */
export interface Network extends AsyncDisposable {
    readonly rng: number;
    /** Milliseconds since the network was created. */
    readonly elapsed: number;
    /**
     * Seeds get the ports 5001, 5002 and so on. They forward reports to each other, and vote
     * together, only if they are given `seeds`.
     */
    readonly createSeed: (options?: SeedOptions) => Promise<Seed>;
    /** Peers get the ports 6001, 6002 and so on, and by default all seeds created so far. */
    readonly createPeer: (options?: PeerOptions) => Promise<Peer>;
    /** The virtual `Date.now()`. */
    now(): number;
    /** Lets time pass. Rejects if a listener throws. */
    run(time: Duration): Promise<void>;
    /**
     * Lets time pass until the condition holds, which is checked after each event. Rejects with a
     * `TimeoutError` after `within`, by default 5 minutes.
     */
    runUntil(condition: () => unknown, options?: {
        readonly within?: Duration;
    }): Promise<void>;
    /** The virtual `setTimeout`. Returns a function that cancels it. */
    after(time: Duration, callback: () => void): () => void;
    /** The virtual `setInterval`. Returns a function that cancels it. */
    every(time: Duration, callback: () => void): () => void;
    /** Cuts nodes off from others; by default from all others, also those that start later. */
    partition(nodes: readonly NodeName[], from?: readonly NodeName[]): void;
    /** Ends all partitions. */
    heal(): void;
    /** Ends a node without a goodbye. A new node can take its port. */
    crash(node: NodeName, options?: CrashOptions): void;
    /**
     * Lets a node's machine sleep for a time, like a closed laptop. It answers nothing, its timers
     * stand still, and its wall clock is right when it wakes up. The call itself lets no time pass.
     */
    sleep(node: NodeName, time: Duration): void;
    setConditions(conditions: Conditions): void;
    /** A hash over all that the nodes have logged: runs with the same hash are the same. */
    traceHash(): string;
    /** Closes all nodes. Needed only if they write files, or to end `for await`. */
    close(): Promise<void>;
}
