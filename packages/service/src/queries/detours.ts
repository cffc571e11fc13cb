/**
 * Carries requests, answers and receipts through other members when the direct link fails. Both
 * copies may arrive: a second answer is ignored, and `SeenRequests` recognizes a second request.
 *
 * A relay that is connected to the receiver delivers the frame, and any other passes it on. With
 * TLS, the author signs the lines and both addresses with the key of its member record.
 */

import type { NodeId } from '@hearsay/common/address';
import { sumOf } from '@hearsay/common/averages';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { Fifo } from '@hearsay/common/fifo';
import type { Neighbor } from '@hearsay/common/node/service';
import type { Timer } from '@hearsay/common/node/timers';
import { RateLimiter } from '@hearsay/common/token-bucket';
import type { ServiceContext } from '../context.js';
import type { Link } from '../link/link.js';
import type { Links } from '../link/links.js';
import type { MemberList } from '../members/member-list.js';
import type { Share } from '../memory/budget.js';
import { steps } from '../turn.js';
import {
  type DirectMessage,
  decodeAgentMessage,
  encodeAgentMessage,
  withBase64,
} from '../wire/agent-message.js';
import { type Detour, frameOf } from '../wire/stream-message.js';

/** @returns why the message was dropped, if it was. */
type OnMessage = (message: DirectMessage, relay: NodeId, signer?: string) => string | undefined;

/** One relay may have died unnoticed. */
const relaysMax = 2;
const hopsMax = 3;
/** A relay drops what it cannot pass on at once, so parts leave with such pauses. */
const partPauseMs = 20;

export class Detours {
  /** The lines of this turn share frames and signatures. */
  private readonly unsent = new Map<NodeId, string>();
  private readonly parts = new Fifo<{ readonly to: NodeId; readonly line: string }>();
  private readonly partTimer: Timer;
  private readonly share: Share;
  /** When a message to or from a member has last needed a detour. */
  private readonly failedMs: BoundedMap<NodeId, number>;
  private readonly rates: RateLimiter;

  constructor(
    private readonly context: ServiceContext,
    readonly members: MemberList,
    readonly links: Links,
    private readonly onMessage: OnMessage,
  ) {
    const { neighborMessagesPerSecondMax: rate, countedNeighborsMax } = context.peer.limits;
    context.turn.define(steps.detours, () => this.flush());
    this.partTimer = context.peer.timers.create(() => this.sendPart());
    this.share = context.memory.shares.responding;
    this.share.owners.push(() => sumOf(this.parts, ({ line }) => line.length));
    this.failedMs = new BoundedMap(countedNeighborsMax);
    this.rates = new RateLimiter(2 * rate, rate, countedNeighborsMax);
  }

  /** Whether a message has needed a detour since the neighbor last confirmed anything. */
  hasFailed({ neighbor, readMs }: Link): boolean {
    return (this.failedMs.get(neighbor.id) ?? -Infinity) > readMs;
  }

  markFailed(member: NodeId): void {
    this.failedMs.setNewest(member, this.context.peer.runtime.monotonicMs());
  }

  canReach(to: NodeId): boolean {
    return this.members.liveAt(to) !== undefined && this.relaysBut(to).length > 0;
  }

  /** @returns false if there is no other way. */
  send(to: NodeId, messages: readonly DirectMessage[]): boolean {
    const { limits } = this.context.peer;
    if (!this.canReach(to)) return false;
    for (const message of messages) {
      const line = `${encodeAgentMessage(withBase64(message))}\n`;
      if (message.body.part) {
        this.addPart(to, line);
        continue;
      }
      const lines = `${this.unsent.get(to) ?? ''}${line}`;
      this.unsent.set(to, lines);
      // A character takes up to three bytes.
      if (3 * lines.length >= limits.framePartBytesMax) this.flush();
    }
    this.context.turn.request(steps.detours);
    return true;
  }

  private flush(): void {
    for (const [to, lines] of this.unsent) {
      this.sendLines(to, lines);
      this.unsent.delete(to);
    }
  }

  private sendLines(to: NodeId, lines: string): void {
    const head = { type: 'detour', from: this.context.peer.selfId, to, hops: 1 } as const;
    const signature = this.context.signer?.sign(titleOf(head) + lines) ?? '';
    this.pass(head, Buffer.from(lines + signature), this.relaysBut(to));
  }

  get hasParts(): boolean {
    return this.parts.length > 0;
  }

  private addPart(to: NodeId, line: string): void {
    if (!this.share.fits(line.length)) return this.logFailure(to, line, 'too many answers at once');
    this.parts.push({ to, line });
    this.share.add(line.length);
    if (!this.partTimer.isSet) this.sendPart();
  }

  private sendPart(): void {
    for (let part = this.parts.shift(); part !== undefined; part = this.parts.shift()) {
      this.share.add(-part.line.length);
      if (this.members.liveAt(part.to) === undefined) continue;
      this.sendLines(part.to, part.line);
      return this.partTimer.after(partPauseMs);
    }
  }

  /** A bad frame is no offence, because the neighbor may only have passed it on. */
  receive({ id }: Neighbor, head: Detour, body: Buffer): void {
    const problem = this.handle(id, head, body);
    if (problem) this.context.peer.log.recordDropped(problem, titleOf(head), id, body.length);
  }

  private handle(relay: NodeId, head: Detour, body: Buffer): string | undefined {
    const { runtime, selfId } = this.context.peer;
    const { type, from, to, hops } = head;
    if (!this.rates.take(relay, runtime.monotonicMs())) return 'too many detours';
    if (to === selfId) return this.deliver(head, body.toString(), relay);
    const last = this.links.to(to);
    const next = last ? [last] : hops < hopsMax ? this.relaysBut(from, relay) : [];
    this.pass({ type, from, to, hops: hops + 1 }, body, next);
    return undefined;
  }

  private deliver(head: Detour, text: string, relay: NodeId): string | undefined {
    const { readSigned, signer, peer } = this.context;
    const record = this.members.entries.get(head.from)?.claim.record;
    if (record === undefined) return 'detour from an unknown member';
    const proof = signer && readSigned(titleOf(head) + text);
    if (signer && !(proof?.signer === readSigned(record)?.signer && proof?.isGenuine()))
      return 'signature missing or wrong';
    this.markFailed(head.from);
    let problem: string | undefined;
    for (const line of text.split('\n').slice(0, -1)) {
      const message = decodeAgentMessage(line);
      if (message?.kind !== 'direct') return 'malformed detour';
      if (message.from !== head.from) return "in another peer's name";
      const { text, part } = message.body;
      if (!part && text.length > 2 * peer.limits.answerBytesMax) return 'too long';
      problem = this.onMessage(message, relay, proof?.signer) ?? problem;
    }
    return problem;
  }

  private pass(head: Detour, body: Buffer, candidates: readonly Link[]): void {
    const { random, limits } = this.context.peer;
    const frame = frameOf(head, body);
    // The next peer would blame this one for a frame that is too long.
    const fitting = frame.bytes.length <= limits.frameBytesMax ? candidates : [];
    const chosen = random.shuffle(fitting).slice(0, relaysMax);
    if (chosen.filter((one) => one.forward(frame)).length > 0) return;
    this.logFailure(head.to, body.toString('latin1', 0, 32), 'no way for a detour');
  }

  private logFailure(peer: NodeId, line: string, reason: string): void {
    const [id = ''] = /[0-9a-f]{16}/.exec(line) ?? [];
    this.context.peer.log.write({ event: 'answer-failed', id, reason, peer });
  }

  private relaysBut(...excluded: NodeId[]): Link[] {
    return [...this.context.partners]
      .filter(({ id, isAnswering }) => isAnswering && !excluded.includes(id))
      .flatMap((neighbor) => this.links.open.get(neighbor) ?? []);
  }
}

const titleOf = ({ from, to }: Detour) => `Detour:${from}:${to}\n`;
