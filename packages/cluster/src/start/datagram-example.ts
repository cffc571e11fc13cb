/**
 * `lab graph` (`npm run example:datagram`): six real peers that gossip over UDP. It sends what the
 * user types, and prints who receives it and what the logs say when a node dies. Without a terminal
 * it runs a short demonstration.
 */

import { createInterface } from 'node:readline';
import type { LogEntry } from '@hearsay/common/log/log-line';
import { pluralize } from '@hearsay/common/pluralize';
import { parseCommand } from '@hearsay/peer/console/command-parser';
import { colorsFor } from '@hearsay/runtime/cli/colors';
import { onInterrupt } from '@hearsay/runtime/cli/interrupt';
import { isInteractive, Prompt, Screen } from '@hearsay/runtime/cli/terminal';
import {
  type AdjacencyList,
  reachableFrom,
  sixNodeGraphFrom,
} from '@hearsay/simulator/testing/six-node-graph';
import { LocalCluster } from '../processes/local-cluster.js';
import type { NodeProcess } from '../processes/node-process.js';
export interface DatagramExampleOptions {
  readonly logDir: string;
  /** Port of the first node. */
  readonly port: number;
}

const ip = '127.0.0.1';
/** Time for a message to reach every node, and for a death to be detected. */
const waitTimeoutMs = 10_000;

/**
 * Runs until the user ends it.
 *
 * @returns the exit code.
 */
export async function runDatagramExample(options: DatagramExampleOptions): Promise<number> {
  return new DatagramExample(options).run();
}

class DatagramExample {
  private readonly screen = new Screen(process.stdout);
  private readonly colors = colorsFor(process.stdout, process.env);
  private readonly edges: AdjacencyList;
  private readonly nodes: readonly number[];
  private readonly running = new Map<number, NodeProcess>();
  private readonly cluster: LocalCluster;
  /** For the current command, taken from the logs. */
  private readonly receivedTexts = new Map<number, string[]>();
  private readonly neighborsOf = new Map<number, Set<number>>();
  private commandQueue: Promise<void> = Promise.resolve();
  private finish: () => void = () => {};
  private isEnding = false;

  constructor({ logDir, port }: DatagramExampleOptions) {
    this.edges = sixNodeGraphFrom(port);
    this.nodes = [...this.edges.keys()];
    this.cluster = new LocalCluster(
      { config: 'config.txt', logDir, takesInput: true },
      {
        onEntry: (entry, node) => this.handleLogEntry(entry, node.port),
        onExit: (node) => this.handleExit(node),
      },
    );
  }

  async run(): Promise<number> {
    const isTyping = isInteractive(process.stdin);
    const finished = new Promise<void>((resolve) => {
      this.finish = resolve;
    });
    const stopHandling = onInterrupt(() => this.finish(), true);
    const isStarted = await Promise.race([this.startNodes(), finished.then(() => undefined)]);
    let prompt: Prompt | undefined;
    if (isStarted === true && isTyping) {
      this.print(`type a message to send it from ${this.nodes[0]}, or help`);
      prompt = new Prompt(process.stdin, this.screen, {
        lineEntered: (line) => this.enqueueCommand(line),
        interrupted: () => this.finish(),
        ended: () => this.finish(),
        terminalClosed: () => this.finish(),
      });
    } else if (isStarted === true) void this.readCommands().then(() => this.finish());
    if (isStarted === true) await finished;
    this.isEnding = true;
    prompt?.close();
    await this.cluster.end();
    stopHandling();
    return isStarted === false ? 1 : 0;
  }

  /** Resolves when all nodes are connected. */
  private async startNodes(): Promise<boolean> {
    const started = await Promise.all(this.nodes.map((node) => this.startNode(node)));
    if (started.includes(false)) return false;
    for (const [node, neighbors] of this.edges)
      this.print(`${node}  connected to ${neighbors.join(' ')}`);
    return true;
  }

  /**
   * Reads commands from standard input, if it is not a terminal; runs the demonstration if there
   * are none.
   */
  private async readCommands(): Promise<void> {
    let count = 0;
    if (!process.stdin.isTTY) {
      for await (const line of createInterface({ input: process.stdin })) {
        count += 1;
        await this.enqueueCommand(line);
      }
    }
    if (count === 0) for (const line of this.demoCommands()) await this.enqueueCommand(line);
  }

  /** Losing an outer node affects no other node; losing an inner one cuts some off. */
  private demoCommands(): string[] {
    const [, critical, other] = this.nodes;
    return [
      ...['hello there', `kill ${other}`, 'still everywhere'],
      ...[`kill ${critical}`, 'hello again'],
    ];
  }

  /** Runs the commands one after the other. */
  private enqueueCommand(line: string): Promise<void> {
    this.commandQueue = this.commandQueue.then(() =>
      this.runCommand(parseExampleCommand(line, this.nodes)),
    );
    return this.commandQueue;
  }

  private async runCommand(command: ExampleCommand): Promise<void> {
    if (this.isEnding) return;
    switch (command.kind) {
      case 'nothing':
        return;
      case 'help':
        return this.print(...exampleHelpLines(this.nodes));
      case 'unknown':
        return this.print(`there is no node ${command.node}: use one of ${this.nodes.join(' ')}`);
      case 'say':
        return this.sendMessage(command.node, command.text);
      case 'kill':
        return this.killNode(command.node);
      case 'start':
        if (this.running.has(command.node)) return this.print(`${command.node} is already running`);
        await this.startNode(command.node);
    }
  }

  /** Resolves when every reachable node has received the text. */
  private async sendMessage(node: number, text: string): Promise<void> {
    const process = this.running.get(node);
    if (process === undefined) return this.print(`${node} is not running: type start ${node}`);
    this.printTitle(`${node} sends: ${text}`);
    this.receivedTexts.clear();
    const expectedNodes = reachableFrom(this.edges, node, (other) => this.running.has(other));
    process.type(text);
    const haveAllReceived = () =>
      expectedNodes.every((other) => this.receivedTexts.get(other)?.includes(text));
    await this.cluster.waitUntil(haveAllReceived, waitTimeoutMs);
    const reached = expectedNodes.filter((other) => this.receivedTexts.get(other)?.includes(text));
    const missedNodes = this.nodes.filter(
      (other) => this.running.has(other) && other !== node && !reached.includes(other),
    );
    const missedText = missedNodes.length === 0 ? '' : `; not received by ${missedNodes.join(' ')}`;
    this.print(
      'received by ' +
        `${reached.length === 0 ? 'no node' : pluralize(reached.length, 'node')}${missedText}`,
    );
  }

  /** Resolves when the neighbors have noticed. */
  private async killNode(node: number): Promise<void> {
    const process = this.running.get(node);
    if (process === undefined) return this.print(`${node} is not running`);
    this.printTitle(`${node} is killed`);
    this.running.delete(node);
    process.kill();
    const neighbors = (this.edges.get(node) ?? []).filter((other) => this.running.has(other));
    await this.cluster.waitUntil(
      () => neighbors.every((other) => this.neighborsOf.get(other)?.has(node) !== true),
      waitTimeoutMs,
    );
  }

  private async startNode(node: number): Promise<boolean> {
    const neighbors = this.edges.get(node) ?? [];
    const flags = [
      ...['--transport', 'udp', '--neighbors', neighbors.join(',')],
      ...['--liveness-interval', '1s', '--detect', 'fast', '--quiet'],
    ];
    this.neighborsOf.set(node, new Set());
    const started = await this.cluster.startPeerAt({ ip, port: node }, flags);
    if (this.isEnding) return false;
    if (!started.ok) {
      const [firstLine] = started.error.stderr.trim().split('\n');
      process.stderr.write(`lab: node ${node} did not start${firstLine ? `: ${firstLine}` : ''}\n`);
      return false;
    }
    this.running.set(node, started.value);
    const others = neighbors.filter((other) => this.running.has(other));
    await this.cluster.waitUntil(
      () => others.every((other) => this.neighborsOf.get(node)?.has(other) === true),
      waitTimeoutMs,
    );
    return true;
  }

  private handleLogEntry({ record }: LogEntry, node: number): void {
    const portOf = (id: string) => Number(id.split(':').at(-1));
    switch (record.event) {
      case 'neighbor':
        this.neighborsOf.get(node)?.add(portOf(record.neighbor));
        return;
      case 'neighbor-lost':
        this.neighborsOf.get(node)?.delete(portOf(record.neighbor));
        return this.printFor(node, `lost ${portOf(record.neighbor)}: ${record.reason}`);
      case 'cut-off':
        return this.printFor(node, this.colors.red('is cut off: it has lost its last neighbor'));
      case 'gossip-received': {
        const { text = '', sentAt = '', from } = record;
        this.receivedTexts.set(node, [...(this.receivedTexts.get(node) ?? []), text]);
        return this.printFor(node, `received "${text}" from ${portOf(from)}, sent ${sentAt}`);
      }
    }
  }

  /** Reports a process that exited without a command of this program. */
  private handleExit(node: NodeProcess): void {
    if (this.isEnding || this.running.get(node.port) !== node) return;
    this.running.delete(node.port);
    this.printTitle(`${node.port} has exited`);
  }

  private printFor(node: number, text: string): void {
    if (!this.isEnding) this.print(`  ${this.colors.cyan(String(node))}  ${text}`);
  }

  private printTitle(text: string): void {
    this.print(this.colors.bold(text));
  }

  private print(...lines: readonly string[]): void {
    this.screen.print(lines.map((line) => `${line}\n`).join(''));
  }
}

type ExampleCommand =
  | { readonly kind: 'say'; readonly node: number; readonly text: string }
  | { readonly kind: 'kill' | 'start'; readonly node: number }
  | { readonly kind: 'help' }
  | { readonly kind: 'unknown'; readonly node: number }
  | { readonly kind: 'nothing' };

function exampleHelpLines([first, second]: readonly number[]): readonly string[] {
  const lines = [
    ['hello there', `send a message from node ${first}`],
    [`${second} hello there`, `send a message from node ${second}`],
    [`kill ${second}`, 'kill a node'],
    [`start ${second}`, 'start it again'],
    ['Ctrl-C', 'end all nodes'],
  ];
  return lines.map(([usage = '', effect]) => `${usage.padEnd(18)} ${effect}`);
}

/** A leading port selects the node. Lines that a peer would take for a command are rejected. */
function parseExampleCommand(line: string, nodes: readonly number[]): ExampleCommand {
  const text = line.trim();
  if (text === '') return { kind: 'nothing' };
  if (text === 'help') return { kind: 'help' };
  const [, verb, port] = /^(kill|start) +(\d+)$/.exec(text) ?? [];
  if (verb !== undefined) {
    const node = Number(port);
    return { kind: nodes.includes(node) ? (verb as 'kill' | 'start') : 'unknown', node };
  }
  const [, named, rest] = /^(\d+) +(.+)$/.exec(text) ?? [];
  const node = Number(named);
  const isNamed = rest !== undefined && nodes.includes(node);
  // As the sending node will parse it, since the others receive it in that form.
  const command = parseCommand(isNamed ? rest : text);
  if (command.kind !== 'gossip') return { kind: 'help' };
  return { kind: 'say', node: isNamed ? node : (nodes[0] as number), text: command.text };
}
