/** Starts the nodes of a system as small programs (programs/node.ts), each in its own process. */
import { fork } from 'node:child_process';
import { generateKeyPairSync } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as elapsed } from 'node:timers/promises';
import { issueCertificate } from '@hearsay/runtime/keys/x509';
import { type BenchGraph, neighborsIn, usualDegree } from '../graph.js';
import { importLibrary, rivalModule } from '../installed.js';
import { trialFolder } from '../measuring/trial-folder.js';
import type { ClientOptions } from '../programs/clients.js';
import type { Calls } from '../programs/node.js';
import { type System, timeoutMs } from '../system.js';

export type NodeProgram = ReturnType<typeof startProgram>;

/** Milliseconds between two checks whether all nodes are ready. */
const checkMs = 100;
/** A trial fails after this time, since an overloaded network may never recover. */
const trialMsMax = 400_000;

/**
 * Resolves when all nodes are ready. They end with this process.
 * @param graph each node dials its earlier neighbors, unless the system has a broker or seeds.
 * @param hasTls whether the broker uses TLS.
 */
export async function startNodePrograms(
  system: string,
  graph: BenchGraph,
  optionsOf: (node: number) => Omit<ClientOptions, 'node' | 'others' | 'neighborsMin'>,
  { hasTls = false, nodeFlags = [] as readonly string[] } = {},
): Promise<NodeProgram[]> {
  setTimeout(() => {
    throw new Error(`the nodes were not done within ${trialMsMax / 1_000} s`);
  }, trialMsMax);
  process.setMaxListeners(2 * graph.nodes + 10);
  const programs = Array.from({ length: graph.nodes }, (_, node) =>
    startProgram(system, node, nodeFlags),
  );
  const hasBroker = system === 'redis' || system === 'nats';
  const tls = hasBroker && hasTls ? writeCertificate() : undefined;
  const broker = hasBroker && [await (await import(rivalModule(system))).startBroker(tls?.file)];
  const isComplete = 2 * graph.edges.length === graph.nodes * (graph.nodes - 1);
  const neighborsMin = Math.min(isComplete ? Infinity : usualDegree / 2, graph.nodes - 1);
  const addresses: (string | undefined)[] = [];
  for (const [node, neighbors] of neighborsIn(graph).entries()) {
    const others = broker || neighbors.flatMap((other) => addresses[other] ?? []);
    const options = {
      ...optionsOf(node),
      node,
      others,
      neighborsMin,
      certificate: tls?.certificate,
    };
    addresses.push(await programs[node]?.call('start', options));
  }
  do await elapsed(checkMs);
  while ((await Promise.all(programs.map(({ call }) => call('isReady')))).includes(false));
  return programs;
}

/** The processes of a trial, with the server of a broker. */
export async function pidsOf(programs: readonly NodeProgram[]): Promise<number[]> {
  const { serverPids } = await import(rivalModule('server'));
  return [...programs.map(({ pid }) => pid), ...serverPids];
}

/** A self-signed certificate for `localhost`, and a file that holds it with its key. */
function writeCertificate() {
  const own = { name: 'localhost', privateKey: generateKeyPairSync('ed25519').privateKey };
  const certificate = issueCertificate(own, own, { isAuthority: true }).toString();
  const file = join(trialFolder(), 'broker.pem');
  writeFileSync(file, certificate + own.privateKey.export({ type: 'pkcs8', format: 'pem' }));
  return { certificate, file };
}

/** Three seeds in this process, which carry no messages. Returns their addresses. */
export async function startSeeds(): Promise<string[]> {
  const { createSeed } = await importLibrary();
  const seeds = await Promise.all([0, 0, 0].map((port) => createSeed({ port })));
  return seeds.map(({ address }) => address);
}

/** Peers with seeds and default options, which answer queries from a function. */
export const hearsayPrograms: System<'ask'> = async (graph) => {
  const options = { isSubscriber: false, isText: true, peer: { seeds: await startSeeds() } };
  const programs = await startNodePrograms('hearsay', graph, () => options);
  return {
    ask: async (node) => {
      const { answers, ms } = await (programs[node] as NodeProgram).call('ask', timeoutMs);
      return answers === graph.nodes ? ms : null;
    },
    close: async () => {},
  };
};

/** The program inherits Node's flags, such as `--cpu-prof`. If it ends, the trial fails. */
export function startProgram(system: string, node: number, nodeFlags: readonly string[] = []) {
  const child = fork(new URL('../programs/node.js', import.meta.url), [system, String(node)], {
    execArgv: [...process.execArgv, ...nodeFlags, '--expose-gc'],
  });
  // After a failure the program may be too busy to notice that its parent has ended.
  process.on('exit', (code) => code !== 0 && child.kill('SIGKILL'));
  child.on('exit', () => {
    throw new Error('the process of a node has ended');
  });
  return {
    pid: child.pid as number,
    call: <Name extends keyof Calls>(name: Name, ...args: Parameters<Calls[Name]>) =>
      new Promise<Awaited<ReturnType<Calls[Name]>>>((resolve) => {
        child.once('message', ({ result }: { result: never }) => resolve(result));
        child.send([name, ...args]);
      }),
  };
}
