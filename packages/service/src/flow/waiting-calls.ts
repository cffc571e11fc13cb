/** The calls of `publish` whose messages are in the stream, and whose results have to wait. */

import type { PublishResult } from '@hearsay/common/api';
import { Fifo } from '@hearsay/common/fifo';
import { success } from '@hearsay/common/result';
import type { Reader } from '../memory/reader.js';
import type { Done } from '../types.js';
import type { Obstacle, Place } from './obstacles.js';

export interface Call extends Place {
  readonly bytes: number;
  /** The reader whose code has made the call. */
  readonly caller: Reader | undefined;
  readonly result: PublishResult;
  readonly done: Done<PublishResult>;
  /** When it began to wait for an obstacle. */
  sinceMs: number | undefined;
}

/** The calls of one caller that wait for one obstacle, oldest first. */
export interface Line {
  obstacle: Obstacle;
  readonly calls: Fifo<Call>;
  weight: number;
}

/** A waiting call takes about this much memory besides its message. */
export const callBytes = 384;
/** A few callers that await large messages must not look like one that awaits nothing. */
const weightMax = 1_048_576;

const weightOf = ({ bytes }: Call) => Math.min(weightMax, callBytes + bytes);

export class WaitingCalls {
  /** Only this class changes these three. */
  count = 0;
  bytes = 0;
  readonly lines = new Map<string, Line>();
  private untilTurnEnd: Call[] = [];

  /** @param obstacleOf gives what a call must wait for now. */
  constructor(
    private readonly obstacleOf: (call: Call) => Obstacle | undefined,
    private readonly clock: { monotonicMs(): number },
  ) {}

  add(call: Call, waitsForTurnEnd: boolean): void {
    this.count += 1;
    this.bytes += call.bytes;
    if (waitsForTurnEnd) this.untilTurnEnd.push(call);
    else this.place(call, this.obstacleOf(call));
  }

  /** A call that ends may lead to the next at once, which then waits for the next turn. */
  review(): void {
    const { untilTurnEnd } = this;
    if (untilTurnEnd.length > 0) this.untilTurnEnd = [];
    for (const [name, line] of this.lines) {
      for (let call = line.calls.at(0); call !== undefined; call = line.calls.at(0)) {
        const obstacle = this.obstacleOf(call);
        if (obstacle?.id === line.obstacle.id) {
          line.obstacle = obstacle;
          call.caller?.progressed(this.clock.monotonicMs() - obstacle.progressMs);
          break;
        }
        line.calls.shift();
        line.weight -= weightOf(call);
        this.place(call, obstacle);
      }
      if (line.calls.length === 0) this.lines.delete(name);
    }
    for (const call of untilTurnEnd) this.place(call, this.obstacleOf(call));
  }

  private place(call: Call, obstacle: Obstacle | undefined): void {
    if (obstacle === undefined) return this.end(call);
    const { caller, sinceMs } = call;
    const name = caller === undefined ? obstacle.id : `${obstacle.id} ${caller.id}`;
    const line = this.lines.getOrInsertComputed(name, () => {
      return { obstacle, calls: new Fifo(), weight: 0 };
    });
    line.calls.push(call);
    line.weight += weightOf(call);
    if (sinceMs !== undefined) return;
    call.sinceMs = this.clock.monotonicMs();
    caller?.progressed(call.sinceMs - obstacle.progressMs);
    caller?.callWaits(callBytes + call.bytes);
  }

  private end({ bytes, caller, sinceMs, result, done }: Call): void {
    this.count -= 1;
    this.bytes -= bytes;
    if (sinceMs !== undefined) caller?.callEnded(callBytes + bytes);
    done(success(result));
  }
}
