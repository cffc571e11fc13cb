/** Folders of logs for tests: from the simulator, which knows the truth, or from single records. */
import { formatLogLine } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { type PlanInput, planSchema } from '@hearsay/simulator/plans/plan';
import { SimulationRun } from '@hearsay/simulator/simulation-run';
import { folderWith } from '../../../test/kit/folders.js';
import { headlineOf } from '../src/model/headline.js';
import { Network } from '../src/model/network.js';
import type { Run } from '../src/read/events-file.js';
import { openFolder } from '../src/read/open-folder.js';

export const startMs = Date.UTC(2026, 1, 1, 9, 30);
export const address = (port: number): string => `127.0.0.1:${port}`;
export const quickPeers = { gossipIntervalMs: 1_000, gossipCount: 0, livenessIntervalMs: 1_000 };

/** The log files of a run, and the true time of each line by its ID. */
export function simulate(plan: PlanInput) {
  const lines = new Map<string, string[]>();
  const trueTimes = new Map<string, number>();
  let run: SimulationRun | undefined;
  run = new SimulationRun(planSchema.parse(plan), {
    logged: ({ role, address }, line) => {
      const name = `${role}log_${address.port}.txt`;
      const own = lines.get(name) ?? [];
      lines.set(name, own);
      trueTimes.set(`${name}:${own.push(`${line}\n`)}`, startMs + (run?.nowMs ?? 0));
    },
  });
  while (!run.isOver) run.advance(1_000);
  const files = Object.fromEntries([...lines].map(([name, own]) => [name, own.join('')]));
  return { files, trueTimes };
}

export async function open(folder: string) {
  const opened = await openFolder(folder);
  if (!opened.ok) throw new Error(opened.error);
  const { recording } = opened.value.runs[0] as Run;
  return { ...opened.value, recording, network: new Network(recording.overview(false)) };
}

/** Five busy peers, unless the plan says otherwise. */
export async function networkOf(plan: PlanInput): Promise<Network> {
  const { files } = simulate({ peers: 5, forMs: 20_000, peer: quickPeers, ...plan });
  return (await open(folderWith(files))).network;
}

export const headlineAt = (network: Network, afterMs: number) =>
  headlineOf(network, network.stateAt(startMs + afterMs));

/** A line of the node on this port; seeds have ports below 6000. */
export function logLine(port: number, afterMs: number, record: LogRecord): string {
  const role = port < 6_000 ? 'seed' : 'peer';
  return `${formatLogLine({ wallMs: startMs + afterMs, role, address: address(port), record })}\n`;
}

export function started(port: number, afterMs = 0, process = 1): string {
  const common = { version: '0.1.0', node: 'v20', process };
  const seed = { config: 'config.txt', seeds: [], trustReports: 'false', probeIntervalMs: 1 };
  const peer = {
    livenessIntervalMs: 1_000,
    strikesMax: 3,
    neighborsMin: 4,
    neighborsMax: 9,
    rng: 1,
  };
  return port < 6_000
    ? logLine(port, afterMs, { event: 'seed-started', ...common, ...seed })
    : logLine(port, afterMs, { event: 'peer-started', ...common, ...peer });
}

const hashOf = (number: number) => number.toString(16).padStart(13, '0').padEnd(64, 'a');

export function made(port: number, afterMs: number, number = 1, message = `GOSSIP${number}`) {
  return logLine(port, afterMs, {
    event: 'gossip-made',
    message,
    hash: hashOf(number),
    neighbors: 1,
  });
}

export function received(port: number, afterMs: number, fromPort: number, number = 1): string {
  const [message, hash, from] = [`GOSSIP${number}`, hashOf(number), address(fromPort)];
  return logLine(port, afterMs, { event: 'gossip-received', message, hash, from });
}

export function linked(port: number, afterMs: number, neighbor: string): string {
  return logLine(port, afterMs, {
    event: 'neighbor',
    neighbor,
    kind: 'hearsay',
    dialedBy: 'us',
    from: 'x',
  });
}
