/**
 * Tells a narrow link from a busy process, by the pattern in which confirmations arrive. Their
 * delay alone cannot, since it is long in both cases.
 *
 * A process that runs again reads all that has reached it, so one *arrival* of confirmations covers
 * all data. A narrow link delivers the data bit by bit, so its arrivals leave some of it behind.
 */

/** Confirmations within this time are one arrival, however many reads they take. */
const arrivalMs = 4;
/** Pieces that leave within this time are one burst, and a wide link keeps them as close. */
const burstMs = 40;
/** A busy process may read only as much as its system has buffered, but that is more than this. */
const splitBytesMax = 16_384;
/** Usual jitter stays below this. */
const lagMsMin = 250;
const lagsToProve = 2;

interface Arrival {
  readonly atMs: number;
  /** The pieces with data that it confirms. */
  pieces: number;
  bytes: number;
  /** When the oldest data that it leaves behind was sent, if there is any. */
  leftMs: number | undefined;
  /** So many arrivals in a row have left ever older data behind. */
  lags: number;
  splitsBurst: boolean;
}

const arrivalAt = (atMs: number, lags: number): Arrival => ({
  atMs,
  pieces: 0,
  bytes: 0,
  leftMs: undefined,
  lags,
  splitsBurst: false,
});

export class Arrivals {
  /** Further confirmations may still add to this one. */
  current = arrivalAt(-Infinity, 0);
  previous = this.current;

  /**
   * @param data the pieces with data that a `read` confirms.
   * @param leftMs when the oldest data that is still unconfirmed was sent.
   * @returns whether this begins an arrival, so that the previous one is complete.
   */
  add(
    data: readonly { bytes: number; sentMs: number }[],
    leftMs: number | undefined,
    nowMs: number,
    roundTripMs: number,
  ): boolean {
    const { atMs, leftMs: leftBeforeMs = atMs, lags } = this.current;
    const isNew = nowMs >= atMs + arrivalMs;
    if (isNew) {
      const ageMs = nowMs - (leftMs ?? nowMs);
      // A neighbor that is busy may confirm one pause late, so only a growing age is a lag.
      const ageMinMs = Math.max(atMs - leftBeforeMs, 2 * (nowMs - atMs), roundTripMs + lagMsMin);
      this.previous = this.current;
      this.current = arrivalAt(nowMs, ageMs > ageMinMs ? lags + 1 : 0);
    }
    const { current } = this;
    current.pieces += data.length;
    for (const { bytes } of data) current.bytes += bytes;
    current.leftMs = leftMs !== undefined && leftMs < current.atMs ? leftMs : undefined;
    if (current.leftMs === undefined) current.lags = 0;
    const lastMs = data.at(-1)?.sentMs;
    if (lastMs === undefined) return isNew;
    const isOverdue = leftMs !== undefined && current.atMs > leftMs + roundTripMs + burstMs;
    current.splitsBurst = isOverdue && leftMs < lastMs + burstMs && current.bytes < splitBytesMax;
    return isNew;
  }

  /** @param splitCounts whether the pieces were small, and this process has kept reading. */
  proveNarrow(splitCounts: boolean): boolean {
    return this.previous.lags >= lagsToProve || (splitCounts && this.previous.splitsBurst);
  }

  /**
   * Whether the last arrival was small, and has left data behind that was not just sent. This
   * ignores the path's round trip, which a handshake on a narrow link makes seem far too long.
   */
  get isTrickling(): boolean {
    const { atMs, leftMs = atMs, bytes } = this.current;
    return atMs > leftMs + burstMs && bytes < splitBytesMax;
  }

  /** Whether several pieces were confirmed at once, and two arrivals have left nothing behind. */
  get lookBusy(): boolean {
    const { current, previous } = this;
    return current.pieces > 1 && current.leftMs === undefined && previous.leftMs === undefined;
  }
}
