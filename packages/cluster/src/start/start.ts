/**
 * `npm start`: runs seeds and peers as real processes and shows them live, until Ctrl-C or for a
 * given time.
 *
 * When a peer dies, the network handles it first: its neighbors report it, the seeds remove it, and
 * its connections are replaced. Only then does a new peer start in its place, on a new port: the
 * others know the key of the old address, and would refuse another one there.
 */
import { relative, resolve } from 'node:path';
import { pluralize } from '@hearsay/common/pluralize';
import type { Result } from '@hearsay/common/result';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { shellWord } from '@hearsay/runtime/cli/shell-word';
import { makeNonBlocking } from '@hearsay/runtime/cli/terminal';
import type { WebServer } from '@hearsay/web/server';
import { LocalCluster, type StartError } from '../processes/local-cluster.js';
import type { NodeProcess } from '../processes/node-process.js';
import { createLiveView, type LiveView, type OutputStream, PlainTextView } from './live-view.js';
import { NetworkState } from './network-state.js';
import { type NodeSettings, peerFlags, seedFlags } from './node-flags.js';
import { type Notice, noticeFor } from './notice.js';
import { type PreflightResult, portTakenMessage, preflight } from './preflight.js';
import { renderTables } from './render-live-view.js';
import { formatSummary, summarizeNetwork } from './summary.js';

export interface StartOptions extends NodeSettings {
  readonly peers: number;
  /** 0: until Ctrl-C. */
  readonly forMs: number;
  /** Whether to kill a random peer once the network has formed. */
  readonly killOne: boolean;
  /** Undefined: config.txt, or the default seeds. */
  readonly config: string | undefined;
  readonly logDir: string;
  /** Print the summary as JSON on stdout, and all else on stderr. */
  readonly json: boolean;
  /** Serves the page of the network, if it is wanted. */
  readonly servePage: (() => Promise<Result<WebServer, string>>) | undefined;
}

/**
 * Offset from the first seed's port to the first peer's (5001 → 6001). Networks with different
 * seeds thus use different ports.
 */
const peerPortOffset = 1_000;
const portMax = 65_535;
/** A mesh has no seeds that could determine the ports. */
const meshAddresses = { ip: '127.0.0.1', portFrom: 7_001 };
const refreshMs = 250;
/** Time after which a dead peer is replaced even if a seed still lists it. */
const replaceTimeoutMs = 60_000;

/** @returns the exit code. */
export async function start(options: StartOptions): Promise<number> {
  const isMesh = options.overlay === 'mesh';
  if (isMesh && options.peers === 0) {
    process.stderr.write('lab: a mesh needs at least one peer: use --peers 1 or more\n');
    return 2;
  }
  if (isMesh && options.decide === 'majority') {
    process.stderr.write('lab: a mesh has no seeds that could vote: leave out --decide\n');
    return 2;
  }
  const checked = await preflight(options.config, options.logDir, !isMesh);
  if (!checked.ok) {
    process.stderr.write(`lab: ${checked.error}\n`);
    return 2;
  }
  const notes = [...checked.value.notes, ...defaultSeedLines(checked.value, options)];
  for (const note of notes) process.stderr.write(`lab: ${note}\n`);
  const page = await options.servePage?.();
  if (page?.ok === false) {
    process.stderr.write(`lab: ${page.error}\n`);
    return 2;
  }
  const code = await new LiveNetwork(options, checked.value, page?.value.url).run();
  if (page !== undefined) {
    page.value.close();
    const folder = shellWord(displayPath(options.logDir));
    if (code === 0) process.stderr.write(`lab: to see it again: npx hearsay lab watch ${folder}\n`);
  }
  return code;
}

class LiveNetwork {
  private readonly out: OutputStream;
  private readonly view: LiveView;
  private readonly network: NetworkState;
  private readonly cluster: LocalCluster;
  private readonly logDir: string;
  private readonly startedMs = Date.now();
  /** Undefined until all nodes have started. */
  private endsMs: number | undefined;
  private readonly replacedPeers = new Set<string>();
  private isReplacing = false;
  /** Whether the mesh was complete at the last tick. */
  private wasComplete = false;
  private hasKilledPeer = false;
  private isEnding = false;
  /** Resolves the wait in `run`. */
  private finish: () => void = () => {};

  constructor(
    private readonly options: StartOptions,
    private readonly checked: PreflightResult,
    private readonly pageUrl: string | undefined,
  ) {
    this.out = options.json ? process.stderr : process.stdout;
    makeNonBlocking(this.out);
    this.view = options.json
      ? new PlainTextView(this.out)
      : createLiveView(this.out, colorsFor(process.stdout, process.env), process.env);
    this.network = new NetworkState(options.peers, options.overlay);
    this.logDir = displayPath(options.logDir);
    const files = { config: checked.config, logDir: options.logDir };
    this.cluster = new LocalCluster(files, {
      onEntry: (entry) => {
        this.network.apply(entry);
        const notice = this.isEnding ? undefined : noticeFor(entry);
        if (notice !== undefined) this.view.addNotice(notice);
      },
      onStderr: (line) => {
        if (!this.isEnding) this.notify('bad', line);
      },
      onExit: (node) => this.handleNodeExit(node),
    });
  }

  async run(): Promise<number> {
    const stopHandling = onInterrupt((isRepeated) => {
      if (isRepeated) for (const node of this.cluster.runningNodes) node.kill();
      this.finish();
    });
    if (this.out.isTTY === true) process.on('SIGTSTP', this.suspend);
    const finished = new Promise<void>((resolve) => {
      this.finish = resolve;
    });
    const ticking = setInterval(() => this.tick(), refreshMs);
    let timer: NodeJS.Timeout | undefined;
    const failed = this.startNodes().then((error) => {
      if (error !== undefined) this.finish();
      else if (this.options.forMs > 0) {
        timer = setTimeout(this.finish, this.options.forMs);
        this.endsMs = Date.now() + this.options.forMs;
        this.notify(
          'plain',
          `all nodes have started; the network ends in ${this.options.forMs / 1_000} s`,
        );
      }
      return error;
    });
    await finished;
    this.isEnding = true;
    const endedMs = Date.now();
    clearTimeout(timer);
    clearInterval(ticking);
    this.view.close();
    const tables = this.finalTables(endedMs);
    await this.cluster.end();
    const error = await failed;
    stopHandling();
    process.off('SIGTSTP', this.suspend);
    if (error !== undefined) return this.printStartError(error);
    this.network.finish(endedMs);
    this.printSummary(tables, endedMs);
    return 0;
  }

  /** Ctrl-Z: restores the shell's screen. The next refresh after `fg` takes it again. */
  private readonly suspend = (): void => {
    this.view.leaveScreen();
    setImmediate(() => process.kill(process.pid, 'SIGSTOP'));
  };

  /** @returns the first error. */
  private async startNodes(): Promise<StartError | undefined> {
    this.notify('plain', `log files are in ${this.logDir}`);
    for (const line of this.pageLines) this.notify('plain', line);
    const seeds = this.checked.seeds.map((seed) =>
      this.cluster.startSeed(seed, seedFlags(this.options)),
    );
    for (const seed of await Promise.all(seeds)) {
      if (!seed.ok) return this.isEnding ? undefined : seed.error;
    }
    let missing = this.options.peers;
    if (this.network.isMesh) {
      // The others join the mesh through it.
      const first = await this.startPeer();
      if (!first.ok) return this.isEnding ? undefined : first.error;
      missing -= 1;
    }
    const peers = await this.cluster.startPeers(missing, this.peerAddresses(), this.peerFlags());
    return peers.ok || this.isEnding ? undefined : peers.error;
  }

  private startPeer(): ReturnType<LocalCluster['startPeer']> {
    return this.cluster.startPeer(this.peerAddresses(), this.peerFlags());
  }

  private peerFlags(): string[] {
    return peerFlags(this.options, this.network.runningPeers()[0]?.address);
  }

  private peerAddresses(): { ip: string; portFrom: number } {
    const [seed] = this.checked.seeds;
    if (seed === undefined) return meshAddresses;
    const { ip, port } = seed;
    const isHigh = port + 2 * peerPortOffset > portMax;
    return { ip, portFrom: isHigh ? port - peerPortOffset : port + peerPortOffset };
  }

  private tick(): void {
    const nowMs = Date.now();
    this.network.tick(nowMs);
    if (this.network.isMesh) this.announceCompleteMesh();
    if (this.options.killOne && !this.hasKilledPeer && this.network.isSettled) {
      this.hasKilledPeer = true;
      this.killRandomPeer();
    }
    this.replaceDead(nowMs);
    const { network, startedMs, logDir } = this;
    const lines = [...defaultSeedLines(this.checked, this.options), ...this.pageLines];
    const hint = [...lines, this.hint(nowMs)].join('\n');
    this.view.refresh({ network, nowMs, startedMs, logDir, hint });
  }

  /** Announces it when the mesh first forms, and again after each death. */
  private announceCompleteMesh(): void {
    const { isComplete } = this.network;
    const peers = pluralize(this.network.runningPeers().length, 'peer');
    if (isComplete && !this.wasComplete)
      this.notify('good', `the mesh is complete: all ${peers} are connected`);
    this.wasComplete = isComplete;
  }

  private get pageLines(): string[] {
    return this.pageUrl === undefined ? [] : [`see it in the browser: ${this.pageUrl}`];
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
    const peers = this.cluster.runningNodes.filter((node) => node.role === 'peer');
    const victim = peers[Math.floor(Math.random() * peers.length)];
    if (victim === undefined) return;
    this.notify(
      'bad',
      `killing peer ${victim.address} (kill -9 ${victim.pid}) to see the network recover`,
    );
    victim.kill();
  }

  private handleNodeExit(node: NodeProcess): void {
    if (this.isEnding || node.exit === undefined) return;
    const { signal, code, wallMs } = node.exit;
    this.network.recordExit(node.address, signal === null ? 'ended' : 'killed', wallMs);
    const how = signal === null ? `exited with code ${code}` : `was killed (${signal})`;
    this.notify('bad', `${node.role} ${node.address} ${how}`);
  }

  /** Replaces dead peers one at a time: in a mesh, each new peer joins through the previous one. */
  private replaceDead(nowMs: number): void {
    for (const death of this.network.deaths.all) {
      if (this.isReplacing) return;
      const hasExited = this.network.peers.get(death.peer)?.exitKind !== undefined;
      if (!hasExited || this.replacedPeers.has(death.peer)) continue;
      const isRemoved = this.network.removedMs(death) !== undefined;
      if (!isRemoved && nowMs - death.atMs < replaceTimeoutMs) continue;
      this.replacedPeers.add(death.peer);
      void this.replace(death.peer);
    }
  }

  private async replace(deadPeer: string): Promise<void> {
    this.isReplacing = true;
    const started = await this.startPeer();
    this.isReplacing = false;
    if (this.isEnding) return;
    if (started.ok)
      this.notify('good', `started peer ${started.value.address} in place of ${deadPeer}`);
    else
      this.notify('bad', `could not start a peer in place of ${deadPeer} (${started.error.code})`);
  }

  private notify(tone: Notice['tone'], text: string): void {
    this.view.addNotice({ wallMs: Date.now(), tone, text });
  }

  /** The tables that stay in the terminal after the live view has closed. */
  private finalTables(nowMs: number): string[] {
    if (this.out.isTTY !== true) return [];
    const { network, startedMs, logDir } = this;
    const colors = colorsFor(process.stdout, process.env);
    const style = { columns: this.out.columns || 80, colors };
    return renderTables({ network, notices: [], nowMs, startedMs, logDir }, style);
  }

  private printSummary(tables: readonly string[], endedMs: number): void {
    const { seeds, peers } = this.network;
    const loggedNodes = this.cluster.nodes.filter(
      ({ address }) => seeds.has(address) || peers.has(address),
    );
    const logs = loggedNodes.map((node) => displayPath(node.logFile));
    const summary = summarizeNetwork(this.network, this.startedMs, endedMs, logs);
    if (this.options.json) {
      process.stdout.write(`${JSON.stringify(summary, undefined, 2)}\n`);
      return;
    }
    for (const line of [...tables, ...formatSummary(summary)]) this.out.write(`${line}\n`);
  }

  private printStartError(error: StartError): number {
    const { code, node, stderr } = error;
    const [firstLine] = stderr.trim().split('\n');
    if (code === 'port-taken') {
      process.stderr.write(`lab: ${portTakenMessage(node, this.checked)}\n`);
      return 2;
    }
    const reasons = {
      exited: 'exited immediately',
      silent: 'did not start listening',
      'no-port': 'found no free port',
    };
    process.stderr.write(
      `lab: node ${node} ${reasons[code]}${firstLine ? `: ${firstLine}` : ''}\n`,
    );
    return 1;
  }
}

function defaultSeedLines({ isDefault, config }: PreflightResult, { transport }: NodeSettings) {
  if (!isDefault) return [];
  const tls = transport === 'tls' ? ' --transport tls' : '';
  return [
    'no config.txt here: using the three default seeds, 127.0.0.1:5001 to 5003',
    `to join: npx hearsay peer --config ${shellWord(displayPath(config))}${tls}`,
  ];
}

/** Relative to the current folder, or absolute if it lies outside. */
function displayPath(path: string): string {
  const from = relative('', path) || '.';
  return from.startsWith('..') ? resolve(path) : from;
}
