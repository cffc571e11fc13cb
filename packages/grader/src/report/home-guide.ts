/**
 * Says how a student repeats a scenario at home with the program's own commands: what to type in
 * which terminal, in order. The commands come from the adapter, with plain ports.
 *
 * Some scenarios need more than the program: a guest that sends half a message, or links that lose
 * packets. Then only the lab can repeat them.
 */

import { ownIpsFor } from '@hearsay/cluster/ports/run-ports';
import { type Address, formatAddress } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import { failure, type Result } from '@hearsay/common/result';
import { shellWord } from '@hearsay/runtime/cli/shell-word';
import type { NodeName } from '../history/run-event.js';
import type { Timing } from '../history/run-history.js';
import { type Adapter, type ProgramConfig, programOf } from '../program/adapters/adapter.js';
import {
  commandWords,
  createInvocation,
  fillPlaceholders,
  type PlaceholderValues,
  trySetup,
  usesPlaceholder,
} from '../program/adapters/placeholders.js';
import { replacementFor } from '../program/submission/build.js';
import { rosterValues, seedListLines } from '../program/submission/node-folders.js';
import { nodeNamesOf } from '../run/scenario/node-selection.js';
import { linksOf, type Scenario, type Step } from '../run/scenario/scenario.js';
import { KnownNodes, nodePlaceholders } from '../run/startup-addresses.js';
import type { PlayedStep } from './played-steps.js';

/** Something to type. */
export interface HomeStep {
  /** The terminal, and when: `peer 2`, `2.6 s later, in another terminal`. */
  readonly where: string;
  /** Whole lines for a shell, or for the program if that is what the terminal runs. */
  readonly lines: readonly string[];
  /** What the program then asks for, and what to type. */
  readonly answers: Readonly<ProgramConfig['answers']>;
}

/** A text that the lab changes in a copy of the program. */
export type SourceChange = Adapter['replace'][number] & {
  /** Whether each node has its own values; then those of peer 1 are given. */
  readonly isPerNode: boolean;
};

/** A log of the program, and the nodes that write it. */
export interface HomeLog {
  /** The path is relative to the folder of the program; `stdout` is what a node prints. */
  readonly file: string;
  readonly nodes: readonly NodeName[];
}

/** How to repeat a scenario. */
export interface HomeGuide {
  readonly changes: readonly SourceChange[];
  readonly steps: readonly HomeStep[];
  readonly logs: readonly HomeLog[];
}

/** First ports of the nodes; four digits, since some programs assume them. */
const firstPorts = { seed: 5_001, peer: 5_101 } as const;
/** How much higher the port of a peer is that comes back at a new address. */
const newAddressOffset = 100;
const homeIp = '127.0.0.1';
/** More terminals than this are not opened by hand. */
const terminalsMax = 14;
/** A gap that a person would not notice between two commands. */
const gapMsMin = 500;

/** The actions that only the lab can carry out. */
const labActions = ['cut', 'slow', 'lossy', 'heal', 'invite', 'send'] as const;
/** A text with one of these fields differs from node to node. */
const perNodePattern = /\{(ip|port|number|index|neighbors|neighbor-ports|advertised|shared)\}/;

/**
 * Returns the guide, or why only the lab can repeat the scenario, such as `it plays a guest among
 * the peers`.
 *
 * @param played the steps to repeat.
 * @param timing the intervals that the program was given.
 */
export function homeGuideFor(
  played: readonly PlayedStep[],
  scenario: Scenario,
  adapter: Adapter,
  timing: Timing,
): Result<HomeGuide, string> {
  const { network } = scenario;
  if (network['guest-seeds']) return failure('it plays the seeds itself');
  if (network.classic !== undefined) return failure('one node is a program of the lab');
  // Messages can be glued together without a guest.
  const isGlued = played.some(({ step }) => step.send === 'glued');
  const typed = isGlued ? played.filter(({ step }) => step.invite === undefined) : played;
  const labStep = typed.find(
    ({ step }) => step.send !== 'glued' && labActions.some((action) => step[action]),
  );
  if (labStep !== undefined) return failure(labReasonOf(labStep.step));
  const terminals = new Set(typed.flatMap(({ nodes }) => nodes)).size;
  if (terminals > terminalsMax) return failure(`it starts ${terminals} nodes`);
  const home = new HomeNetwork(network, adapter, timing);
  const guide = trySetup(() => {
    const steps = [...home.preparations(), ...typed.flatMap(stepsOf(home))];
    return { changes: home.changes(), steps, logs: home.logs() };
  });
  return guide.ok ? guide : failure(guide.error.fix);
}

function labReasonOf({ invite, send }: Step): string {
  return invite !== undefined || send !== undefined
    ? 'it plays a guest among the peers'
    : 'it interferes with the connections between the nodes';
}

/** Turns each played step into what a person types, with the time since the step before it. */
function stepsOf(home: HomeNetwork): (played: PlayedStep) => HomeStep[] {
  let doneMs: number | undefined;
  return ({ step, nodes, span }) => {
    const gapMs = span === undefined || doneMs === undefined ? 0 : span.fromMs - doneMs;
    doneMs = span?.toMs ?? doneMs;
    const later = gapMs < gapMsMin ? '' : `${formatSeconds(gapMs)} later: `;
    const typed = (node: NodeName, line: string): HomeStep => ({
      where: `${later}type at ${node}`,
      lines: [line],
      answers: [],
    });
    const { start, restart, say, fetch, knowing, new: renewed } = step;
    if (start !== undefined) {
      const known = nodeNamesOf(knowing ?? [], home.network);
      return home.start(nodes, known).map((one) => ({ ...one, where: `${later}${one.where}` }));
    }
    if (restart !== undefined) {
      if (renewed === 'address') home.moveAway(nodes);
      return home
        .start(nodes, [], renewed !== 'folder')
        .map((one) => ({ ...one, where: `${later}${one.where} again` }));
    }
    if (say !== undefined) return nodes.map((node) => typed(node, say));
    if (fetch !== undefined) return nodes.map((node) => typed(node, home.fetchLine(fetch)));
    if (step.send === 'glued') {
      const where = 'when the gossip begins, let messages pile up at peer 1';
      return [{ where, lines: home.pileUpLines('peer 1'), answers: [] }];
    }
    const signal = step.kill ? '-9' : step.stop ? '-STOP' : '-CONT';
    const lines = nodes.map((node) => home.signalLine(node, signal));
    return [{ where: `${later}in another terminal`, lines, answers: [] }];
  };
}

/** The nodes of a scenario, with the addresses that they have at home. */
class HomeNetwork {
  private readonly addresses = new Map<NodeName, Address>();
  private readonly known: KnownNodes;
  private readonly writers = new Map<string, Set<NodeName>>();

  constructor(
    readonly network: Scenario['network'],
    private readonly adapter: Adapter,
    private readonly timing: Timing,
  ) {
    const names = nodeNamesOf([{ role: 'seed' }, { role: 'peer' }], this.network);
    const ips = adapter['own-ips'] ? ownIpsFor(names) : new Map<NodeName, string>();
    for (const name of names) {
      const [role, number] = name.split(' ') as ['seed' | 'peer', string];
      const port = firstPorts[role] + Number(number) - 1;
      this.addresses.set(name, { ip: ips.get(name) ?? homeIp, port });
    }
    this.known = new KnownNodes(linksOf(network));
  }

  /** What is typed once, before any node starts. */
  preparations(): HomeStep[] {
    const { build } = this.adapter;
    const lines = [
      ...(build === undefined ? [] : [lineOf(commandWords(build, folderValues))]),
      ...this.seedListCommands(),
      ...this.fileLines(),
    ];
    return lines.length === 0 ? [] : [{ where: 'first', lines, answers: [] }];
  }

  /** The changes of the program's source, with the values of the first peer. */
  changes(): SourceChange[] {
    const values = this.valuesFor('peer 1');
    return this.adapter.replace.map((change) => ({
      ...change,
      with: replacementFor(change, values),
      isPerNode: this.hasOwnFolders && perNodePattern.test(change.with),
    }));
  }

  /** Whether the nodes cannot all run in one folder, as they do in most people's terminals. */
  private get hasOwnFolders(): boolean {
    const { folder, prepare, replace, 'own-ips': ownIps } = this.adapter;
    const isPerNode = replace.some(({ with: text }) =>
      perNodePattern.test(ownIps ? text : text.replaceAll('{ip}', homeIp)),
    );
    return folder === 'own' && (prepare !== undefined || isPerNode);
  }

  /** Starts nodes in terminals of their own, or again in those where they ran before. */
  start(names: readonly NodeName[], known: readonly NodeName[], isAgain = false): HomeStep[] {
    const isOneProcess = this.adapter['one-process-for-all-seeds'];
    this.known.add(names, known);
    for (const name of names) this.noteLogs(name);
    const started = names.filter((name) => !isOneProcess || !/^seed (?!1$)/.test(name));
    return started.map((name) => {
      const isSeed = name.startsWith('seed');
      const values = this.valuesFor(name);
      const { line, answers } = this.commandOf(programOf(this.adapter, name), values);
      const where = isSeed && isOneProcess ? 'all seeds' : name;
      return { where, lines: [...(isAgain ? [] : this.folderLines(name, values)), line], answers };
    });
  }

  /** The logs of all nodes that were started. */
  logs(): HomeLog[] {
    return [...this.writers].map(([file, nodes]) => ({ file, nodes: [...nodes] }));
  }

  private noteLogs(name: NodeName): void {
    const choosesPort = this.adapter['chooses-ports'] && name.startsWith('peer');
    const values = { ...this.valuesFor(name), ...(choosesPort && { port: '*' }) };
    const folder = this.hasOwnFolders ? `${ownFolderOf(name)}/` : '';
    for (const one of programOf(this.adapter, name).log) {
      const path = fillPlaceholders(one, values);
      const file = one === 'stdout' ? one : `${folder}${path}`;
      this.writers.set(file, (this.writers.get(file) ?? new Set()).add(name));
    }
  }

  /** Makes the folder of a node, if it needs its own. */
  private folderLines(name: NodeName, values: PlaceholderValues): string[] {
    const { prepare } = this.adapter;
    if (!this.hasOwnFolders) return [];
    const folder = ownFolderOf(name);
    const copy = `cp -r . ${folder} && cd ${folder}`;
    return [copy, ...(prepare === undefined ? [] : [lineOf(commandWords(prepare, values))])];
  }

  /** At their next start, these nodes have new ports. */
  moveAway(names: readonly NodeName[]): void {
    for (const name of names) {
      const { ip, port } = this.addressOf(name);
      this.addresses.set(name, { ip, port: port + newAddressOffset });
    }
  }

  /** `lsof` finds the process by the port on which it listens. */
  signalLine(name: NodeName, signal: string): string {
    const { transport, 'chooses-ports': choosesPorts } = this.adapter;
    const isPeer = name.startsWith('peer');
    if (isPeer && choosesPorts) return `kill ${signal} PROCESS-NUMBER-OF-${name.replace(' ', '-')}`;
    const { port } = this.addressOf(name);
    const socket = isPeer && transport === 'udp' ? `-iUDP:${port}` : `-iTCP:${port} -sTCP:LISTEN`;
    return `kill ${signal} $(lsof -t ${socket})`;
  }

  /** Suspends a peer for two gossip intervals. Its next read then returns several messages. */
  pileUpLines(name: NodeName): string[] {
    const sleep = `sleep ${Math.ceil((2 * this.timing.gossipMs) / 1_000) + 1}`;
    return [this.signalLine(name, '-STOP'), sleep, this.signalLine(name, '-CONT')];
  }

  fetchLine(file: string): string {
    const { fetching = '' } = this.adapter.peer;
    return fillPlaceholders(fetching, { file });
  }

  private addressOf(name: NodeName): Address {
    return this.addresses.get(name) ?? { ip: homeIp, port: firstPorts.peer };
  }

  private commandOf(program: ProgramConfig, values: PlaceholderValues) {
    const { command, answers, environment } = createInvocation(program, this.adapter, values);
    const variables = Object.entries(environment).map(
      ([name, text]) => `${name}=${shellWord(text)}`,
    );
    return { line: [...variables, lineOf(command)].join(' '), answers };
  }

  private valuesFor(name: NodeName): PlaceholderValues {
    const address = this.addressOf(name);
    const neighbors = this.known.of(name).map((other) => this.addressOf(other));
    return {
      ...folderValues,
      ...nodePlaceholders(address, this.timing, this.network.seeds, neighbors),
      ...rosterValues(name, this.seeds),
      advertised: formatAddress(address),
      shared: sharedFolderOf(name),
      'config-file': this.adapter.config.file,
    };
  }

  private get seeds(): Address[] {
    return nodeNamesOf([{ role: 'seed' }], this.network).map((name) => this.addressOf(name));
  }

  /** Writes the file that lists the seeds. */
  private seedListCommands(): string[] {
    const { config } = this.adapter;
    const { seeds } = this;
    if (seeds.length === 0) return [];
    const listed = seeds.map(formatAddress).join(', ');
    if (config.templates !== undefined)
      return config.templates.map(
        (name) => `# List these seeds in ${JSON.stringify(name)}: ${listed}`,
      );
    const words = seedListLines(config, seeds).map(shellWord);
    const name = shellWord(fillPlaceholders(config.file, folderValues));
    if (config['last-newline']) return [`printf '%s\\n' ${words.join(' ')} > ${name}`];
    const format = words.map(() => '%s').join('\\n');
    return [`printf '${format}' ${words.join(' ')} > ${name}`];
  }

  /** Creates the files that peers share. */
  private fileLines(): string[] {
    if (!usesPlaceholder(this.adapter, 'shared')) return [];
    const peers = nodeNamesOf([{ role: 'peer' }], this.network);
    const files = this.network.files.map(({ name, bytes, at }) => {
      const paths = nodeNamesOf(at, this.network).map((node) => `${sharedFolderOf(node)}/${name}`);
      return `head -c ${bytes} /dev/urandom | tee ${paths.map(shellWord).join(' ')} > /dev/null`;
    });
    return [`mkdir -p ${peers.map(sharedFolderOf).join(' ')}`, ...files];
  }
}

/** At home, everything runs in the folder of the program. */
const folderValues = { submission: '.', folder: '.' } as const;

function ownFolderOf(name: NodeName): string {
  return `../${name.replace(' ', '-')}`;
}

function sharedFolderOf(name: NodeName): string {
  return `shared-${name.split(' ')[1]}`;
}

function lineOf(command: readonly string[]): string {
  return command.map(shellWord).join(' ');
}
