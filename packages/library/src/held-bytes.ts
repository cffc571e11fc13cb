/**
 * The memory that all queues of unread messages hold together. The data of a message may be a view
 * of a larger buffer, and may wait in several queues. So each whole buffer counts, and only once.
 */
export class HeldBytes<Holder> {
  bytes = 0;
  /** The oldest buffer is first. Its holders are listed once for each of their messages in it. */
  private readonly buffers = new Map<ArrayBufferLike, { bytes: number; holders: Holder[] }>();

  get oldestHolder(): Holder | undefined {
    return this.buffers.values().next().value?.holders[0];
  }

  add({ buffer, length }: Uint8Array, holder: Holder): void {
    const known = this.buffers.get(buffer);
    if (known !== undefined) return void known.holders.push(holder);
    // A large message counts without the header that precedes it.
    const bytes = length > 0.99 * buffer.byteLength ? length : buffer.byteLength;
    // The size is kept, since a buffer that the program transfers to a worker becomes empty.
    this.buffers.set(buffer, { bytes, holders: [holder] });
    this.bytes += bytes;
  }

  remove({ buffer }: Uint8Array, holder: Holder): void {
    const { bytes = 0, holders = [] } = this.buffers.get(buffer) ?? {};
    holders.splice(holders.lastIndexOf(holder), 1);
    if (holders.length > 0) return;
    this.buffers.delete(buffer);
    this.bytes -= bytes;
  }
}
