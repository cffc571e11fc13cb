/** Hearsay as the commands `seed` and `peer`, with a process for each node. */
import { basename, dirname } from 'node:path';
import { type Address, addressOf, type NodeRole } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import {
  startTemporaryCluster,
  type TemporaryClusterOptions,
} from '@hearsay/lab/cluster/processes/temporary-cluster';
import { FileClient } from '@hearsay/peer/variants/files/file-client';
import type { FetchedFile } from '@hearsay/peer/variants/files/file-fetch';
import { fileTarget } from '@hearsay/runtime/files/download-target';
import { LogBlocks } from '@hearsay/runtime/log/log-reader';
import { DatagramClient } from '@hearsay/runtime/sockets/datagram-client';
import { connectControl } from '@hearsay/service/cli/connect-control';
import type { LossyTraffic } from '../measuring/lossy-traffic.js';
import { trialFolder } from '../measuring/trial-folder.js';
import { type MessageTimes, type Network, type System, timeoutMs } from '../system.js';

/** Milliseconds for a network to form on a busy machine. */
const formMs = 120_000;
/** Milliseconds for a failure to be detected on a busy machine. */
const detectionMsMax = 30_000;

/** With these flags a peer sends one message at its start, and then only what it is told to. */
export const silentPeerFlags = ['--log-liveness', 'off', '--gossip-interval', '1h'];

export interface CommandOptions extends Partial<ClusterOptions> {
  /** The role whose processes are measured. By default these are the peers. */
  readonly measured?: NodeRole;
  /** Whether to stop reading the logs once the network has formed, which saves CPU time. */
  readonly stopsReadingLogs?: boolean;
}

type ClusterOptions = Omit<TemporaryClusterOptions, 'logDir'>;

/** Peers and, by default, three seeds. They are ready when each peer has sent a message. */
export function hearsayCommands({
  measured = 'peer',
  stopsReadingLogs = false,
  ...options
}: CommandOptions): System<Exclude<keyof Network, 'fetch'>> {
  return async ({ nodes }) => {
    /** The time at which each peer has sent its first message. */
    const firstMadeMs = new Map<string, number>();
    const onEntry = ({ address, record, wallMs }: LogEntry): void => {
      if (record.event === 'gossip-made' && !firstMadeMs.has(address))
        firstMadeMs.set(address, wallMs);
    };
    const cluster = await startCluster({ seeds: 3, peers: nodes, ...options }, onEntry);
    const isFormed = await cluster.waitUntilSettled(formMs);
    if (!isFormed) throw new Error(`the network did not form in ${formMs / 1_000} s`);
    if (stopsReadingLogs) cluster.stopReadingLogs();
    const processes = cluster.nodes.filter(({ role }) => role === measured);
    const at = (node: number) => processes[node] as NodeProcess;
    const messages = new Map<string, MessageTimes>();
    return {
      pids: processes.map(({ pid }) => pid as number),
      publish: (node, text) => {
        const madeMs = Date.now();
        messages.set(text, { madeMs, lastMs: madeMs, receivers: 0 });
        at(node).type(text);
      },
      messageTimes: async () => {
        await cluster.end();
        for (const { logFile } of processes) readMessageTimes(messages, logFile);
        return [...messages.values()];
      },
      ask: async (node) => {
        const client = await connectControl({ peer: at(node).address, silenceMs: timeoutMs });
        const beganMs = performance.now();
        const { answers } = await client.ask('ready?', { timeoutMs });
        const ms = performance.now() - beganMs;
        client.close();
        return answers.filter(({ text }) => text.trim() === 'ok').length === nodes ? ms : null;
      },
      kill: async (node, manner, settleMs) => {
        const victim = at(node);
        const death = await cluster.takeDown(victim, manner, detectionMsMax);
        await cluster.waitUntil(() => false, settleMs);
        victim.kill();
        return {
          nodesMs: death.droppedMs === undefined ? null : death.droppedMs - death.atMs,
          seedsMs: cluster.network.outcomeOf(death).removedAfterMs,
          reports: Math.max(0, ...death.reportCounts.values()),
          removals: Math.max(0, ...[...death.removals.values()].map(({ length }) => length)),
        };
      },
      falseDeathsDuring: async (activity, settleMs) => {
        const beganMs = Date.now();
        await activity();
        await cluster.waitUntil(() => false, settleMs);
        return cluster.network.removedPeers(beganMs).length;
      },
      firstMessageMs: () => {
        // Only the last peer finds others at once; the first must wait for a second one.
        const { address, startedMs } = processes.at(-1) as NodeProcess;
        const madeMs = firstMadeMs.get(address);
        return madeMs === undefined ? null : madeMs - startedMs;
      },
      close: async () => {
        await cluster.end();
        // A peer that could not write its log, for example, would distort the figures.
        const warned = cluster.nodes.find(({ stderr }) => stderr !== '');
        if (warned !== undefined) throw new Error(warned.stderr.split('\n')[0]);
      },
    };
  };
}

/** Starts quiet seeds and peers, which run until the cluster or this process ends. */
export async function startCluster(
  { seedFlags = [], peerFlags = [], ...options }: ClusterOptions,
  onEntry: (entry: LogEntry) => void = () => {},
) {
  const started = await startTemporaryCluster(
    {
      ...options,
      seedFlags: ['--quiet', ...seedFlags],
      peerFlags: ['--quiet', ...peerFlags],
      logDir: trialFolder(),
    },
    { onEntry },
  );
  if (started.ok) return started.value;
  const { node, code, stderr } = started.error;
  throw new Error(`${node} did not start: ${stderr.trim() || code}`);
}

/**
 * Matches the log line of a typed message, when it is first sent or received. The logs have ten
 * million lines, and parsing each of them completely would take minutes.
 */
const gossipPattern = /^(\S+) \[peer \S+\] gossip-(made|received) message=\S+:(#\d+) /;

/** Adds the times at which a peer has sent and received the messages. */
function readMessageTimes(messages: ReadonlyMap<string, MessageTimes>, logFile: string): void {
  const log = new LogBlocks(logFile);
  for (let block = log.next(true); block !== undefined; block = log.next(true)) {
    for (const line of block.lines) {
      if (line.includes('] left-out ')) throw new Error('a peer could not log all messages');
      const [, time = '', how, text = ''] = gossipPattern.exec(line) ?? [];
      const message = messages.get(text);
      if (message === undefined) continue;
      if (how === 'made') message.madeMs = Date.parse(time);
      else {
        message.lastMs = Math.max(message.lastMs, Date.parse(time));
        message.receivers += 1;
      }
    }
  }
}

/** Peers that share the folder of a file. This process fetches the file as `peer get` does. */
export function hearsayFileSharing(file: string, traffic: LossyTraffic): System<'fetch'> {
  return async ({ nodes }) => {
    const peerFlags = ['--no-seeds', '--share', dirname(file)];
    const cluster = await startCluster({ seeds: 0, peers: nodes, peerFlags });
    const providers = cluster.nodes.map(({ address }) => addressOf(address));
    return {
      fetch: (path) => fetchFile(providers, basename(file), path, traffic),
      close: () => cluster.end(),
    };
  };
}

/** Fetches a file to a path. Datagrams are dropped at random in both directions. */
async function fetchFile(
  providers: readonly Address[],
  filename: string,
  path: string,
  traffic: LossyTraffic,
): Promise<void> {
  const socket = await DatagramClient.open(providers[0] as Address);
  traffic.applyTo(socket);
  const client = new FileClient(socket, providers, socket.secret);
  socket.attach({
    wake: () => client.wake(),
    datagramReceived: (from, bytes) => {
      if (traffic.send(bytes)) client.datagramReceived(from, bytes);
    },
  });
  const outcome = await new Promise<FetchedFile | string>((ended) => {
    client.fetch({ filename, downloadTarget: fileTarget(path), ended });
  });
  socket.close();
  if (typeof outcome === 'string') throw new Error(outcome);
}
