/**
 * What the conformance suites need from the environment of a runtime: a way to start nodes, plain
 * sockets that talk to them, and a way to wait.
 */
import type { Address } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { Node, Runtime } from '@hearsay/common/node/runtime';

/** A plain socket that a test controls. */
export interface HarnessSocket {
  send(data: string | Uint8Array): void;
  /** Half-close. */
  end(): void;
  reset(): void;
  pause(): void;
  resume(): void;
  readonly receivedBytes: Buffer;
  readonly open: boolean;
  readonly ended: boolean;
  readonly closed: boolean;
  readonly failed: string | undefined;
}

export interface RuntimeHarness {
  /** The fingerprint of all nodes and sockets, if connections are encrypted. */
  readonly fingerprint?: Fingerprint | undefined;
  /** A local address at which no process listens. */
  unusedAddress(): Promise<Address>;
  /** Starts a node. Resolves with its address when `start` has been called. */
  spawn(make: (runtime: Runtime) => Node, secrets?: readonly string[]): Promise<Address>;
  /** Replaces the secrets of a node that was started with some. */
  changeSecrets(address: Address, secrets: readonly string[]): void;
  /** Dials with a plain socket. */
  connect(to: Address): HarnessSocket;
  /** Waits until the condition holds; throws after a timeout. */
  until(condition: () => boolean): Promise<void>;
  /** Suspends the node's process for a while; packets still travel. */
  pauseProcess(address: Address, durationMs: number): void;
  /** Ends all nodes and sockets. */
  close(): Promise<void>;
}
