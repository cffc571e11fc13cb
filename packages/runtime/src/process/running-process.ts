/** How a process ended. `code` is null if a signal ended it. */
export interface ExitStatus {
  readonly code: number | null;
  readonly signal: NodeJS.Signals | null;
  /** Milliseconds since the epoch. */
  readonly wallMs: number;
}

/** What every process that the lab starts can do: be suspended, resumed, killed and ended. */
export abstract class RunningProcess {
  /** Set once the process has exited. */
  exit: ExitStatus | undefined;
  isSuspended = false;
  /** Resolves when the process has exited and its output is read. */
  abstract readonly exited: Promise<ExitStatus>;

  /** @param graceMs time to exit after SIGTERM, before SIGKILL follows. */
  constructor(private readonly graceMs: number) {}

  protected abstract signal(signal: NodeJS.Signals): void;

  kill(): void {
    this.signal('SIGKILL');
  }

  suspend(): void {
    this.isSuspended = true;
    this.signal('SIGSTOP');
  }

  resume(): void {
    this.signal('SIGCONT');
    this.isSuspended = false;
  }

  /** SIGTERM, then SIGKILL if the process does not exit in time. */
  async end(): Promise<ExitStatus> {
    if (this.exit !== undefined) return this.exit;
    // A suspended process would handle SIGTERM only after SIGCONT.
    this.signal(this.isSuspended ? 'SIGKILL' : 'SIGTERM');
    const timer = setTimeout(() => this.kill(), this.graceMs);
    const exit = await this.exited;
    clearTimeout(timer);
    return exit;
  }
}
