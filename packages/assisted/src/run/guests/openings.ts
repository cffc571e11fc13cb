/**
 * How the program's own peers begin to talk to a seed and to a neighbor. The lab repeats these
 * bytes with its own address, so it needs no template to register or to become a neighbor.
 */

import type { Address, NodeRole } from '@hearsay/common/address';
import { type NodeName, roleOf, type WirePiece } from '@hearsay/grader/history/run-event';
import { changeTexts } from '../../adapters/envelope.js';
import type { ProxyNetwork } from '../proxy/proxy-network.js';

/** One write of a conversation. An empty text ends the connection. */
export interface Utterance {
  readonly connection: number;
  readonly text: string;
  isAnswered: boolean;
}

interface Opening {
  readonly dialer: NodeName;
  readonly target: NodeName;
  readonly beganMs: number;
  readonly utterances: Utterance[];
}

/** How long an opening lasts. Some peers pause before they ask a seed for its list. */
const openingMs = { seed: 10_000, peer: 1_000 };
const utterancesMax = 8;
const laterKinds = new Set(['gossip', 'liveness-request', 'liveness-reply', 'dead-node']);
/** A random ID of a node, such as the parts of a UUID. */
const idPattern = /(?<![\w.])(?=\d*[a-f])(?=[a-f]*\d)[\da-f]{8,}(?!\w)/g;

export class Openings {
  private readonly byRole = new Map<NodeRole, Opening>();

  constructor(private readonly proxy: ProxyNetwork) {}

  /** Keeps what the first peer says to the first seed, and the first peer to its first neighbor. */
  record({ connection, from, to, isFromDialer, text }: WirePiece): void {
    const [dialer, target] = isFromDialer ? [from, to] : [to, from];
    if (!dialer.startsWith('peer') || !/^(peer|seed)/.test(target)) return;
    const role = roleOf(target);
    const nowMs = performance.now();
    const opening = this.byRole.getOrInsertComputed(role, () => ({
      dialer,
      target,
      beganMs: nowMs,
      utterances: [],
    }));
    const { utterances, beganMs } = opening;
    if (dialer !== opening.dialer || target !== opening.target) return;
    if (nowMs > beganMs + openingMs[role] || utterances.length === utterancesMax) return;
    const last = utterances.findLast((one) => one.connection === connection);
    if (!isFromDialer) {
      if (last !== undefined && text !== '') last.isAnswered = true;
    } else if (text === '' ? last !== undefined : this.belongsTo(opening, text)) {
      utterances.push({ connection, text, isAnswered: false });
    }
  }

  private belongsTo({ dialer, target, utterances }: Opening, text: string): boolean {
    const messages = this.proxy.splitterFor({ from: 'peer', to: roleOf(target) })?.split(text);
    return (
      !utterances.some((one) => one.text === text) &&
      !messages?.some(({ parsed }) => laterKinds.has(parsed.kind)) &&
      this.proxy.nodesIn(text).every((node) => node === dialer || node === target)
    );
  }

  /** The opening with a seed, but no registration if the list has a connection of its own. */
  listRequest(sender: Address, seed: Address): Utterance[] | undefined {
    const all = this.repeat('seed', sender, seed);
    const naming = all?.filter(({ text }) => this.proxy.nodesIn(text).length > 0) ?? [];
    const others = all?.filter((one) => naming.every((own) => own.connection !== one.connection));
    return others?.some(({ isAnswered }) => isAnswered) ? others : all;
  }

  /** The opening as another node would say it; undefined if no peer has said one yet. */
  repeat(role: NodeRole, sender: Address, receiver: Address): Utterance[] | undefined {
    const opening = this.byRole.get(role);
    if (opening === undefined || opening.utterances.length === 0) return undefined;
    const addressOf = (node: NodeName) => (node === opening.dialer ? sender : receiver);
    const withOtherIds = (text: string) => text.replace(idPattern, (id) => id.slice(1) + id[0]);
    return opening.utterances.map((one) => ({
      ...one,
      text: changeTexts(this.proxy.withAddresses(one.text, addressOf), withOtherIds),
    }));
  }
}
