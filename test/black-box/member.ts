/** One process of the cluster. Only this file imports Hearsay, and it does so as a user would. */
import { createPeer, type PeerOptions } from 'hearsay';
import { Dice } from './dice.js';
import { append, type Fact, topicOf } from './history.js';

export interface Setup {
  readonly seed: string;
  readonly options: PeerOptions & { name: string; host: string; topics: string[] };
}

export type Command = keyof typeof commands;

const { seed, options }: Setup = JSON.parse(process.argv[2] ?? '');
const { name, host, port, topics } = options;
const dice = new Dice(`${seed} ${name}`);
/** The deliveries of one turn are written together, to save processor time. */
const deliveries: (Fact & { is: 'delivered' })[] = [];
const note = (...facts: Fact[]) => append(name, [...deliveries.splice(0), ...facts]);
const textOf = (author: string, number: number, bytes: number) =>
  `${author} ${number} ${bytes} `.padEnd(bytes, `${number}.`);

let published = 0;
let written = 0;
let blockMs = 0;
let isWorking = false;
let queue: Promise<unknown> = Promise.resolve();

note({ is: 'starting', address: `${host}:${port}`, topics });
const peer = await createPeer(options);
note({ is: 'started' });
peer.on('warning', (text) => note({ is: 'warning', text }));
peer.on('gap', (gap) => note({ is: 'gap', ...gap }));
peer.on('message', ({ text, topic }) => {
  const [author = '', ...figures] = text.split(' ', 3);
  const [number = 0, bytes = 0] = figures.map(Number);
  if (text !== textOf(author, number, bytes) || topic !== topicOf(number))
    note({ is: 'error', text: `a message on ${topic} is damaged: ${text.slice(0, 100)}` });
  const last = deliveries.at(-1);
  if (last === undefined) setImmediate(note);
  if (last?.author === author) last.numbers.push(number);
  else deliveries.push({ is: 'delivered', author, numbers: [number] });
  if (blockMs === 0) return;
  note({ is: 'blocked', text: `for ${blockMs} ms` });
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
  blockMs = 0;
});

async function publish(count: number, bytes: number): Promise<void> {
  note({ is: 'publish', count });
  for (const end = published + count; published < end; published++) {
    const text = textOf(name, published, bytes);
    await peer.publish(published % 2 ? Buffer.from(text) : text, { topic: topicOf(published) });
  }
}

function write(): Promise<void> {
  const [key, value] = [`key-${dice.below(300)}`, `${name}/${written++}`];
  const deletes = dice.below(4) === 0;
  note(deletes ? { is: 'delete', key } : { is: 'set', key, value });
  return deletes ? peer.map('state').delete(key) : peer.map('state').set(key, value);
}

async function burst(count: number): Promise<void> {
  await publish(count, 1_000);
  await Promise.all(Array.from({ length: 20 }, write));
}

function read(is: 'ready' | 'read'): void {
  const entries = Object.fromEntries(peer.map<string>('state'));
  note({ is, entries, ballast: peer.map('ballast').size });
}

const commands = {
  ready: () => peer.ready().then(() => read('ready')),
  read: () => read('read'),
  work: () => (isWorking = true),
  rest: () => (isWorking = false),
  flood: () => publish(60, 100_000),
  burst: () => burst(300),
  smallBurst: () => burst(30),
  async ballast() {
    const keys = Array.from({ length: 2_000 }, (_, index) => `${index}`);
    note({ is: 'ballast', count: keys.length });
    await Promise.all(keys.map((key) => peer.map('ballast').set(key, key.padEnd(500))));
  },
  flush: () =>
    peer.flush({ timeout: '20s' }).then(
      () => note({ is: 'flushed' }),
      () => note({ is: 'flush-failed' }),
    ),
  async close() {
    note({ is: 'closing' });
    await peer.close();
    note({ is: 'closed' });
    process.exit();
  },
  /** A signal from outside could tear a line of the history. */
  kill() {
    note({ is: 'killed' });
    process.kill(process.pid, 'SIGKILL');
  },
  measure() {
    // Buffers count as freed only after a second collection.
    for (const _ of [1, 2]) globalThis.gc?.();
    note({ is: 'memory', ...process.memoryUsage() });
  },
};

/** Steps never overlap, so `flush` and `close` cover all that the history has before them. */
function enqueue(step: () => unknown): Promise<unknown> {
  queue = queue.then(step).catch((error) => note({ is: 'error', text: `${error}` }));
  return queue;
}

async function tick(): Promise<void> {
  await enqueue(() => isWorking && Promise.all([publish(10, 100), write()]));
  setTimeout(tick, 300);
}

process.on('message', (order: Command[] | { blockMs: number }) => {
  if ('blockMs' in order) blockMs = order.blockMs;
  else {
    for (const command of order) enqueue(commands[command]);
    enqueue(() => process.send?.('done'));
  }
});
void tick();
