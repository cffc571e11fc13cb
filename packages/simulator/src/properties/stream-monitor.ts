/**
 * Checks that no message is sent twice over one connection. A peer sends the same bytes to all its
 * neighbors in a row, so they are parsed once for all of them. A neighbor that asks for a message
 * (`Wanted`) may get it again.
 */
import { messageIdOf } from '@hearsay/common/protocol/message';
import { hashMessage } from '@hearsay/peer/gossip/seen-messages';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { ReportBreach } from './properties.js';

/** Gossip among Hearsay nodes: a timestamp followed by an IP. */
const gossipPattern = /^\d+\.\d+:[\d.]+:/;
/** Most other messages begin with a letter. */
const digitNine = 0x39;
const letterW = 0x57;
/** The remaining messages begin with an IP, whose first dot comes earlier than in a timestamp. */
const dot = 0x2e;
const secondsDigitsMin = 4;
const lineFeed = 0x0a;

/** The sockets that have sent a message, by their `monitorIndex`. */
type Senders = BitSet;

export class StreamMonitor {
  /** Gossip messages sent, each copy counted. */
  copies = 0;
  /** Sockets that have sent gossip: far fewer than all, since seeds probe over new connections. */
  private senderCount = 0;
  private lastBytes: Uint8Array | undefined;
  private lastSenders: Senders | undefined;
  private readonly sendersByText = new Map<string, Senders>();
  /** The same by the message IDs of `Wanted`. */
  private readonly sendersById = new Map<string, Senders>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly report: ReportBreach,
  ) {}

  /** @param bytes one message. */
  sent(socket: SimulatedSocket, bytes: Uint8Array): void {
    if (bytes[0] === letterW) return this.allowRepeat(socket, textOf(bytes));
    if (bytes !== this.lastBytes) {
      this.lastBytes = bytes;
      this.lastSenders = this.sendersOf(bytes);
    }
    if (this.lastSenders === undefined) return;
    this.copies += 1;
    socket.monitorIndex ??= this.senderCount++;
    if (this.lastSenders.add(socket.monitorIndex)) return;
    const ids = [socket.owner.id, socket.counterpart?.owner.id ?? ''];
    const ends = ids.flatMap((id) => this.cluster.memberAt(id) ?? []);
    this.report('once-a-link', ends, `${textOf(bytes)} was sent again`);
  }

  private allowRepeat({ counterpart }: SimulatedSocket, text: string): void {
    const [title, ids = ''] = text.split(':');
    const monitorIndex = counterpart?.monitorIndex;
    if (title !== 'Wanted' || monitorIndex === undefined) return;
    for (const id of ids.split(',')) this.sendersById.get(id)?.delete(monitorIndex);
  }

  private sendersOf(bytes: Uint8Array): Senders | undefined {
    if ((bytes[0] ?? 0) > digitNine || bytes.indexOf(dot) < secondsDigitsMin) return undefined;
    const text = textOf(bytes);
    const known = this.sendersByText.get(text);
    if (known !== undefined) return known;
    if (!gossipPattern.test(text)) return undefined;
    const senders = new BitSet();
    this.sendersByText.set(text, senders);
    this.sendersById.set(messageIdOf(hashMessage(text).hash), senders);
    return senders;
  }
}

/** The message without its line end. */
function textOf(bytes: Uint8Array): string {
  const length = bytes.at(-1) === lineFeed ? bytes.length - 1 : bytes.length;
  return Buffer.from(bytes.buffer, bytes.byteOffset, length).toString('latin1');
}

/** A growing set of whole numbers from 0, with one bit for each. */
export class BitSet {
  private words = new Uint32Array(4);

  /** Returns false if the set has the number already. */
  add(number: number): boolean {
    const wordIndex = number >>> 5;
    if (wordIndex >= this.words.length) this.grow(wordIndex + 1);
    const [word, bit] = [this.words[wordIndex] as number, 1 << (number & 31)];
    this.words[wordIndex] = word | bit;
    return (word & bit) === 0;
  }

  delete(number: number): void {
    const wordIndex = number >>> 5;
    const word = this.words[wordIndex];
    if (word !== undefined) this.words[wordIndex] = word & ~(1 << (number & 31));
  }

  private grow(lengthMin: number): void {
    const words = new Uint32Array(Math.max(lengthMin, 2 * this.words.length));
    words.set(this.words);
    this.words = words;
  }
}
