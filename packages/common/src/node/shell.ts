/** How a peer runs the commands of its handlers. Listeners are never called from inside a call. */
export interface Shell {
  start(command: ShellCommand, listener: ShellListener): ShellProcess;
  /** A timer for the time limit. @returns a function that cancels it. */
  after(ms: number, callback: () => void): () => void;
}

export interface ShellCommand {
  /** Read by the shell, so it never contains text from other nodes. */
  readonly text: string;
  readonly variables: Readonly<Record<string, string>>;
  readonly input: Uint8Array;
  /** A private file that exists while the command runs, and the variable with its path. */
  readonly file?: { readonly variable: string; readonly content: Uint8Array } | undefined;
}

export type OutputStream = 'stdout' | 'stderr';

export interface ShellListener {
  /** @returns false if the rest of this stream can be discarded. */
  output(stream: OutputStream, bytes: Uint8Array): boolean;
  /** The last call. Background processes may run on. @param problem undefined for exit code 0. */
  ended(problem: string | undefined): void;
}

export interface ShellProcess {
  /** Ends the command with its process group, by force if necessary; `ended` follows. */
  end(): void;
  /** For a peer that exits now: asks the command to end, and waits for nothing. */
  abandon(): void;
}
