/**
 * `npm start`: runs seeds and peers as real processes and shows them live, until Ctrl-C or for a
 * given time.
 *
 * When a peer dies, the network handles it first: its neighbors report it, the seeds remove it, and
 * its connections are replaced. Only then does a new peer start in its place, on a new port: the
 * others know the key of the old address, and would refuse another one there.
 */

import { once } from 'node:events';
import { relative, resolve } from 'node:path';
import { type NodeId, portMax } from '@hearsay/common/address';
import type { LogEntry } from '@hearsay/common/log/log-line';
import {
  choice,
  count,
  described,
  file,
  flag,
  time,
  unset,
  type Values,
} from '@hearsay/common/options/builders';
import { decideOption, format } from '@hearsay/common/options/node-options';
import { pluralize } from '@hearsay/common/pluralize';
import type { Cli } from '@hearsay/runtime/cli/command';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { makeNonBlocking } from '@hearsay/runtime/cli/terminal';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { RepeatFilter } from '@hearsay/runtime/log/repeat-filter';
import { portState } from '@hearsay/runtime/ports/port-state';
import { typedCommand } from '@hearsay/runtime/process/typed-command';
import { typedPath } from '@hearsay/runtime/system/command-line';
import { webOptions } from '@hearsay/web/web-options';
import { LocalCluster, loopbackIp, type StartError } from '../processes/local-cluster.js';
import type { NodeProcess } from '../processes/node-process.js';
import type { LocalNode, NetworkState } from '../state/network-state.js';
import { type LiveView, PlainTextView, renderTables, TerminalView } from './live-view.js';
import { type Notice, noticeFor } from './notice.js';
import { type PreflightResult, portTakenMessage, preflight } from './preflight.js';
import { Routes } from './routes.js';
import { neighborsMinFor } from './sparse-graph.js';
import { formatSummary, summarizeNetwork } from './summary.js';

export const startOptions = {
  peers: count('--peers N', '5', [0, 200], { help: 'number of peers' }),
  forMs: time('--for TIME', described('until Ctrl-C', 0), ['1s', '24h', '30s'], {
    help: 'time to run after all nodes have started',
  }),
  killOne: flag('--kill-one', { help: 'kill a random peer once the network has formed' }),
  timing: choice('--timing WHICH', 'quick', ['quick', 'assignment'], {
    help:
      'quick: gossip and liveness requests every second; ' +
      'assignment: ten messages, one every 5 s, and liveness requests every 13 s',
  }),
  overlay: choice('--overlay WHICH', 'ranked', ['ranked', 'mesh'], {
    help:
      'ranked: a few neighbors each, preferring older peers; mesh: every peer connects to ' +
      'every other, without seeds',
  }),
  transport: choice('--transport HOW', unset('tcp, or tls in a mesh'), ['tcp', 'tls'], {
    help: 'tcp, or tls for encrypted connections',
  }),
  format,
  decide: decideOption,
  config: file('--config FILE', unset('config.txt, or three local seeds if there is none'), {
    help: 'file that lists the seeds',
  }),
  logDir: file('--log-dir DIR', 'logs', { help: 'folder for the log files' }),
  web: flag('--web', { help: 'also show the network in the browser; prints the address' }),
  ...webOptions,
  json: flag('--json', { help: 'print the summary as JSON on stdout, and all else on stderr' }),
};

type StartOptions = Values<typeof startOptions>;

/** Each timing has a gossip interval, a number of messages and a liveness interval. */
const timings = { quick: ['1s', '0', '1s'], assignment: ['5s', '10', '13s'] } as const;
/**
 * The first peer's port is this far from the first seed's (5001 → 6001). Networks with different
 * seeds thus use different ports.
 */
const peerPortOffset = 1_000;
/** A mesh has no seeds that could determine the ports. */
const meshAddresses = { ip: '127.0.0.1', portFrom: 7_001 };
const refreshMs = 250;
/** After this time, a dead peer is replaced even if a seed still lists it. */
const replaceTimeoutMs = 60_000;

/** @returns the exit code. */
export async function start(options: StartOptions, cli: Cli): Promise<number> {
  const isMesh = options.overlay === 'mesh';
  if (isMesh && options.peers === 0)
    throw new UsageError('a mesh needs at least one peer: use --peers 1 or more');
  if (isMesh && options.decide === 'majority')
    throw new UsageError('a mesh has no seeds that could vote: leave out --decide');
  if (options.format === 'literal' && transportOf(options) === 'tls')
    throw new UsageError('TLS signs each message, so it cannot be literal: use --transport tcp');
  const checked = await preflight(options.config, options.logDir, !isMesh);
  for (const note of [...checked.notes, ...defaultSeedLines(checked, options)]) cli.tell(note);
  const page =
    options.web || options.webPort !== undefined ? await servePage(options, cli) : undefined;
  cli.atEnd(() => page?.close());
  const pageLines = page === undefined ? [] : [`see it in the browser: ${page.url}`];
  const code = await new LiveNetwork(options, checked, pageLines, cli).run();
  const folder = typedPath(displayPath(options.logDir));
  if (page && code === 0) cli.tell(`to see it again: ${typedCommand('lab watch')} ${folder}`);
  return code;
}

/** The code of the page is loaded only if it is wanted. */
async function servePage(options: StartOptions, cli: Cli) {
  const { followLogs } = await import('@hearsay/web/read/open-folder');
  const { serve } = await import('@hearsay/web/server');
  return serve(followLogs(options.logDir), options, (line) => cli.tell(line));
}

/**
 * A mesh uses TLS by default: its peers keep trying to reconnect to lost peers, and only a key
 * shows whether another node has taken the port.
 */
function transportOf({ transport, overlay }: StartOptions): 'tcp' | 'tls' {
  return transport ?? (overlay === 'mesh' ? 'tls' : 'tcp');
}

class LiveNetwork {
  private readonly view: LiveView;
  private readonly cluster: LocalCluster;
  private readonly network: NetworkState;
  private readonly logDir: string;
  private readonly startedMs = Date.now();
  /** This is undefined until all nodes have started. */
  private endsMs: number | undefined;
  private readonly replacedPeers = new WeakSet<LocalNode>();
  private readonly routes = new Routes();
  private readonly repeats = new WeakMap<NodeProcess, RepeatFilter>();
  /** The first peer, or the peer that has taken its place. */
  private firstPeer: NodeId | undefined;
  private isReplacing = false;
  /** Whether the mesh was complete at the last tick. */
  private wasComplete = false;
  private hasKilledPeer = false;
  private hasOwnIps = false;

  constructor(
    private readonly options: StartOptions,
    private readonly checked: PreflightResult,
    private readonly pageLines: readonly string[],
    private readonly cli: Cli,
  ) {
    const { json, logDir, peers, overlay } = options;
    makeNonBlocking(cli.out);
    const canRedraw = !json && cli.out.isTTY && process.env.TERM !== 'dumb';
    this.view = canRedraw
      ? new TerminalView(cli.out, cli.style.colors)
      : new PlainTextView(cli.out);
    this.logDir = displayPath(logDir);
    this.cluster = new LocalCluster(
      { config: checked.config, logDir, peers, overlay },
      {
        onEntry: (entry, node) => this.showEntry(entry, node),
        onStderr: (line) => this.notify('bad', line),
        onExit: ({ role, address, exit }) => {
          const how = exit?.signal
            ? `was killed (${exit.signal})`
            : `exited with code ${exit?.code}`;
          this.notify('bad', `${role} ${address} ${how}`);
        },
      },
    );
    this.network = this.cluster.network;
  }

  async run(): Promise<number> {
    const { cluster, network, startedMs, logDir } = this;
    const { out } = this.cli;
    const { forMs } = this.options;
    const stop = new AbortController();
    const finish = () => stop.abort();
    this.cli.atEnd(onInterrupt((isRepeated) => (isRepeated ? cluster.killAll() : finish())));
    if (out.isTTY) process.on('SIGTSTP', this.suspend);
    const ticking = setInterval(() => this.tick(), refreshMs);
    const failed = this.startNodes().then((error) => {
      if (cluster.isEnding) return undefined;
      if (error !== undefined) finish();
      else if (forMs > 0) {
        setTimeout(finish, forMs).unref();
        this.endsMs = Date.now() + forMs;
        this.notify('plain', `all nodes have started; the network ends in ${forMs / 1_000} s`);
      }
      return error;
    });
    await once(stop.signal, 'abort');
    const nowMs = Date.now();
    clearInterval(ticking);
    this.view.close?.();
    // These tables stay in the terminal, and show the network as it was before its shutdown.
    const style = { ...this.cli.style, columns: out.columns || 80 };
    const snapshot = { network, nowMs, startedMs, logDir, logFiles: this.logFiles() };
    const { above, peerLines } = renderTables(snapshot, style);
    await cluster.end();
    const error = await failed;
    process.off('SIGTSTP', this.suspend);
    if (error !== undefined) return this.printStartError(error);
    network.finish(nowMs);
    const logs = cluster.nodes
      .filter(({ address }) => network.seeds.has(address) || network.peers.has(address))
      .map(({ logFile }) => displayPath(logFile));
    const summary = summarizeNetwork(network, startedMs, nowMs, logs);
    const lines = this.options.json
      ? [JSON.stringify(summary, undefined, 2)]
      : [...(out.isTTY ? [...above, ...peerLines, ''] : []), ...formatSummary(summary)];
    process.stdout.write(`${lines.join('\n')}\n`);
    return 0;
  }

  /** Ctrl-Z restores the shell's screen. The next refresh after `fg` takes it again. */
  private readonly suspend = (): void => {
    this.view.leaveScreen?.();
    setImmediate(() => process.kill(process.pid, 'SIGSTOP'));
  };

  /** @returns the first error. */
  private async startNodes(): Promise<StartError | undefined> {
    const { decide = 'alone', peers } = this.options;
    for (const line of [`log files are in ${this.logDir}`, ...this.pageLines])
      this.notify('plain', line);
    if (this.options.format === 'literal') await this.findOwnIps();
    const seedFlags = [...this.commonFlags, '--decide', decide];
    const error = await this.cluster.startSeeds(this.checked.seeds, seedFlags);
    if (error !== undefined) return error;
    if (peers === 0) return undefined;
    // The first peer starts alone. It may have other flags, and a mesh is joined through it.
    const first = await this.startPeers(1, true);
    const started = first.ok ? await this.startPeers(peers - 1, false) : first;
    return started.ok ? undefined : started.error;
  }

  /** Literal messages name no ports. Linux and Windows have all loopback IPs, but macOS has one. */
  private async findOwnIps(): Promise<void> {
    const { ip } = this.checked.seeds[0] ?? meshAddresses;
    const last = { ip: loopbackIp(this.options.peers), port: 0 };
    this.hasOwnIps = ip.startsWith('127.') && (await portState(last)) === 'free';
    if (!this.hasOwnIps)
      this.notify('plain', `all peers share the IP ${ip}, so all messages name it`);
  }

  private get commonFlags(): string[] {
    const wireFlags = ['--transport', transportOf(this.options), '--format', this.options.format];
    return ['--quiet', '--status-interval', '1s', ...wireFlags];
  }

  private async startPeers(count: number, isFirst: boolean) {
    const [gossip, messages, liveness] = timings[this.options.timing];
    const [member] = this.network.runningPeers();
    const flags = [
      ...this.commonFlags,
      ...['--gossip-interval', gossip, '--gossip-count', messages, '--strikes', '3'],
    ];
    const [seed] = this.checked.seeds;
    const { hasOwnIps } = this;
    if (seed === undefined) {
      flags.push('--overlay', 'mesh', '--period', liveness);
      if (member !== undefined) flags.push('--connect', member.name);
      return this.cluster.startPeers(count, { ...meshAddresses, hasOwnIps }, flags);
    }
    const { ip, port } = seed;
    const portFrom =
      port + (port + 2 * peerPortOffset > portMax ? -peerPortOffset : peerPortOffset);
    flags.push('--liveness-interval', liveness);
    const neighborsMin = neighborsMinFor(this.options.peers, isFirst);
    if (neighborsMin !== undefined) flags.push('--neighbors-min', `${neighborsMin}`);
    const started = await this.cluster.startPeers(count, { ip, portFrom, hasOwnIps }, flags);
    if (isFirst && started.ok) this.firstPeer = started.value[0]?.address;
    return started;
  }

  private tick(): void {
    const nowMs = Date.now();
    const { network, startedMs, logDir, options } = this;
    if (network.isMesh) this.announceCompleteMesh();
    if (options.killOne && !this.hasKilledPeer && network.isSettled) this.killRandomPeer();
    if (!this.isReplacing) void this.replaceDeadPeer(nowMs);
    const lines = [...defaultSeedLines(this.checked, options), ...this.pageLines];
    const hint = [...lines, this.hint(nowMs)].join('\n');
    this.routes.sample(nowMs);
    const logFiles = this.logFiles();
    const routes = this.routes.latest;
    this.view.refresh({ network, nowMs, startedMs, logDir, logFiles, hint, routes });
  }

  private logFiles(): Map<string, string> {
    return new Map(
      this.cluster.nodes.map(({ address, logFile }) => [address, displayPath(logFile)]),
    );
  }

  /** Announces it when the mesh first forms, and again after each death. */
  private announceCompleteMesh(): void {
    const { isComplete } = this.network;
    const peers = pluralize(this.network.runningPeers().length, 'peer');
    if (isComplete && !this.wasComplete)
      this.notify('good', `the mesh is complete: all ${peers} are connected`);
    this.wasComplete = isComplete;
  }

  private hint(nowMs: number): string {
    const { forMs } = this.options;
    if (forMs === 0) return 'Ctrl-C ends the network';
    const when =
      this.endsMs === undefined
        ? `${forMs / 1_000} s after all nodes have started`
        : `in ${Math.max(0, Math.round((this.endsMs - nowMs) / 1_000))} s`;
    return `Ctrl-C ends the network (it ends automatically ${when})`;
  }

  private killRandomPeer(): void {
    this.hasKilledPeer = true;
    const victim = this.cluster.randomPeer(({ address }) => this.network.isOnlyPath(address));
    if (victim === undefined) return;
    const { address, pid } = victim;
    this.notify('bad', `killing peer ${address} (kill -9 ${pid}) to see the network recover`);
    victim.kill();
  }

  /** Dead peers are replaced one at a time, since in a mesh a new peer joins through another. */
  private async replaceDeadPeer(nowMs: number): Promise<void> {
    const { network } = this;
    const [dead] = network.deaths.flatMap((death) => {
      const peer = network.peers.get(death.peer);
      if (peer?.exitKind === undefined || this.replacedPeers.has(peer)) return [];
      const isRemoved = network.removedMs(death) !== undefined;
      return isRemoved || nowMs - death.atMs >= replaceTimeoutMs ? peer : [];
    });
    if (dead === undefined) return;
    this.replacedPeers.add(dead);
    this.isReplacing = true;
    const started = await this.startPeers(1, dead.name === this.firstPeer);
    this.isReplacing = false;
    const place = `in place of ${dead.name}`;
    if (started.ok) this.notify('good', `started peer ${started.value[0]?.address} ${place}`);
    else this.notify('bad', `could not start a peer ${place} (${started.error.code})`);
  }

  private showEntry(entry: LogEntry, node: NodeProcess): void {
    const { isMesh } = this.network;
    if (!isMesh) this.routes.add(entry);
    const repeats = this.repeats.getOrInsertComputed(node, () => new RepeatFilter());
    const isRepeat = repeats.isRepeat(entry.record, entry.wallMs);
    const notice = noticeFor(entry, isMesh);
    if (notice !== undefined) this.show({ ...notice, isRepeat });
  }

  private notify(tone: Notice['tone'], text: string): void {
    this.show({ wallMs: Date.now(), tone, text });
  }

  /** What happens during the shutdown is not shown. */
  private show(notice: Notice): void {
    if (!this.cluster.isEnding) this.view.addNotice(notice);
  }

  private printStartError({ code, node, stderr }: StartError): number {
    if (code === 'port-taken') throw new UsageError(portTakenMessage(node, this.checked));
    const [firstLine] = stderr.trim().split('\n');
    const reasons = {
      exited: 'exited immediately',
      silent: 'did not start listening',
      'no-port': 'found no free port',
    };
    this.cli.tell(`node ${node} ${reasons[code]}${firstLine ? `: ${firstLine}` : ''}`);
    return 1;
  }
}

function defaultSeedLines({ isDefault, config }: PreflightResult, options: StartOptions) {
  if (!isDefault) return [];
  const tls = transportOf(options) === 'tls' ? ' --transport tls' : '';
  return [
    'no config.txt here: using the three default seeds, 127.0.0.1:5001 to 5003',
    `to join: ${typedCommand('peer')} --config ${typedPath(displayPath(config))}${tls}`,
  ];
}

/** Makes a path relative to the current folder, or absolute if it lies outside. */
function displayPath(path: string): string {
  const from = relative('', path) || '.';
  return from.startsWith('..') ? resolve(path) : from;
}
