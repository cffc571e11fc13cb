/** A network of small programs, each with one node of Hearsay or gossipsub. */
import { fork } from 'node:child_process';
import { setTimeout as elapsed } from 'node:timers/promises';
import { type BenchGraph, neighborsIn, usualDegree } from '../graph.js';
import { type Receipt, Receipts } from '../measuring/receipts.js';
import type { Calls, ProgramSystem, Report } from '../programs/node.js';
import { type Running, timeoutMs } from '../system.js';

/** Milliseconds between two checks whether all nodes have enough neighbors. */
const checkMs = 200;

/** @param startSeeds if given, the nodes find each other through seeds instead of the graph. */
export async function startNodePrograms(
  system: ProgramSystem,
  graph: BenchGraph,
  startSeeds?: () => Promise<string[]>,
): Promise<Running<'publishBytes' | 'ask' | 'pids' | 'links'>> {
  const { nodes } = graph;
  const receipts = new Receipts(nodes, timeoutMs);
  const programs = Array.from({ length: nodes }, (_, node) =>
    startProgram(system, (receipt) => receipts.add(node, receipt)),
  );
  const at = (node: number) => programs[node] as (typeof programs)[number];
  const seeds = await startSeeds?.();
  const addresses: string[] = [];
  for (const [node, neighbors] of neighborsIn(graph).entries()) {
    const started = neighbors.flatMap((other) => addresses[other] ?? []);
    addresses.push(await at(node).call('start', seeds ?? started));
  }
  const neighborsMin = Math.min(usualDegree / 2, nodes - 1);
  const countLinks = () => Promise.all(programs.map(({ call }) => call('links', neighborsMin)));
  while ((await countLinks()).includes(0)) await elapsed(checkMs);
  return {
    pids: programs.map(({ pid }) => pid),
    links: (await countLinks()).reduce((sum, links) => sum + links) / 2,
    publishBytes: async (node, bytes) =>
      receipts.timeToAll(node, await at(node).call('publish', bytes)),
    ask: async (node) => {
      const { answers, ms } = await at(node).call('ask', timeoutMs);
      return answers === nodes ? ms : null;
    },
    close: async () => {},
  };
}

/** The program ends with this process. If it ends before, the trial fails. */
function startProgram(system: ProgramSystem, onReceipt: (receipt: Receipt) => void) {
  const child = fork(new URL('../programs/node.js', import.meta.url), [system]);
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
