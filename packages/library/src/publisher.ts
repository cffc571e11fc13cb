/**
 * `publish`. What other peers would drop in silence does not get that far: a text that they cannot
 * take is an error, and a text that would come too fast waits for its turn.
 */
import { LIMITS } from '@hearsay/common/limits';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerControl } from '@hearsay/peer/peer-control';
import type { Environment } from './environment.js';
import { PublishError } from './errors.js';
import type { PublishResult } from './types.js';

/** Time after the start in which texts wait for a neighbor: peers that start together meet in it. */
const meetingMs = 2_000;
/** Texts that wait for their turn: a few megabytes. */
const waitingMax = 4_096;

/** A line break would end the message, and half a surrogate pair has no UTF-8. */
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const forbiddenPattern = /[\0-\x1f\x7f\p{Surrogate}]/u;

export class Publisher {
  readonly textBytesMax: number;
  private readonly rate: TokenBucket;
  private meetingEndMs: number;
  private waitingCount = 0;
  /** Settles after the last waiting text. */
  private lastTurn: Promise<unknown> = Promise.resolve();

  constructor(
    private readonly control: PeerControl,
    private readonly environment: Environment,
    limits: { readonly publishBurst: number; readonly publishRate: number },
    private readonly isClosed: () => boolean,
  ) {
    this.textBytesMax = control.textBytesMax;
    this.rate = new TokenBucket(limits.publishBurst, limits.publishRate);
    this.meetingEndMs = environment.monotonicMs() + meetingMs;
  }

  async publish(text: string): Promise<PublishResult> {
    this.check(text);
    if (this.waitingCount === 0 && this.delayMs() === 0) return this.send(text);
    if (this.waitingCount === waitingMax) {
      const line = `${waitingMax} messages wait to be sent: await publish() before the next call`;
      throw new PublishError('TOO_MANY_MESSAGES', line);
    }
    this.waitingCount += 1;
    const turn = this.lastTurn.then(() => this.sendInTurn(text));
    this.lastTurn = turn.catch(() => {});
    return turn;
  }

  private async sendInTurn(text: string): Promise<PublishResult> {
    try {
      while (this.delayMs() > 0) {
        await this.environment.waitUntil(() => this.delayMs() === 0, this.delayMs());
      }
      return this.send(text);
    } finally {
      this.waitingCount -= 1;
    }
  }

  /** How long the next text may have to wait. */
  private delayMs(): number {
    if (this.isClosed()) return 0;
    const nowMs = this.environment.monotonicMs();
    if (nowMs < this.meetingEndMs && this.control.neighbors.length > 0 && this.control.hasJoined) {
      this.meetingEndMs = nowMs;
    }
    return Math.max(this.meetingEndMs, this.rate.readyAtMs(nowMs)) - nowMs;
  }

  private send(text: string): PublishResult {
    if (this.isClosed()) {
      throw new PublishError('CLOSED', 'the peer is closed: await publish() before close()');
    }
    this.rate.take(this.environment.monotonicMs());
    const sent = this.control.publish(text);
    if (sent.ok) return { sentTo: sent.value };
    throw new PublishError('TOO_MANY_MESSAGES', `${sent.error}: add a counter to the text`);
  }

  private check(text: unknown): void {
    const invalid = (line: string) => new PublishError('INVALID_TEXT', line);
    if (typeof text !== 'string') {
      throw invalid(`publish() takes a string, not ${typeof text}: convert it with JSON.stringify`);
    }
    if (text === '') throw invalid('the text is empty: give at least one character');
    const bytes = Buffer.byteLength(text);
    if (bytes > this.textBytesMax) {
      throw new PublishError(
        'TEXT_TOO_LONG',
        `the text has ${bytes} bytes, but only ${this.textBytesMax} fit into a message of ` +
          `${LIMITS.messageBytesMax} bytes: shorten it, or send a key by which others fetch it`,
      );
    }
    const index = text.search(forbiddenPattern);
    if (index >= 0) {
      const code = text.charCodeAt(index).toString(16).toUpperCase().padStart(4, '0');
      const encoding = code === '007F' ? 'as Base64' : 'with JSON.stringify';
      throw invalid(
        `a message is one line of text, and cannot have U+${code} (at index ${index}): ` +
          `encode the text ${encoding}`,
      );
    }
    // Printable ASCII is always accepted, and the check would cost a second signature.
    if (bytes > text.length && !this.control.isDecodable(text)) {
      throw invalid('the text has too many invisible characters: encode it as Base64');
    }
  }
}
