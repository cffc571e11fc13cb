/** Moves the moment at a chosen speed while the page plays. */
import type { Session } from './session.js';

export const speeds = [0.001, 0.01, 0.1, 0.5, 1, 2, 10, 60] as const;

export class Player {
  speed = 1;
  private frame: number | undefined;

  constructor(
    private readonly session: Session,
    private readonly onChange: () => void,
  ) {}

  get isPlaying(): boolean {
    return this.frame !== undefined;
  }

  /** Whether the page plays or follows a live network. */
  get isMoving(): boolean {
    return this.isPlaying || (this.session.isFollowing && this.session.isLive);
  }

  toggle(): void {
    if (!this.isMoving) return this.play();
    this.pause();
    this.session.moveTo(this.session.atMs);
  }

  pause(): void {
    if (this.frame !== undefined) cancelAnimationFrame(this.frame);
    this.frame = undefined;
    this.onChange();
  }

  /** At the end it begins again. */
  private play(): void {
    const { session } = this;
    const { network } = session;
    if (network === undefined) return;
    if (session.atMs >= network.lastMomentMs && !session.isLive)
      session.moveTo(network.overview.startMs);
    let lastMs = performance.now();
    const tick = (): void => {
      const nowMs = performance.now();
      session.moveTo(session.atMs + (nowMs - lastMs) * this.speed);
      lastMs = nowMs;
      const goesOn = session.atMs < (session.network?.overview.endMs ?? 0);
      if (!goesOn && session.isLive) void session.follow();
      this.frame = goesOn ? requestAnimationFrame(tick) : undefined;
    };
    tick();
  }
}
