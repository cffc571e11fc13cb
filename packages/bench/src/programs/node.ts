/** A small program with one node of Hearsay or gossipsub. It does what its parent asks. */
import { randomBytes } from 'node:crypto';
import { importLibrary, rivalModule } from '../installed.js';
import { type Receipt, receiptFor } from '../measuring/receipts.js';

export type ProgramSystem = 'hearsay' | 'gossipsub';

/** What the parent can call, one at a time. */
export type Calls = typeof calls;
/** What the parent receives. */
export type Report = { readonly result?: unknown } | { readonly receipt: Receipt };

interface ProgramNode {
  readonly address: string;
  /** The number of its connections; 0 until it has enough to forward as usual. */
  links(neighborsMin: number): number;
  publish(data: Uint8Array): Promise<unknown>;
  /** Resolves with the number of answers. */
  ask?(timeoutMs: number): Promise<number>;
}

const system = process.argv[2] as ProgramSystem;
/** All programs load their code at once, and then start one after the other. */
const starter: Promise<typeof startPeer> =
  system === 'hearsay'
    ? importLibrary().then(() => startPeer)
    : import(rivalModule(system)).then(({ startGossipsub }) => startGossipsub);
let node: ProgramNode;

const calls = {
  /** @param others Hearsay's seeds, or the nodes that gossipsub dials. */
  async start(others: readonly string[]): Promise<string> {
    node = await (await starter)(others, (data) => report({ receipt: receiptFor(data) }));
    return node.address;
  },
  links: async (neighborsMin: number) => node.links(neighborsMin),
  async publish(bytes: number): Promise<Receipt> {
    const data = randomBytes(bytes);
    const receipt = receiptFor(data);
    // A rejection ends this process, and with it the trial.
    void node.publish(data);
    return receipt;
  },
  async ask(timeoutMs: number): Promise<{ answers: number | undefined; ms: number }> {
    const beganMs = performance.now();
    return { answers: await node.ask?.(timeoutMs), ms: performance.now() - beganMs };
  },
};

async function startPeer(
  seeds: readonly string[],
  heard: (data: Uint8Array) => void,
): Promise<ProgramNode> {
  const peer = await (await importLibrary()).createPeer({ seeds });
  // Reading `text` would decode the random bytes as UTF-8, which takes longer than their transfer.
  peer.on('message', ({ data }) => data && heard(data));
  peer.respond(() => 'ok');
  return {
    address: peer.address,
    links: (neighborsMin) => (peer.neighbors().length < neighborsMin ? 0 : peer.neighbors().length),
    publish: (data) => peer.publish(data),
    ask: async (timeoutMs) => {
      const { answers } = await peer.ask('ready?', { timeout: timeoutMs });
      return answers.filter(({ text }) => text === 'ok').length;
    },
  };
}

function report(what: Report): void {
  process.send?.(what);
}

process.on('disconnect', () => process.exit());
process.on('message', async ([name, ...args]: [keyof Calls, ...unknown[]]) =>
  report({ result: await Reflect.apply(calls[name], calls, args) }),
);
