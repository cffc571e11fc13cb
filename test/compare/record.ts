/** What one run of a program has achieved. Each achievement has the same name in every run. */

export interface Achievement {
  readonly kind: 'message' | 'call' | 'state';
  /** Virtual time since the start of the run. */
  readonly atMs: number;
  /** When the program published the message or made the call. */
  readonly beganAtMs: number;
  /** How long the program has waited for it, not counting its work on earlier messages. */
  readonly waitedMs: number;
}

export class RunRecord {
  /** When the peer of each life has ended, by names such as `alice#2`. */
  readonly endedAtMs = new Map<string, number>();
  /** In the order of their times. */
  readonly achievements = new Map<string, Achievement>();
  /** Why an achievement is missing, if the run knows that. */
  readonly failures = new Map<string, string>();
  /** The time at which each text was given to `publish`. */
  readonly publishedAtMs = new Map<string, number>();
  /** The lives that were killed in the middle of their work. */
  readonly killedAtWork = new Set<string>();
  /** All that has happened, for people. */
  readonly story: string[] = [];

  constructor(readonly nowMs: () => number) {}

  achieve(
    name: string,
    kind: Achievement['kind'],
    beganAtMs = this.nowMs(),
    busyUntilMs = 0,
  ): void {
    if (this.achievements.has(name)) return;
    const atMs = this.nowMs();
    const waitedMs = atMs - Math.max(beganAtMs, busyUntilMs);
    this.achievements.set(name, { kind, atMs, beganAtMs, waitedMs });
    this.failures.delete(name);
    this.tell(name);
  }

  tell(text: string): void {
    this.story.push(`${(this.nowMs() / 1000).toFixed(3).padStart(8)} s  ${text}`);
  }
}
