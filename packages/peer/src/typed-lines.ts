/**
 * Holds typed messages back while the allowance for publishing is used up, as when a program writes
 * many lines at once. `/leave` and `/quit` wait behind them; other commands do not.
 */
import type { Timer } from '@hearsay/common/node/timers';
import { pluralize } from '@hearsay/common/pluralize';
import { parseCommand } from './console/command-parser.js';
import type { PeerContext } from './context.js';
import type { PublishAllowance } from './publish-allowance.js';

/** With up to a kilobyte each, they take as much memory as the large messages of a peer. */
const waitingLinesMax = 65_536;

export class TypedLines {
  private readonly waiting: { readonly line: string; readonly isMessage: boolean }[] = [];
  private timer: Timer | undefined;

  constructor(
    private readonly context: PeerContext,
    private readonly allowance: PublishAllowance,
    private readonly handle: (line: string) => void,
  ) {}

  enter(line: string): void {
    const { limits, runtime } = this.context;
    const command = parseCommand(line);
    // The console refuses a longer text.
    const isMessage = command.kind === 'gossip' && command.text.length <= limits.messageBytesMax;
    if (!isMessage && command.kind !== 'leave' && command.kind !== 'quit') return this.handle(line);
    if (isMessage && this.waiting.length >= waitingLinesMax) {
      return runtime.print([`not sent: ${waitingLinesMax} lines wait already; write more slowly`]);
    }
    this.waiting.push({ line, isMessage });
    this.handleAllowed();
    if (!isMessage && this.waiting.length > 1) {
      runtime.print([`${this.backlogText()}; then the peer ends, or at once with Ctrl-C`]);
    }
  }

  /** Gives up the waiting messages, since the peer ends. */
  stop(): void {
    if (this.waiting.some(({ isMessage }) => isMessage)) {
      this.context.runtime.print([`not sent: the peer ends while ${this.backlogText()}`]);
    }
    this.waiting.length = 0;
  }

  private handleAllowed(): void {
    const { timers, runtime } = this.context;
    for (let [next] = this.waiting; next !== undefined; [next] = this.waiting) {
      if (next.isMessage && !this.allowance.take()) {
        this.timer ??= timers.create(() => this.handleAllowed());
        return this.timer.set(runtime.monotonicMs() + this.allowance.delayMs);
      }
      this.waiting.shift();
      this.handle(next.line);
    }
  }

  private backlogText(): string {
    const count = this.waiting.filter(({ isMessage }) => isMessage).length;
    const rate = `${this.allowance.perSecond} a second (--publish-rate)`;
    return `the queue holds ${pluralize(count, 'typed message')}, and the peer sends ${rate}`;
  }
}
