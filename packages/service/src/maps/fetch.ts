/** The answer that this peer is reading, and whether it still makes progress. */

import type { ServiceLimits } from '../limits.js';
import { DeltaReader, linesIn } from '../wire/map-delta.js';
import { longFrameBytes, type MapLink } from './map-link.js';

/** Liveness requests alone do not amount to this many bytes between two looks. */
const progressBytesMin = 1_000;

export class Fetch {
  readonly reader = new DeltaReader();
  private heardAtFrame: number;
  private heardAtLook: number;

  constructor(
    readonly from: MapLink,
    private readonly limits: ServiceLimits,
    private progressMs: number,
  ) {
    this.heardAtFrame = from.link.heardBytes;
    this.heardAtLook = this.heardAtFrame;
  }

  /** @returns false if the frame is invalid. */
  read(body: Buffer, nowMs: number): boolean {
    if (body.length >= longFrameBytes(this.limits)) {
      this.heardAtFrame = this.from.link.heardBytes;
      this.heardAtLook = this.heardAtFrame;
      this.progressMs = nowMs;
    }
    return [...linesIn(body)].every((line) => this.reader.add(line));
  }

  /** Any bytes count, as long as the next frame can be among them or behind them. */
  lastProgressMs(nowMs: number): number {
    const { heardBytes } = this.from.link;
    const mayFollow = heardBytes - this.heardAtFrame < 2 * this.limits.streamWindowBytes;
    if (mayFollow && heardBytes - this.heardAtLook >= progressBytesMin) {
      this.heardAtLook = heardBytes;
      this.progressMs = nowMs;
    }
    return this.progressMs;
  }
}
