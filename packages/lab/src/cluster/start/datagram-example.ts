/**
 * `lab graph` (`npm run example:datagram`): six real peers that gossip over UDP. It sends what the
 * user types, and prints who receives it and what the logs say when a node dies. Without a terminal
 * it runs a short demonstration.
 */

import { createInterface } from 'node:readline';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { count, file, type Values } from '@hearsay/common/options/builders';
import { pluralize } from '@hearsay/common/pluralize';
import { parseCommand } from '@hearsay/peer/console/command-parser';
import type { Cli } from '@hearsay/runtime/cli/command';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { isInteractive, Prompt, Screen } from '@hearsay/runtime/cli/terminal';
import {
  type AdjacencyList,
  firstPort,
  portsSpan,
  reachableFrom,
  sixNodeGraphFrom,
} from '@hearsay/simulator/testing/six-node-graph';
import { LocalCluster } from '../processes/local-cluster.js';
import type { NodeProcess } from '../processes/node-process.js';

export const datagramOptions = {
  port: count('--port N', `${firstPort}`, [1_024, 65_535 - portsSpan, 15_000], {
    help: `port of the first node; the others use ports up to ${portsSpan} higher`,
  }),
  logDir: file('--log-dir DIR', 'logs/graph', { help: 'folder for the log files' }),
};

const ip = '127.0.0.1';
/** Within this time a message reaches every node, and a death is detected. */
const waitTimeoutMs = 10_000;

/** Nodes are known by their ports. */
export class DatagramExample {
  private readonly screen = new Screen(process.stdout);
  private readonly edges: AdjacencyList;
  private readonly nodes: readonly number[];
  private readonly running = new Map<number, NodeProcess>();
  private readonly cluster: LocalCluster;
  /** The pairs of a node and a text that it has received since the last message was typed. */
  private readonly receipts = new Set<string>();
  private commandQueue: Promise<unknown> = Promise.resolve();

  constructor(
    { logDir, port }: Values<typeof datagramOptions>,
    private readonly cli: Cli,
  ) {
    this.edges = sixNodeGraphFrom(port);
    this.nodes = [...this.edges.keys()];
    this.cluster = new LocalCluster(
      { config: 'config.txt', logDir, takesInput: true },
      {
        onEntry: (entry, node) => this.printEntry(entry, node.port),
        onExit: (node) => this.handleExit(node),
      },
    );
  }

  /** Runs until the user ends it, and resolves to the exit code. */
  async run(): Promise<number> {
    const { cluster } = this;
    const finish = () => void cluster.end();
    this.cli.atEnd(onInterrupt(finish, true));
    const started = await Promise.all(this.nodes.map((node) => this.startNode(node)));
    const hasFailed = started.includes(false) && !cluster.isEnding;
    if (!hasFailed && !cluster.isEnding) {
      for (const [node, neighbors] of this.edges)
        this.print(`${node}  connected to ${neighbors.join(' ')}`);
      const prompt = isInteractive(process.stdin) ? this.openPrompt(finish) : undefined;
      if (prompt === undefined) void this.readCommands().then(finish);
      await cluster.waitUntil(() => cluster.isEnding);
      prompt?.close();
    }
    await cluster.end();
    return hasFailed ? 1 : 0;
  }

  private openPrompt(finish: () => void): Prompt {
    this.print(`type a message to send it from ${this.nodes[0]}, or help`);
    return new Prompt(process.stdin, this.screen, {
      lineEntered: (line) => this.enqueueCommand(line),
      interrupted: finish,
      ended: finish,
      terminalClosed: finish,
    });
  }

  /** Runs the commands from a pipe or file. If there are none, it runs the demonstration. */
  private async readCommands(): Promise<void> {
    let hasCommands = false;
    for await (const line of process.stdin.isTTY ? [] : createInterface(process.stdin)) {
      hasCommands = true;
      await this.enqueueCommand(line);
    }
    // Losing an outer node affects no other node; losing an inner one cuts some off.
    const [, inner, outer] = this.nodes;
    const demo = [
      'hello there',
      `kill ${outer}`,
      'still everywhere',
      `kill ${inner}`,
      'hello again',
    ];
    if (!hasCommands) for (const line of demo) await this.enqueueCommand(line);
  }

  /** Runs the commands one after the other. */
  private async enqueueCommand(line: string): Promise<void> {
    this.commandQueue = this.commandQueue.then(() => this.runCommand(line.trim()));
    await this.commandQueue;
  }

  /** A leading port selects the sender. Lines that a peer would take for a command are rejected. */
  private runCommand(line: string): unknown {
    if (this.cluster.isEnding || line === '') return undefined;
    const [, verb, port] = /^(kill|start) +(\d+)$/.exec(line) ?? [];
    if (verb !== undefined) {
      const node = Number(port);
      if (!this.nodes.includes(node))
        return this.print(`there is no node ${node}: use one of ${this.nodes.join(' ')}`);
      if (verb === 'kill') return this.killNode(node);
      return this.running.has(node)
        ? this.print(`${node} is already running`)
        : this.startNode(node);
    }
    const [, named, rest] = /^(\d+) +(.+)$/.exec(line) ?? [];
    const isNamed = rest !== undefined && this.nodes.includes(Number(named));
    // The text is parsed as its sender will parse it, since the others receive it in that form.
    const command = parseCommand(isNamed ? rest : line);
    if (line === 'help' || command.kind !== 'gossip') return this.print(...helpLines(this.nodes));
    return this.sendMessage(Number(isNamed ? named : this.nodes[0]), command.text);
  }

  /** Resolves when every reachable node has received the text. */
  private async sendMessage(node: number, text: string): Promise<void> {
    const process = this.running.get(node);
    if (process === undefined) return this.print(`${node} is not running: type start ${node}`);
    this.print(this.cli.style.colors.bold(`${node} sends: ${text}`));
    this.receipts.clear();
    const expected = reachableFrom(this.edges, node, (other) => this.running.has(other));
    process.type(text);
    const hasReceived = (other: number) => this.receipts.has(`${other} ${text}`);
    await this.cluster.waitUntil(() => expected.every(hasReceived), waitTimeoutMs);
    const reached = expected.filter(hasReceived);
    const missed = this.nodes.filter(
      (other) => this.running.has(other) && other !== node && !reached.includes(other),
    );
    const receivers = reached.length === 0 ? 'no node' : pluralize(reached.length, 'node');
    const others = missed.length === 0 ? '' : `; not received by ${missed.join(' ')}`;
    this.print(`received by ${receivers}${others}`);
  }

  /** Resolves when the neighbors have noticed. */
  private async killNode(node: number): Promise<void> {
    const process = this.running.get(node);
    if (process === undefined) return this.print(`${node} is not running`);
    this.print(this.cli.style.colors.bold(`${node} is killed`));
    this.running.delete(node);
    process.kill();
    await this.waitForNeighbors(node, (other) => !this.hasNeighbor(other, node));
  }

  private async startNode(node: number): Promise<boolean> {
    const flags = [
      ...['--transport', 'udp', '--neighbors', (this.edges.get(node) ?? []).join(',')],
      ...['--liveness-interval', '1s', '--detect', 'fast', '--quiet'],
    ];
    const started = await this.cluster.startPeerAt({ ip, port: node }, flags);
    if (this.cluster.isEnding) return false;
    if (!started.ok) {
      const [firstLine] = started.error.stderr.trim().split('\n');
      this.cli.tell(`node ${node} did not start${firstLine ? `: ${firstLine}` : ''}`);
      return false;
    }
    this.running.set(node, started.value);
    await this.waitForNeighbors(node, (other) => this.hasNeighbor(node, other));
    return true;
  }

  /** Waits until a condition holds for each neighbor in the graph that is running now. */
  private waitForNeighbors(node: number, holds: (other: number) => boolean): Promise<boolean> {
    const others = (this.edges.get(node) ?? []).filter((other) => this.running.has(other));
    return this.cluster.waitUntil(() => others.every(holds), waitTimeoutMs);
  }

  private hasNeighbor(node: number, other: number): boolean {
    const peer = this.cluster.network.peers.get(`${ip}:${node}`);
    return peer?.open.neighbor.has(`${ip}:${other}`) === true;
  }

  private printEntry({ record }: LogEntry, node: number): void {
    const portOf = (id: string) => id.split(':').at(-1);
    const print = (text: string) =>
      this.print(`  ${this.cli.style.colors.cyan(String(node))}  ${text}`);
    if (record.event === 'neighbor-lost')
      print(`lost ${portOf(record.neighbor)}: ${record.reason}`);
    if (record.event === 'cut-off')
      print(this.cli.style.colors.red('is cut off: it has lost its last neighbor'));
    if (record.event !== 'gossip-received') return;
    const { text = '', sentAt = '', from } = record;
    this.receipts.add(`${node} ${text}`);
    print(`received "${text}" from ${portOf(from)}, sent ${sentAt}`);
  }

  /** Reports a process that exited without a command of this program. */
  private handleExit(node: NodeProcess): void {
    if (this.running.get(node.port) !== node) return;
    this.running.delete(node.port);
    this.print(this.cli.style.colors.bold(`${node.port} has exited`));
  }

  /** What happens during the shutdown is not printed. */
  private print(...lines: readonly string[]): void {
    if (!this.cluster.isEnding) this.screen.print(lines.map((line) => `${line}\n`).join(''));
  }
}

function helpLines([first, second]: readonly number[]): readonly string[] {
  const lines = [
    ['hello there', `send a message from node ${first}`],
    [`${second} hello there`, `send a message from node ${second}`],
    [`kill ${second}`, 'kill a node'],
    [`start ${second}`, 'start it again'],
    ['Ctrl-C', 'end all nodes'],
  ];
  return lines.map(([usage = '', effect]) => `${usage.padEnd(18)} ${effect}`);
}
