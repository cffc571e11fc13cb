/** A network of small programs, each with one node of Hearsay or gossipsub. */
import { fork } from 'node:child_process';
import { setTimeout as elapsed } from 'node:timers/promises';
import { neighborsIn, regularGraph } from '../dissemination/graph.js';
import { importLibrary } from './library.js';
import { timeoutMs, type WithNetwork } from './network.js';
import type { Calls, ProgramSystem, Report } from './program.js';
import { type Receipt, Receipts } from './receipts.js';

/** Each node opens four connections, as a peer of Hearsay does by default. */
const degree = 8;
const checkMs = 200;

export const withPrograms =
  (system: ProgramSystem): WithNetwork =>
  async ({ nodes, bytes }, use) => {
    const receipts = new Receipts(nodes, timeoutMs);
    const programs = Array.from({ length: nodes }, (_, node) =>
      startProgram(system, (receipt) => receipts.add(node, receipt)),
    );
    const at = (node: number) => programs[node] as (typeof programs)[number];
    const seeds = system === 'hearsay' ? await startSeeds() : undefined;
    const graph = regularGraph(nodes, Math.min(degree, 2 * Math.floor((nodes - 1) / 2)), 1);
    const addresses: string[] = [];
    for (const [node, neighbors] of neighborsIn(graph).entries()) {
      const started = neighbors.flatMap((other) => addresses[other] ?? []);
      addresses.push(await at(node).call('start', seeds ?? started));
    }
    const neighborsMin = Math.min(degree / 2, nodes - 1);
    const countLinks = () => Promise.all(programs.map(({ call }) => call('links', neighborsMin)));
    while ((await countLinks()).includes(0)) await elapsed(checkMs);
    return use({
      publish: async (node) => receipts.timeToAll(node, await at(node).call('publish', bytes)),
      ask: async (node) => {
        const { answers, ms } = await at(node).call('ask');
        return answers === nodes ? ms : null;
      },
      overlay: {
        pids: programs.map(({ pid }) => pid),
        links: (await countLinks()).reduce((sum, links) => sum + links) / 2,
      },
    });
  };

/** Three seeds in this process. They carry no messages. */
async function startSeeds(): Promise<string[]> {
  const { createSeed } = await importLibrary();
  const seeds = await Promise.all([0, 0, 0].map((port) => createSeed({ port })));
  return seeds.map(({ address }) => address);
}

/** The program ends with this process. If it ends before, the trial fails. */
function startProgram(system: ProgramSystem, onReceipt: (receipt: Receipt) => void) {
  const child = fork(new URL('./program.js', import.meta.url), [system]);
  let onResult: (result: never) => void;
  child.on('message', (report: Report) => {
    if ('receipt' in report) onReceipt(report.receipt);
    else onResult(report.result as never);
  });
  child.on('exit', () => {
    throw new Error('the process of a node has ended');
  });
  return {
    pid: child.pid as number,
    call: <Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>) =>
      new Promise<Awaited<ReturnType<Calls[Name]>>>((resolve) => {
        onResult = resolve;
        child.send([name, ...args]);
      }),
  };
}
