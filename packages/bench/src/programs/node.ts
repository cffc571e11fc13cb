/**
 * The small program that runs one node of any system through that system's public API. It does what
 * its parent asks. Only the adapter differs, so all systems do the same work for each message.
 */
import { createHash, randomBytes } from 'node:crypto';
import { setTimeout as elapsed, setImmediate as nextTurn } from 'node:timers/promises';
import { Random } from '@hearsay/common/random';
import type { SharedMap } from '../../../library/src/index.js';
import { importLibrary, rivalModule } from '../installed.js';
import {
  type Content,
  lostAfterMs,
  numberedMessage,
  Tally,
} from '../measuring/numbered-messages.js';
import { reads, type Shape } from '../measuring/shapes.js';
import {
  type Client,
  type ClientOptions,
  defaultTopic,
  hearsay,
  type StartClient,
} from './clients.js';
import { sockets } from './sockets.js';

/** What the parent can call, one at a time. */
export type Calls = typeof calls;

const [system, node] = [process.argv[2] as string, Number(process.argv[3])];
/** All programs load their code at once, and then start one after the other. */
const startClient: StartClient =
  { hearsay, sockets }[system] ?? (await import(rivalModule(system))).startClient;
/** The monotonic clock is the same in all processes of a machine. */
const nowMs = () => Number(process.hrtime.bigint()) / 1e6;

let tally = new Tally();
let client: Client;
let isText: boolean;
/** While this is set, each message travels as the value of a new key. */
let carrier: SharedMap<Content> | undefined;
let filler: string | Buffer;
/** Large buffers are used again after their messages were awaited, since allocating is slow. */
let reused: Buffer[] = [];
let topics = [defaultTopic];
let [published, refused] = [0, 0];
/** The last message that this node has sent or received. */
let last: Content = '';
/** The time of each message that this node has sent or received, while these are recorded. */
let timesMs: number[] | undefined;
let awaited: { readonly count: number; reached(): void } | undefined;

function onMessage(content: Content): void {
  timesMs?.push(nowMs());
  last = content;
  tally.add(content, filler.length);
  checkAwaited();
}

function onGap(missed: number): void {
  tally.inGaps += missed;
  checkAwaited();
}

function checkAwaited(): void {
  if (awaited !== undefined && tally.delivered + tally.inGaps >= awaited.count) awaited.reached();
}

function publishNext(): Promise<unknown> | undefined {
  const own = isText ? filler : (reused[published % reused.length] ?? Buffer.from(filler));
  last = numberedMessage(node, published, own);
  timesMs?.push(nowMs());
  const topic = topics[published % topics.length] as string;
  const result = carrier?.set(`${published}`, last) ?? client.publish(last, topic);
  published += 1;
  return result;
}

function isSame(answer: Content | undefined, content: Content): boolean {
  if (typeof content === 'string' || typeof answer !== 'object') return answer === content;
  return Buffer.compare(answer, content) === 0;
}

function countRefusal(): void {
  refused += 1;
}

/** Publishes messages without awaiting any of them, and then waits for all. */
async function publishAtOnce(count: number): Promise<void> {
  const results: Promise<unknown>[] = [];
  for (let n = 0; n < count; n += 1) {
    const result = publishNext();
    if (result !== undefined) results.push(result);
  }
  await Promise.all(results).catch(() =>
    Promise.all(results.map((one) => one.catch(countRefusal))),
  );
  if (count > 1) await client.flush?.();
}

async function readyMap(): Promise<SharedMap<Content>> {
  const map = client.map?.() as SharedMap<Content>;
  await map.ready();
  return map;
}

const calls = {
  load: async () => void (await importLibrary()),
  async start(options: ClientOptions) {
    isText = options.isText;
    client = await startClient(options, onMessage, onGap);
    return client.address;
  },
  isReady: () => client.isReady?.() ?? true,
  /** Sets the size of the next messages, and whether their times are recorded. */
  prepare(bytes: number, isTimed: boolean) {
    filler = isText ? 'x'.repeat(bytes) : randomBytes(bytes);
    timesMs = isTimed ? [] : undefined;
  },
  /** Subscribes to this node's topics of a shape, and begins to count from 0. */
  async useShape(name: string, shape: Shape) {
    [tally, published, refused, isText] = [new Tally(), 0, 0, shape.isText];
    calls.prepare(shape.bytes, false);
    const isLarge = !isText && shape.bytes > Buffer.poolSize / 2;
    reused = Array.from({ length: isLarge ? shape.atOnce : 0 }, () => Buffer.from(filler));
    topics = Array.from({ length: shape.topics }, (_, n) => `${name}.${n}`);
    client.route?.(shape, topics);
    if (shape.isForRole && node > 0) await client.joinRole?.(isText);
    const own = topics.filter((_, n) => reads(shape, node, n));
    if (shape.pace !== 'requests' && own.length > 0) await client.subscribe?.(own, isText);
  },
  /** Publishes `atOnce` messages, and repeats that until `forMs` have passed. */
  async publish(atOnce: number, forMs: number) {
    const beganMs = nowMs();
    do await publishAtOnce(atOnce);
    while (nowMs() - beganMs < forMs);
    return { beganMs, published, refused };
  },
  /** Publishes one message in each turn of the event loop, as a web server does. */
  async publishInTurns(forMs: number) {
    const beganMs = nowMs();
    let result: Promise<unknown> | undefined;
    do {
      result = publishNext()?.catch(countRefusal);
      await nextTurn();
    } while (nowMs() - beganMs < forMs);
    await result;
    return { beganMs, published, refused };
  },
  /** Keeps `atOnce` requests in flight, to the other members, and checks each answer. */
  async request({ atOnce, members, isForRole }: Shape, forMs: number, isTimed = false) {
    const counts = { answered: 0, lost: 0, disordered: 0, slowestMs: 0 };
    const endMs = performance.now() + forMs;
    const options = { timeout: lostAfterMs };
    const requestInSeries = async (_: unknown, lane: number) => {
      do {
        published += 1;
        const content = numberedMessage(node, published, reused[lane] ?? filler);
        const sentMs = isTimed ? performance.now() : undefined;
        try {
          const answer = await (isForRole
            ? client.requestAny?.(content, options)
            : client.request?.(
                (node + 1 + (published % (members - 1))) % members,
                content as string,
                options,
              ));
          counts[isSame(answer, content) ? 'answered' : 'disordered'] += 1;
        } catch {
          counts.lost += 1;
        }
        if (sentMs) counts.slowestMs = Math.max(counts.slowestMs, performance.now() - sentMs);
      } while (performance.now() < endMs);
    };
    await Promise.all(Array.from({ length: atOnce }, requestInSeries));
    return { ...counts, tookS: (performance.now() - endMs + forMs) / 1_000 };
  },
  async publishSingly(count: number, pauseMs: number) {
    const beganMs = nowMs();
    for (let n = 0; n < count; n += 1) await publishAtOnce(1).then(() => elapsed(pauseMs));
    return { beganMs, published, refused };
  },
  async publishSteadily(pauseMs: number, forMs: number) {
    const beganMs = nowMs();
    while (nowMs() - beganMs < forMs) {
      publishNext()?.catch(countRefusal);
      await elapsed(pauseMs);
    }
    return { beganMs, published, refused };
  },
  /** From now on, the event loop turns once between two pauses. They take no processor time. */
  work(minMs: number, maxMs: number) {
    const [random, never] = [new Random(1), new Int32Array(new SharedArrayBuffer(4))];
    const pause = () => {
      Atomics.wait(never, 0, 0, minMs + random.below(maxMs - minMs));
      setImmediate(pause);
    };
    setImmediate(pause);
  },
  /** Waits until this many messages were delivered or reported as missed, or for the timeout. */
  async receive(count: number, timeoutMs: number) {
    let timer: NodeJS.Timeout | undefined;
    await new Promise<void>((reached) => {
      awaited = { count, reached };
      timer = setTimeout(reached, timeoutMs);
      checkAwaited();
    });
    clearTimeout(timer);
    awaited = undefined;
    return { ...tally, endedMs: nowMs() };
  },
  timed: () => ({ timesMs, lastDigest: createHash('sha256').update(last).digest('hex') }),
  usage() {
    const { userCPUTime, systemCPUTime, maxRSS } = process.resourceUsage();
    const neighbors = client.neighbors?.() ?? 0;
    return { cpuS: (userCPUTime + systemCPUTime) / 1e6, peakMb: maxRSS / 1_024, neighbors };
  },
  /** Bytes after a garbage collection. The second one waits until buffers have been freed. */
  memory() {
    for (let n = 0; n < 2; n += 1) globalThis.gc?.();
    const { heapUsed, external, rss } = process.memoryUsage();
    return { live: heapUsed + external, resident: rss };
  },
  async useMap(isUsed: boolean) {
    carrier?.removeAllListeners();
    carrier = isUsed ? await readyMap() : undefined;
    carrier?.on('change', (one) => one.author !== client.address && onMessage(one.value ?? ''));
  },
  /** Sets the keys from 0 on. @returns the address of this node. */
  async fillMap(count: number, value: string) {
    const map = await readyMap();
    await Promise.all(Array.from({ length: count }, (_, key) => map.set(`key-${key}`, value)));
    return client.address as string;
  },
  mapSize: async () => (await readyMap()).size,
  async awaitValues(count: number, value: string) {
    const map = await readyMap();
    for (let key = 0; key < count; key += 1)
      while (map.get(`key-${key}`) !== value) await elapsed(10);
  },
  async ask(timeoutMs: number) {
    const beganMs = nowMs();
    return { answers: await client.ask?.(timeoutMs), ms: nowMs() - beganMs };
  },
};

process.on('disconnect', () => process.exit());
process.on('message', async ([name, ...args]: [keyof Calls, ...unknown[]]) =>
  process.send?.({ result: await Reflect.apply(calls[name], calls, args) }),
);
