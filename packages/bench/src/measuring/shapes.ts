/** The shapes of traffic that the benchmark `pubsub` measures, each with its goal. */

export interface Shape {
  readonly title: string;
  /** Hearsay must be this many times as fast as NATS. */
  readonly goal: number;
  /** Shapes with the same number of members run in the same processes, in the order below. */
  readonly members: number;
  /**
   * A publisher awaits `atOnce` messages at a time (`awaited`), yields to the event loop after each
   * message (`turns`), pauses after each (`singly`), or sends `atOnce` only once (`burst`). With
   * `requests`, the first member keeps `atOnce` requests in flight, to all others in turn.
   */
  readonly pace: 'awaited' | 'turns' | 'singly' | 'burst' | 'requests';
  readonly atOnce: number;
  readonly bytes: number;
  readonly isText: boolean;
  /** Whether all members publish and subscribe. Otherwise only the first publishes. */
  readonly isMutual: boolean;
  /** A publisher uses its topics in turn. */
  readonly topics: number;
  /** Whether each topic has one subscriber. Otherwise all members but its author read it. */
  readonly isSelective: boolean;
}

function shape(title: string, goal: number, members: number, rest: Partial<Shape>): Shape {
  const message = { bytes: 100, isText: true };
  const readers = { isMutual: false, topics: 1, isSelective: false };
  return { title, goal, members, pace: 'awaited', atOnce: 100, ...message, ...readers, ...rest };
}

export const shapes = {
  text: shape('200 texts at a time', 2, 5, { atOnce: 200 }),
  bytes: shape('200 buffers at a time', 2, 5, { atOnce: 200, isText: false }),
  turns: shape('one text per event-loop turn', 1, 5, { pace: 'turns' }),
  delay: shape('delay of a single message', 1, 5, { pace: 'singly' }),
  burst: shape('a burst of 50,000', 1, 5, { pace: 'burst', atOnce: 50_000 }),
  large: shape('16 kB messages', 1, 5, { bytes: 16_000, isText: false }),
  mutual: shape('six members all publish', 1.5, 6, { isMutual: true }),
  request: shape('one request at a time', 1.5, 2, { pace: 'requests', atOnce: 1 }),
  requests: shape('64 requests, 2 members', 1.5, 2, { pace: 'requests', atOnce: 64 }),
  spread: shape('64 requests, 12 members', 1.5, 12, { pace: 'requests', atOnce: 64 }),
  selective: shape('1 kB to one of 12 members', 1, 12, { bytes: 1_000, isSelective: true }),
  topics: shape('1,100 topics, 12 members', 1, 12, { topics: 1_100, isSelective: true }),
};

export type ShapeName = keyof typeof shapes;

/** Whether a member gets the message with this number, unless it is the author. */
export function reads({ isSelective, isMutual, topics, members }: Shape, node: number, n: number) {
  return isSelective ? node === 1 + ((n % topics) % (members - 1)) : isMutual || node > 0;
}

/** How many of another member's first `published` messages this member gets. */
export function shareOf(shape: Shape, node: number, published: number): number {
  let count = 0;
  for (let topic = 0; topic < Math.min(shape.topics, published); topic += 1)
    if (reads(shape, node, topic)) count += Math.ceil((published - topic) / shape.topics);
  return count;
}
