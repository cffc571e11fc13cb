/**
 * `publish`. What other peers would drop in silence does not get that far: a text that they cannot
 * take is an error, and a message that would come too fast waits for its turn.
 */
import { LIMITS } from '@hearsay/common/limits';
import type { Result } from '@hearsay/common/result';
import type * as agent from '@hearsay/peer/agent/agent';
import { lineProblem } from '@hearsay/peer/agent/checks';
import type { PeerControl } from '@hearsay/peer/peer-control';
import type { AgentCalls } from './agent-calls.js';
import { errorOf, readPublishOptions } from './call-options.js';
import type { Environment } from './environment.js';
import { PublishError } from './errors.js';
import type { EmbeddedPeerValues } from './node-options.js';
import type { PublishOptions, PublishResult } from './types.js';

/** Time after the start in which texts wait for a neighbor: peers that start together meet in it. */
const meetingMs = 2_000;
/** Messages that wait for their turn. */
const waitingMax = 4_096;

type Content = string | Uint8Array;

export class Publisher {
  readonly textBytesMax: number;
  private meetingEndMs: number;
  private waitingCount = 0;
  private waitingBytes = 0;
  /** Settles when the last waiting message has been passed on, not when it has arrived. */
  private lastTurn: Promise<unknown> = Promise.resolve();
  /** The agent holds its first message until it knows the members. None may overtake it. */
  private held: object | undefined;

  constructor(
    private readonly control: PeerControl,
    private readonly calls: AgentCalls,
    private readonly environment: Environment,
    private readonly values: EmbeddedPeerValues,
    private readonly isClosed: () => boolean,
  ) {
    this.textBytesMax = control.textBytesMax;
    this.meetingEndMs = environment.monotonicMs() + meetingMs;
  }

  async publish(content: Content, given: PublishOptions | undefined): Promise<PublishResult> {
    const options = readPublishOptions(content, given, (one) => this.environment.defer(one));
    const bytes = Buffer.byteLength(content);
    const isText = typeof content === 'string' && options.topic === undefined;
    const isPlain = isText && (bytes <= this.textBytesMax || this.values.diffusion !== undefined);
    if (isPlain) this.checkLine(content, bytes);
    const send = (one: Content) => (isPlain ? this.sendLine(content) : this.send(one, options));
    if (this.waitingCount === 0 && this.delayMs() === 0) return send(content);
    if (
      this.waitingCount === waitingMax ||
      this.waitingBytes + bytes > LIMITS.heldContentBytesMax
    ) {
      const cause = `${this.waitingCount} messages wait to be sent`;
      throw new PublishError('TOO_MANY_MESSAGES', `${cause}: await publish() before the next call`);
    }
    // The caller may change its bytes meanwhile.
    const kept = typeof content === 'string' ? content : Buffer.from(content);
    this.waitingCount += 1;
    this.waitingBytes += bytes;
    return new Promise((resolve) => {
      this.lastTurn = this.lastTurn.then(async () => {
        while (this.delayMs() > 0) {
          await this.environment.waitUntil(() => this.delayMs() === 0, this.delayMs());
        }
        this.waitingCount -= 1;
        this.waitingBytes -= bytes;
        resolve((async () => send(kept))());
      });
    });
  }

  /** How long the next message may have to wait. */
  private delayMs(): number {
    if (this.isClosed()) return 0;
    if (this.held !== undefined) return LIMITS.memberSettleMsMax;
    const nowMs = this.environment.monotonicMs();
    if (nowMs < this.meetingEndMs && this.control.neighbors.length > 0 && this.control.hasJoined) {
      this.meetingEndMs = nowMs;
    }
    return Math.max(this.meetingEndMs - nowMs, this.control.allowance.delayMs);
  }

  /** A message of the assignment, whose result is known at once. */
  private sendLine(text: string): PublishResult {
    this.checkOpen();
    let result!: Result<PublishResult, agent.AgentError>;
    this.control.agent.publish(text, {}, (one) => {
      result = one;
    });
    if (result.ok) return result.value;
    throw errorOf(result.error);
  }

  private send(content: Content, options: agent.PublishOptions): Promise<PublishResult> {
    this.checkOpen();
    const token = {};
    this.held = token;
    const release = () => {
      if (this.held === token) this.held = undefined;
    };
    const onProgress = (progress: agent.PublishProgress) => {
      release();
      options.onProgress?.(progress);
    };
    return this.calls.call((done) =>
      this.control.agent.publish(content, { ...options, onProgress }, (result) => {
        release();
        done(result);
      }),
    );
  }

  private checkOpen(): void {
    if (this.isClosed()) {
      throw new PublishError('CLOSED', 'the peer is closed: await publish() before close()');
    }
  }

  /** An error must not wait for the turn of its text. */
  private checkLine(text: string, bytes: number): void {
    if (bytes > this.textBytesMax) {
      throw new PublishError(
        'TEXT_TOO_LONG',
        `the text has ${bytes} bytes, but only ${this.textBytesMax} fit into a message of ` +
          `${LIMITS.messageBytesMax} bytes, and a large one would name its author: shorten it, ` +
          'or use a peer without `diffusion`',
      );
    }
    const problem = lineProblem(text, (line) => this.control.isDecodable(line));
    if (problem !== undefined) throw new PublishError('INVALID_TEXT', problem);
  }
}
