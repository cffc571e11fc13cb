/** One process of the cluster. Only this file loads Hearsay, and it does so as a user would. */
import { setImmediate as nextTurn } from 'node:timers/promises';
import { createPeer, type PeerOptions } from 'hearsay';
import { Dice } from './dice.js';
import { append, type Fact, roomOf, topicOf } from './history.js';
import { Rooms } from './rooms.js';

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
const block = (ms: number) => Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

let published = 0;
let posted = 0;
let written = 0;
let blockMs = 0;
let isWorking = false;
let isBusy = false;
let queue: Promise<unknown> = Promise.resolve();

note({ is: 'starting', address: `${host}:${port}`, topics });
const peer = await createPeer(options);
note({ is: 'started' });
const roomDice = new Dice(`${seed} ${name} rooms`);
const rooms = new Rooms(peer, roomDice, note);
peer.on('warning', (text, { code }) => {
  // A warning during `close` excuses a loss, which one about a Redis client must not do.
  if (code !== 'REDIS_CLOSED') note({ is: 'warning', text });
});
peer.on('gap', (gap) => note({ is: 'gap', ...gap }));
peer.on('member-dead', (member) => note({ is: 'dead', name: member.name }));
peer.on('message', ({ text, topic }) => {
  if (text.startsWith('post ')) return;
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
  block(blockMs);
  blockMs = 0;
});

async function publish(count: number, bytes: number): Promise<void> {
  note({ is: 'publish', count });
  for (const end = published + count; published < end; published++) {
    const text = textOf(name, published, bytes);
    await peer.publish(published % 2 ? Buffer.from(text) : text, { topic: topicOf(published) });
  }
}

async function post(count: number): Promise<void> {
  note({ is: 'post', count });
  for (const end = posted + count; posted < end; posted++)
    await peer.publish(`post ${name} ${posted}`, { topic: roomOf(posted) });
  // The peer sends its messages at the end of the turn.
  await nextTurn();
  note({ is: 'posted', count });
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

/** The event loop turns once between two stretches of work, which take no processor time. */
async function workWithoutBreak(): Promise<void> {
  isBusy = true;
  while (isBusy) {
    block(200 + dice.below(700));
    note({ is: 'worked' });
    await nextTurn();
  }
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
  leaveRooms: () => rooms.leaveAll(),
  getBusy: () => void workWithoutBreak(),
  calmDown: () => (isBusy = false),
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
    isWorking = false;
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

async function keepPosting(): Promise<void> {
  await enqueue(() => isWorking && post(1 + roomDice.below(4)));
  setTimeout(keepPosting, 30);
}

/** This does not wait for the queue, so subscriptions also change while a step waits. */
function keepSubscribing(lastMs: number): void {
  const nowMs = performance.now();
  if (nowMs - lastMs > 800) note({ is: 'stalled' });
  if (isWorking) rooms.change();
  setTimeout(keepSubscribing, roomDice.below(300), nowMs);
}

process.on('message', (order: Command[] | { blockMs: number }) => {
  if ('blockMs' in order) blockMs = order.blockMs;
  else {
    for (const command of order) enqueue(commands[command]);
    enqueue(() => process.send?.('done'));
  }
});
void tick();
void keepPosting();
keepSubscribing(performance.now());
