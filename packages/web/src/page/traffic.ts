/**
 * Shows gossip as dots that travel over the map. The dots have a canvas of their own, so the map
 * is not drawn again for each frame.
 */
import { pluralize } from '@hearsay/common/pluralize';
import { type Dot, dotsMax, Flights, hopMs } from '../model/flights.js';
import type { Spread } from '../model/spread.js';
import type { Player } from './player.js';
import type { Session } from './session.js';
import { circle, currentColors, line, paint, type Shape } from './shapes.js';
import type { MapPicture } from './symbols.js';

export const reducedMotion = matchMedia('(prefers-reduced-motion: reduce)');

/** The messages are fetched for this much of the user's time at once. */
const stepMs = 450;
/** The caption counts the messages of this many steps. */
const countedSteps = 10;
/** While the moment stands still, the latest message is at most this old. */
const recentMs = 5_000;
/** Messages take turns with these colors, so that the eye can follow one among several. */
const colors = ['pass', 'refusal', 'ink'] as const;

export class Traffic {
  map: MapPicture | undefined;
  latest: Spread | undefined;
  private readonly flights = new Flights();
  private counts: { sent: number; shown: number }[] = [];
  /** The last step, while the moment moves. */
  private step: { nowMs: number; atMs: number; toMs: number } | undefined;
  private stillKey = '';
  private selectedLine = '';
  private isLoading = false;
  private isPainting = false;

  constructor(
    private readonly canvas: HTMLCanvasElement,
    private readonly session: Session,
    private readonly player: Player,
  ) {}

  /** Says what the dots show, and what they leave out. */
  get caption(): string {
    if (reducedMotion.matches) return 'Messages do not move, because you prefer reduced motion.';
    const slowed = `slowed to ${hopMs / 1_000} s for each hop`;
    if (!this.player.isMoving) return `Press Play to see messages travel, ${slowed}.`;
    const total = (key: 'sent' | 'shown') => this.counts.reduce((sum, one) => sum + one[key], 0);
    const [sent, shown] = [total('sent'), total('shown')];
    const what = shown < sent ? `${shown} of the last ${pluralize(sent, 'message')}` : 'messages';
    const isCrowded = (this.map?.places.size ?? 0) > dotsMax;
    const limit = isCrowded ? ` At most ${dotsMax} dots move at once.` : '';
    return `Dots show ${what}, ${slowed}.${limit}`;
  }

  /** Fetches the messages that are due. There is one request at a time, however slow. */
  async refresh(): Promise<void> {
    const hasPaused = !this.player.isMoving && this.step !== undefined;
    if (hasPaused || this.session.view.line !== this.selectedLine) this.stop();
    if (this.isLoading) return;
    this.isLoading = true;
    await (this.player.isMoving ? this.advance() : this.lookBack());
    this.isLoading = false;
  }

  /** Sends one message over the map, in place of all others. */
  replay(spread: Spread): void {
    this.stop();
    this.launch(spread, performance.now());
  }

  private stop(): void {
    this.flights.clear();
    this.counts = [];
    this.step = undefined;
    this.stillKey = '';
    this.selectedLine = this.session.view.line;
  }

  private async advance(): Promise<void> {
    const { session, player, step } = this;
    const [nowMs, atMs] = [performance.now(), session.atMs];
    if (step !== undefined && nowMs - step.nowMs < stepMs) return;
    const fromMs = step?.toMs ?? atMs;
    // A live page stays one step behind, because the newest message may still be spreading.
    const toMs = player.isPlaying ? atMs + stepMs * player.speed : (step?.atMs ?? atMs);
    const started = { nowMs, atMs, toMs };
    this.step = started;
    const room = this.flights.roomAt(nowMs + stepMs / 2, session.network?.peers.length ?? 1);
    const { sent, spreads } = await session.messagesBetween(fromMs, toMs, room);
    if (this.step !== started) return;
    this.counts = [...this.counts, { sent, shown: spreads.length }].slice(-countedSteps);
    this.latest = spreads.at(-1) ?? this.latest;
    for (const spread of spreads) {
      const share = ((spread.author?.shownMs ?? fromMs) - fromMs) / (toMs - fromMs);
      this.launch(spread, performance.now() + stepMs * Math.max(0, share));
    }
  }

  private async lookBack(): Promise<void> {
    const { atMs, loadedRun, view } = this.session;
    const key = `${loadedRun} ${view.isAligned} ${atMs}`;
    if (key === this.stillKey) return;
    this.stillKey = key;
    [this.latest] = (await this.session.messagesBetween(atMs - recentMs, atMs, 1)).spreads;
  }

  private launch(spread: Spread, startMs: number): void {
    if (reducedMotion.matches) return;
    this.flights.launch(spread, startMs);
    if (!this.isPainting) requestAnimationFrame(() => this.paint());
    this.isPainting = true;
  }

  private paint(): void {
    const { map, canvas } = this;
    const dots = this.flights.dotsAt(performance.now());
    this.isPainting = dots !== undefined;
    if (this.isPainting) requestAnimationFrame(() => this.paint());
    if (map === undefined) return;
    const shapes = (dots ?? []).flatMap((dot) => dotShapes(map, dot));
    paint(canvas, [{ ...map, shapes, isTransparent: true }], currentColors());
  }
}

/** A dot, with a tail that shows its direction. */
function dotShapes({ places, pointOn, radius }: MapPicture, dot: Dot): Shape[] {
  const { from, to, share, flight } = dot;
  if (!places.has(from) || !places.has(to)) return [];
  const color = colors[flight % colors.length] as (typeof colors)[number];
  const tail = [0.2, 0.1, 0].map((behind) => pointOn(from, to, Math.max(0, share - behind)));
  const size = 2 + radius / 3;
  return [
    { path: line(...tail), stroke: color, width: size / 2 },
    { path: circle(pointOn(from, to, share), size), fill: color, stroke: 'sheet' },
  ];
}
