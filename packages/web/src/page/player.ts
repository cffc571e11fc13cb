/**
 * Moves the moment while the page plays: at a speed, or from hop to hop of the selected message.
 */
import type { Spread } from '../model/spread.js';
import type { Session } from './session.js';

export const speeds = [0.001, 0.01, 0.1, 0.5, 1, 2, 10, 60] as const;

/** Each hop gets an equal part of it, since a late one would leave the others no time. */
const spreadMs = 4_000;

export const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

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

  toggle(): void {
    if (this.isPlaying) this.pause();
    else this.play();
  }

  pause(): void {
    if (this.frame !== undefined) cancelAnimationFrame(this.frame);
    this.frame = undefined;
    this.onChange();
  }

  /** At the end it begins again. */
  play(): void {
    const { session } = this;
    const { network, spread } = session;
    if (network === undefined) return;
    this.pause();
    const advance = spread === undefined ? this.atSpeed() : this.alongHops(spread);
    let lastMs = performance.now();
    const tick = (): void => {
      const nowMs = performance.now();
      const goesOn = advance(nowMs - lastMs);
      lastMs = nowMs;
      this.frame = goesOn ? requestAnimationFrame(tick) : undefined;
      this.onChange();
    };
    tick();
  }

  private atSpeed(): (elapsedMs: number) => boolean {
    const { session } = this;
    const { network } = session;
    if (network !== undefined && session.atMs >= network.lastMomentMs)
      session.moveTo(network.overview.startMs);
    return (elapsedMs) => {
      const { endMs = 0, isLive = false } = session.network?.overview ?? {};
      session.moveTo(session.atMs + elapsedMs * this.speed);
      if (session.atMs >= endMs && isLive) void session.follow();
      return session.atMs < endMs;
    };
  }

  private alongHops({ hops }: Spread): (elapsedMs: number) => boolean {
    const times = hops.map(({ shownMs }) => shownMs);
    const last = times.length - 1;
    let place = Math.max(0, times.findIndex((atMs) => atMs > this.session.atMs) - 1);
    return (elapsedMs) => {
      place = Math.min(last, place + (elapsedMs * last) / spreadMs);
      const fromMs = times[Math.floor(place)] as number;
      const toMs = times[Math.ceil(place)] as number;
      this.session.moveTo(fromMs + (toMs - fromMs) * (place % 1));
      return place < last;
    };
  }
}
