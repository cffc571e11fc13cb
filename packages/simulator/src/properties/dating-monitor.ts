/**
 * Finds the authors whose messages a peer of a mesh may be unable to date. Only the author knows
 * the age of a delayed message. So a peer cannot tell if it gets the stream from a relay, or if its
 * question finds no answer in time. It then delivers the message, since its clock may be wrong.
 */
import {
  parseStreamKey,
  type StreamKey,
  type StreamMessage,
} from '@hearsay/service/wire/stream-message';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { User } from './user.js';

/** An answer that is sent later than this before the end of the wait may arrive too late. */
const answerWayMs = 200;

export class DatingMonitor {
  /** When each question was last answered, by the reader's address and the stream. */
  private readonly answeredMs = new Map<string, number>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly users: readonly User[],
  ) {}

  sent(socket: SimulatedSocket, frame: StreamMessage): void {
    const { simulator, limits } = this.cluster;
    const [{ nowMs }, to] = [simulator, socket.counterpart?.owner.id];
    if (frame.type === 'want' && parseStreamKey(frame.stream)?.author !== to)
      this.markUndated(socket, frame.stream);
    if (frame.type !== 'notes') return;
    if (frame.ages !== undefined) this.answeredMs.set(`${to} ${frame.ages[0]}`, nowMs);
    const stream = frame.wantsAges?.[0];
    if (stream === undefined) return;
    simulator.clock.after(Math.max(0, limits.syncMs - answerWayMs), () => {
      const answeredMs = this.answeredMs.get(`${socket.owner.id} ${stream}`) ?? -1;
      if (answeredMs < nowMs) this.markUndated(socket, stream);
    });
  }

  private markUndated({ owner }: SimulatedSocket, stream: StreamKey): void {
    const reader = this.users.find(({ instance }) => instance === owner);
    const address = parseStreamKey(stream)?.author;
    for (const author of this.users) if (author.address === address) reader?.undated.add(author);
  }
}
