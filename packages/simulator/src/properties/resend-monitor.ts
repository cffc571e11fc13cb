/**
 * Checks that a subscription to an unrelated topic makes no author send its messages again. The
 * monitor looks for their texts in the bytes of each connection, whatever frames carry them. It
 * checks only meshes without faults, validators or a full table of streams, which cause repeats.
 */
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { SafetyChecker } from './safety-checker.js';
import type { Publication, User } from './user.js';

/** An author names what it has left out within a second, and then has to hear the answer. */
const resendMsMax = 3_000;

export const roomText = (number: number) => `message ${number} to a room`;
const roomTexts = /message \d+ to a room/g;

export class ResendMonitor {
  private readonly sentBy = new WeakMap<SimulatedSocket, Set<Publication>>();
  /** A neighbor that keeps messages for a member that is behind fetches whole batches again. */
  private readonly toKeepers = new WeakSet<SimulatedSocket>();

  /** @param messages by their `roomText`. */
  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly checker: Pick<SafetyChecker, 'report' | 'troubles'>,
    private readonly users: readonly User[],
    private readonly messages: ReadonlyMap<string, Publication>,
  ) {}

  sent(socket: SimulatedSocket, bytes: Uint8Array, type: string | undefined): void {
    if (type === 'keep') this.toKeepers.add(socket);
    if (this.toKeepers.has(socket)) return;
    const { agent, limits } = this.cluster.plan;
    if (agent?.validators || limits.streamsMax) return;
    for (const text of Buffer.from(bytes).toString('latin1').match(roomTexts) ?? []) {
      const message = this.messages.get(text);
      if (message?.author.instance !== socket.owner) continue;
      const sent = this.sentBy.getOrInsertComputed(socket, () => new Set());
      if (sent.has(message)) this.checkRepeat(socket, message);
      sent.add(message);
    }
  }

  private checkRepeat({ counterpart }: SimulatedSocket, message: Publication): void {
    const { author, calledMs, name } = message;
    const { troubles, report } = this.checker;
    const reader = this.users.find(({ instance }) => instance === counterpart?.owner);
    if (!reader || troubles.since(0).length > 0 || !troubles.isMeshWhole(calledMs)) return;
    const { passedTopicsMax } = this.cluster.limits;
    const recent = reader.subscribedMs
      .entries()
      .filter(([, atMs]) => atMs > calledMs - resendMsMax);
    if (!recent.some(([topic]) => author.mayOutline(topic, passedTopicsMax)))
      report('no-needless-resend', [author.peer, reader.peer], `${name} was sent again`);
  }
}
