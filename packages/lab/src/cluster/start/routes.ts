/** Finds the routes of messages, from the sender that each peer has logged. */
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { Notice } from './notice.js';

/** A person can read about one route a second. */
const sampleIntervalMs = 1_000;
const routesMax = 3;
const messagesMax = 1_000;

interface Spread {
  made?: { readonly author: NodeId; readonly name: string; readonly wallMs: number };
  /** The sender from which each peer got the message. */
  readonly senders: Map<NodeId, NodeId>;
}

export class Routes {
  /** Recent routes of several hops, the oldest first. */
  latest: readonly Notice[] = [];
  private readonly messages = new BoundedMap<string, Spread>(messagesMax);
  private sampledMs = 0;

  /** The entries of different peers may come in any order. */
  add({ address, record, wallMs }: LogEntry): void {
    if (record.event !== 'gossip-made' && record.event !== 'gossip-received') return;
    const spread = this.messages.getOrInsertComputed(record.hash, () => ({ senders: new Map() }));
    if (record.event === 'gossip-received') spread.senders.set(address, record.from);
    else spread.made = { author: address, name: nameOf(record.message), wallMs };
  }

  /** Once an interval, adds the longest route of the messages that have had time to spread. */
  sample(nowMs: number): void {
    if (nowMs - this.sampledMs < sampleIntervalMs) return;
    this.sampledMs = nowMs;
    let longest: Notice | undefined;
    let hops = 1;
    for (const [hash, { made, senders }] of this.messages) {
      if (made === undefined || nowMs - made.wallMs < sampleIntervalMs) continue;
      this.messages.delete(hash);
      for (const receiver of senders.keys()) {
        const route = routeTo(receiver, senders);
        if (route[0] !== made.author || route.length - 1 <= hops) continue;
        hops = route.length - 1;
        // Each local peer has a port of its own, and whole addresses would not fit a line.
        const ports = route.map((peer) => peer.replace(/.*:/, ''));
        const text = `${made.name} took ${hops} hops: ${ports.join(' → ')}`;
        longest = { wallMs: made.wallMs, tone: 'plain', text };
      }
    }
    if (longest !== undefined) this.latest = [...this.latest, longest].slice(-routesMax);
  }
}

/** The route begins at the author, unless the log of a peer on the way is missing. */
function routeTo(receiver: NodeId, senders: Spread['senders']): NodeId[] {
  const route = [receiver];
  for (let from = senders.get(receiver); from && !route.includes(from); from = senders.get(from))
    route.unshift(from);
  return route;
}

/** An automatic message has a number, as in `ts:ip:port:GOSSIP7` or the literal `ts:ip:7`. */
function nameOf(message: string): string {
  const [, number] = /:GOSSIP(\d+)/.exec(message) ?? /:(\d+)$/.exec(message) ?? [];
  return number === undefined ? 'a message' : `message ${number}`;
}
