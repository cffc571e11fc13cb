/** How the nodes' processes ended, what they used, and what the lab typed at their terminals. */
import type { NodeName, RunEvent, RunEventOf } from '../../history/run-event.js';

/** The time in which a program exits after a typed command. */
const exitAfterCommandMs = 5_000;

export class Processes {
  /** Exits that neither the lab nor a typed command asked for, and exceeded limits. */
  readonly crashes: (RunEventOf<'ended'> | RunEventOf<'exceeded'>)[] = [];
  private readonly loads = new Map<NodeName, RunEventOf<'load'>[]>();
  private readonly typedLines: RunEventOf<'typed'>[] = [];

  apply(event: RunEvent): void {
    if (event.kind === 'typed') this.typedLines.push(event);
    else if (event.kind === 'exceeded' || (event.kind === 'ended' && !event.asked)) {
      const { node, atMs } = event;
      if (this.linesTypedAt(node, atMs - exitAfterCommandMs) === 0) this.crashes.push(event);
    } else if (event.kind === 'load') {
      const loads = this.loads.get(event.node);
      if (loads === undefined) this.loads.set(event.node, [event]);
      else loads.push(event);
    }
  }

  loadsOf(node: NodeName): readonly RunEventOf<'load'>[] {
    return this.loads.get(node) ?? [];
  }

  /**
   * The number of lines typed at a node. A typed command may make a program do anything, even exit.
   */
  linesTypedAt(node: NodeName, fromMs: number, toMs = Number.POSITIVE_INFINITY): number {
    return this.typedLines.filter(
      (line) => line.node === node && line.atMs >= fromMs && line.atMs <= toMs,
    ).length;
  }
}
