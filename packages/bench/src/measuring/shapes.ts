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
   * `requests`, it keeps `atOnce` requests in flight, to all other members in turn.
   */
  readonly pace: 'awaited' | 'turns' | 'singly' | 'burst' | 'requests';
  readonly atOnce: number;
  readonly bytes: number;
  readonly isText: boolean;
  /** Whether all members send and receive. Otherwise only the first sends. */
  readonly isMutual: boolean;
  /** A publisher uses its topics in turn. */
  readonly topics: number;
  /** Whether each topic has one subscriber. Otherwise all members but its author read it. */
  readonly isSelective: boolean;
  /** Whether a request goes to any one of the other members: to a role, or to a queue group. */
  readonly isForRole: boolean;
}

function shape(title: string, goal: number, members: number, rest: Partial<Shape>): Shape {
  const message = { bytes: 100, isText: true };
  const readers = { isMutual: false, topics: 1, isSelective: false, isForRole: false };
  return { title, goal, members, pace: 'awaited', atOnce: 100, ...message, ...readers, ...rest };
}

const toRole = { pace: 'requests', isForRole: true } as const;

export const shapes = {
  text: shape('200 texts at a time', 2, 5, { atOnce: 200 }),
  bytes: shape('200 buffers at a time', 2, 5, { atOnce: 200, isText: false }),
  turns: shape('one text per event-loop turn', 1, 5, { pace: 'turns' }),
  delay: shape('delay of a single message', 1, 5, { pace: 'singly' }),
  burst: shape('a burst of 50,000', 1, 5, { pace: 'burst', atOnce: 50_000 }),
  medium: shape('4 kB messages', 1.2, 5, { bytes: 4_000, isText: false }),
  large: shape('16 kB messages', 1.2, 5, { bytes: 16_000, isText: false }),
  huge: shape('128 kB messages', 1.2, 5, { bytes: 128_000, isText: false }),
  channels: shape('20,000 topics', 1.2, 5, { topics: 20_000, isSelective: true }),
  role: shape('64 requests to a role', 1.5, 5, { ...toRole, atOnce: 64 }),
  bulk: shape('8 requests of 1 MB to a role', 1, 5, {
    ...toRole,
    atOnce: 8,
    bytes: 1_000_000,
    isText: false,
  }),
  mutual: shape('six members all publish', 1.5, 6, { isMutual: true }),
  asking: shape('six members all ask', 1.5, 6, { pace: 'requests', atOnce: 10, isMutual: true }),
  request: shape('one request at a time', 1.5, 2, { pace: 'requests', atOnce: 1 }),
  requests: shape('64 requests, 2 members', 1.5, 2, { pace: 'requests', atOnce: 64 }),
  spread: shape('64 requests, 12 members', 1.5, 12, { pace: 'requests', atOnce: 64 }),
  selective: shape('1 kB to one of 12 members', 1, 12, { bytes: 1_000, isSelective: true }),
  topics: shape('1,100 topics, 12 members', 1, 12, { topics: 1_100, isSelective: true }),
};

export type ShapeName = keyof typeof shapes;

/** At a steady rate, one publisher sends a text to four subscribers, and then pauses. */
export const steadyShape = shape('a steady rate', 1, 5, { pace: 'singly', bytes: 200 });

/** A part of such a run. It is measured for `steadyMs`, after its warm-up. */
export interface SteadyPhase {
  readonly title: string;
  /** The phases with the same pause run in the same new processes, in the order below. */
  readonly pauseMs: number;
  readonly warmUpMs: number;
  /** Hearsay's figures must be at most these multiples of NATS's. */
  readonly goals: { readonly p50Us: number; readonly p99Us?: number; readonly cpuUs: number };
}

export const steadyMs = 8_000;

export const steadyPhases: Readonly<Record<string, SteadyPhase>> = {
  cold: {
    title: '900 a second, first 8 s',
    pauseMs: 1,
    warmUpMs: 0,
    goals: { p50Us: 1, p99Us: 1.5, cpuUs: 1 },
  },
  warm: {
    title: '900 a second, after 32 s',
    pauseMs: 1,
    warmUpMs: 24_000,
    goals: { p50Us: 0.7, p99Us: 1, cpuUs: 0.8 },
  },
  sparse: {
    title: '50 a second, after 24 s',
    pauseMs: 20,
    warmUpMs: 24_000,
    goals: { p50Us: 1, cpuUs: 1 },
  },
};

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
