/** A connection to the control socket: what the socket and the pure session ask of each other. */

export interface ControlChannel {
  /** Returns false if the buffer is full: wait for `drained`. */
  write(bytes: Uint8Array): boolean;
  /** Closes the connection after the written bytes. */
  end(): void;
}

export interface ControlListener {
  received(chunk: Uint8Array): void;
  drained(): void;
  /** The client sends no more, but may still read. */
  ended(): void;
  closed(): void;
}
