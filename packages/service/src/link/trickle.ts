/**
 * Notices that a neighbor's frames arrive packet by packet, with pauses between the packets.
 *
 * A process writes a frame at once, so only a narrow link makes it arrive like that. A busy process
 * causes pauses too, even inside a frame. But when it runs again, it reads or writes at least a
 * whole TLS record. A delay is therefore no evidence, and neither is a single pause.
 */

/** Bytes that arrive closer together than this are one arrival. That is a packet at 30 kB/s. */
export const pauseMsMin = 50;
/** This is half of a TLS record. */
export const arrivalBytesMax = 8_192;
const pausesToProve = 3;

export class Trickle {
  /** When the last chunk arrived. Invariant: this is undefined unless it ended inside a frame. */
  private lastMs: number | undefined;
  private heardBytes = 0;
  private arrivalBytes = 0;
  /** So many pauses in a row were inside a frame, and were followed by a small arrival. */
  private pauses = 0;

  /**
   * @param heardBytes all bytes that have arrived on the connection.
   * @returns whether this chunk shows that the link is narrow, and that more data waits for it.
   */
  add(atMs: number, heardBytes: number, isInFrame: boolean): boolean {
    const endsPause = this.lastMs !== undefined && atMs >= this.lastMs + pauseMsMin;
    if (endsPause) {
      this.pauses += 1;
      this.arrivalBytes = 0;
    }
    this.arrivalBytes += heardBytes - this.heardBytes;
    this.heardBytes = heardBytes;
    this.lastMs = isInFrame ? atMs : undefined;
    if (!isInFrame || this.arrivalBytes > arrivalBytesMax) this.pauses = 0;
    return endsPause && this.pauses >= pausesToProve;
  }
}
