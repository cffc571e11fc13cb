/**
 * Writes this peer's next batch into the memory in which it will be retained, and from which the
 * sockets will read it. So a message is copied once. The header and the head of the frame are known
 * only at the end, and are then written into room that was left in front of the body.
 */

import { createHash, hash } from 'node:crypto';
import {
  type BatchHead,
  entryHeadBytes,
  headerOf,
  type NewEntry,
  writeEntryHead,
} from '../wire/batch.js';
import type { Ring } from './ring.js';

/** These are the longest header and the longest head of a frame, each without the address. */
const roomBytes = { header: 56, signature: 64 + 138, frameHead: 96 };

export class OpenBatch {
  count = 0;
  /** The size of the body so far. */
  bytes = 0;
  /** After `finish`, the batch begins here, and so many bytes before it are free. */
  position = 0;
  headroom = 0;
  private lastTopic = '';
  private readonly frontBytes: number;

  /** @param sign adds a signature to a text. It is undefined unless the network signs messages. */
  constructor(
    readonly ring: Ring,
    author: string,
    private readonly sign: ((text: string) => string) | undefined,
  ) {
    const { header, signature, frameHead } = roomBytes;
    this.frontBytes = header + (sign ? signature : 0) + frameHead + 2 * author.length;
  }

  /** @param size the bytes of the content. */
  add(entry: NewEntry, size: number): void {
    const { ring } = this;
    const { topic = '' } = entry;
    const newTopic = topic === this.lastTopic ? undefined : topic;
    const headBytes = entryHeadBytes + (newTopic === undefined ? 0 : 1 + topic.length);
    const bytes = size || 1;
    if (this.count === 0) ring.claim(this.frontBytes);
    const position = ring.claim(headBytes + bytes);
    const offset = position - ring.pageStart;
    const head = offset >= 0 ? ring.page : Buffer.allocUnsafe(headBytes);
    writeEntryHead(head, Math.max(0, offset), entry, newTopic, size);
    if (offset < 0) ring.write(position, head, headBytes);
    ring.write(position + headBytes, size === 0 ? ' ' : entry.content, bytes);
    this.lastTopic = topic;
    this.bytes += headBytes + bytes;
    this.count += 1;
  }

  /** @returns the header. The batch then reaches from `position` to the end of the ring. */
  finish(head: BatchHead): string {
    const { ring, sign } = this;
    const start = ring.end - this.bytes;
    const text = headerOf(head, this.count, sign ? hashOf(ring.views(start, ring.end)) : '');
    const header = sign ? sign(text) : text;
    this.position = start - header.length - 1;
    this.headroom = this.frontBytes - header.length - 1;
    ring.write(this.position, `${header}\n`, header.length + 1);
    this.count = 0;
    this.bytes = 0;
    this.lastTopic = '';
    return header;
  }
}

function hashOf(views: readonly Buffer[]): string {
  if (views.length === 1) return hash('sha256', views[0] as Buffer, 'hex');
  return views.reduce((sum, view) => sum.update(view), createHash('sha256')).digest('hex');
}
