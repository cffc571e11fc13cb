/** Where the nodes of the library run: on this machine, or in a simulated network. */
import type { Server } from 'node:net';
import type { Address, NodeRole } from '@hearsay/common/address';
import type { LogRecord } from '@hearsay/common/log/records';
import type { Node } from '@hearsay/common/node/runtime';
import type { Machine } from '@hearsay/runtime/machine';
import type { bindHttp, NodeSetup } from '@hearsay/runtime/node-setup';
import type { serveControl } from '@hearsay/service/cli/serve-control';

export interface Environment {
  machine(warn: Machine['warn'], signal: AbortSignal | undefined): Machine;
  /** The seeds of a node whose options name none; undefined for those of config.txt. */
  defaultSeeds(role: NodeRole): readonly string[] | undefined;
  /** Listens and starts the node. Rejects with a `StartError`. */
  start<N extends Node>(setup: NodeSetup<N>, listener: NodeListener): Promise<RunningNode<N>>;
  /** Whether other workers of `node:cluster` may run the same code. Simulated nodes have none. */
  isClusterWorker?(): Promise<boolean>;
  /** Simulated nodes serve no HTTP. */
  readonly bindHttp?: typeof bindHttp;
  monotonicMs(): number;
  wallMs(): number;
  /** Resolves when the condition holds (true) or the time is over (false). */
  waitUntil(condition: () => boolean, withinMs: number): Promise<boolean>;
  /** Runs a virtual clock until the condition holds. Giving the same function again is free. */
  passTimeUntil?(condition: () => boolean): void;
  /** A virtual clock stands still until the work is done. */
  waitForDisk<T>(work: Promise<T>): Promise<T>;
  /**
   * Runs code of the user soon and in order, outside of the node's own calls. So a listener can
   * call the node, and its exception cannot leave the node half updated. The callback does not
   * inherit the caller's asynchronous context.
   * @param isUrgent whether it needs no turn of the event loop while the node catches up.
   */
  defer(callback: () => void, isUrgent?: boolean): void;
  /** Runs a callback when no microtask is left, before any deferred one. */
  readonly afterPromises: (callback: () => void) => void;
}

export interface NodeListener {
  /** This is called before the first record. If it throws, the start fails. */
  listening(ownAddress: Address, port: number): void;
  record(record: LogRecord): void;
  /** A test has killed the simulated process. */
  crashed(): void;
}

export interface RunningNode<N> {
  readonly node: N;
  readonly hasExited: boolean;
  /** Opens a control socket. Simulated nodes have none. */
  serveControl?(peer: Parameters<typeof serveControl>[1]): ReturnType<typeof serveControl>;
  serveEntrance?(server: Server): void;
  /** Ends the turn at once, and writes to the sockets. Simulated nodes have none. */
  readonly endTurn?: () => void;
  /** Frees the sockets after the node's exit. */
  release(): Promise<void>;
}
