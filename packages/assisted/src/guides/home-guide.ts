/**
 * Says how a student repeats a scenario at home with the program's own commands: what to type in
 * which terminal, in order. The commands come from the adapter, with plain ports.
 *
 * Some scenarios need more than the program: a guest that sends half a message, or links that lose
 * packets. Then only the lab can repeat them.
 */

import { type Address, formatAddress } from '@hearsay/common/address';
import { formatSeconds } from '@hearsay/common/number-format';
import { failure, type Result } from '@hearsay/common/result';
import { type NodeName, roleOf } from '@hearsay/grader/history/run-event';
import type { Timing } from '@hearsay/grader/history/run-history';
import { trySetup } from '@hearsay/grader/program/setup-error';
import { ownIpsFor } from '@hearsay/runtime/ports/run-ports';
import { shellWord } from '@hearsay/runtime/system/command-line';
import { type Adapter, type ProgramConfig, programOf } from '../adapters/adapter.js';
import {
  commandWords,
  createInvocation,
  fillPlaceholders,
  type PlaceholderValues,
  usesPlaceholder,
} from '../adapters/placeholders.js';
import { nodeNamesOf } from '../run/scenario/node-selection.js';
import { linksOf, type Scenario, type Step } from '../run/scenario/scenario.js';
import { KnownNodes, nodePlaceholders } from '../run/startup-addresses.js';
import { replacementFor } from '../submission/build.js';
import { rosterValues, seedListLines } from '../submission/node-folders.js';
import type { PlayedStep } from './played-steps.js';

/** Something to type. */
export interface HomeStep {
  /** The terminal, and when: `peer 2`, `2.6 s later, in another terminal`. */
  readonly where: string;
  /** Whole lines for a shell, or for the program if that is what the terminal runs. */
  readonly lines: readonly string[];
  /** What the program then asks for, and what to type. */
  readonly answers?: Readonly<ProgramConfig['answers']>;
}

/** First ports of the nodes; four digits, since some programs assume them. */
const firstPorts = { seed: 5_001, peer: 5_101 } as const;
/** How much higher the port of a peer is that comes back at a new address. */
const newAddressOffset = 100;
const homeIp = '127.0.0.1';
/** At home, everything runs in the folder of the program. */
const folderValues = { submission: '.', folder: '.' } as const;
/** More terminals than this are not opened by hand. */
const terminalsMax = 14;
/** A gap that a person would not notice between two commands. */
const gapMsMin = 500;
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
  { network }: Scenario,
  adapter: Adapter,
  timing: Timing,
): Result<HomeGuide, string> {
  if (network['guest-seeds']) return failure('it plays the seeds itself');
  if (network.classic !== undefined) return failure('one node is a program of the grader');
  // Messages can be glued together without a guest.
  const isGlued = played.some(({ step }) => step.send === 'glued');
  const typed = isGlued ? played.filter(({ step }) => step.invite === undefined) : played;
  for (const { invite, send, cut, slow, lossy, heal } of typed.map(({ step }) => step)) {
    if (invite || (send && send !== 'glued')) return failure('it plays a guest among the peers');
    if (cut || slow || lossy || heal)
      return failure('it interferes with the connections between the nodes');
  }
  const terminals = new Set(typed.flatMap(({ nodes }) => nodes)).size;
  if (terminals > terminalsMax) return failure(`it starts ${terminals} nodes`);
  const guide = trySetup(() => new HomeGuide(typed, network, adapter, timing));
  return guide.ok ? guide : failure(guide.error.fix);
}

/** How to repeat a scenario. */
export class HomeGuide {
  readonly steps: HomeStep[] = [];
  /** The texts to change in the program's source. If each node has its own, those of peer 1. */
  readonly changes: readonly (Adapter['replace'][number] & { readonly isPerNode: boolean })[];
  /** The nodes that write each log, by its path in the program's folder, or by `stdout`. */
  readonly logs = new Map<string, Set<NodeName>>();
  /** Whether the nodes cannot all run in one folder, as they do in most people's terminals. */
  private readonly hasOwnFolders: boolean;
  private readonly known: KnownNodes;
  /** A node stands here once for each time that it has come back at a new address. */
  private readonly moved: NodeName[] = [];

  /** Throws a `SetupError` if a placeholder of the adapter has no value at home. */
  constructor(
    played: readonly PlayedStep[],
    private readonly network: Scenario['network'],
    private readonly adapter: Adapter,
    private readonly timing: Timing,
  ) {
    const { build, folder, prepare, replace, 'own-ips': ownIps } = adapter;
    const differs = replace.some(({ with: text }) =>
      perNodePattern.test(ownIps ? text : text.replaceAll('{ip}', homeIp)),
    );
    this.hasOwnFolders = folder === 'own' && (prepare !== undefined || differs);
    this.known = new KnownNodes(linksOf(network));
    const lines = [
      ...commandLines(build, folderValues),
      ...this.configLines(),
      ...this.fileLines(),
    ];
    if (lines.length > 0) this.steps.push({ where: 'first', lines });
    let doneMs: number | undefined;
    for (const { step, nodes, span } of played) {
      const gapMs = span === undefined || doneMs === undefined ? 0 : span.fromMs - doneMs;
      doneMs = span?.toMs ?? doneMs;
      const later = gapMs < gapMsMin ? '' : `${formatSeconds(gapMs)} later: `;
      for (const one of this.stepsFor(step, nodes))
        this.steps.push({ ...one, where: `${later}${one.where}` });
    }
    this.changes = replace.map((change) => ({
      ...change,
      with: replacementFor(change, this.valuesFor('peer 1')),
      isPerNode: this.hasOwnFolders && perNodePattern.test(change.with),
    }));
  }

  private stepsFor(step: Step, nodes: readonly NodeName[]): HomeStep[] {
    const { start, restart, say, fetch, knowing = [] } = step;
    if (start || restart) {
      if (step.new === 'address') this.moved.push(...nodes);
      this.known.add(nodes, nodeNamesOf(knowing, this.network));
      return nodes.flatMap((name) => this.startSteps(name, step));
    }
    const line = fetch ? fillPlaceholders(this.adapter.peer.fetching ?? '', { file: fetch }) : say;
    if (line) return nodes.map((name) => ({ where: `type at ${name}`, lines: [line] }));
    if (step.send === 'glued') {
      // A peer that was suspended for two gossip intervals reads several messages at once.
      const lines = this.freezeLines(['peer 1'], 2 * this.timing.gossipMs + 1_000);
      return [{ where: 'when the gossip begins, let messages pile up at peer 1', lines }];
    }
    if (step.probes) {
      const lines = this.freezeLines(nodes, step.probes * this.timing.livenessMs);
      return [{ where: 'in another terminal', lines }];
    }
    const signal = step.kill ? '-9' : step.stop ? '-STOP' : '-CONT';
    const lines = nodes.map((name) => this.signalLine(name, signal));
    return [{ where: 'in another terminal', lines }];
  }

  private freezeLines(nodes: readonly NodeName[], durationMs: number): string[] {
    const send = (signal: string) => nodes.map((name) => this.signalLine(name, signal));
    return [...send('-STOP'), `sleep ${Math.ceil(durationMs / 1_000)}`, ...send('-CONT')];
  }

  /** Starts a node in a terminal of its own, or again in the one where it ran before. */
  private startSteps(name: NodeName, { restart, new: renewed }: Step): HomeStep[] {
    const { adapter, hasOwnFolders } = this;
    const [program, values] = [programOf(adapter, name), this.valuesFor(name)];
    const folder = `../${name.replace(' ', '-')}`;
    const logValues = this.choosesPort(name) ? { ...values, port: '*' } : values;
    for (const log of program.log) {
      const path = fillPlaceholders(log, logValues);
      const file = hasOwnFolders && log !== 'stdout' ? `${folder}/${path}` : path;
      this.logs.getOrInsertComputed(file, () => new Set()).add(name);
    }
    const isForAll = roleOf(name) === 'seed' && adapter['one-process-for-all-seeds'];
    if (isForAll && name !== 'seed 1') return [];
    const { command, answers, environment } = createInvocation(program, adapter, values);
    const variables = Object.entries(environment).map(([key, text]) => `${key}=${shellWord(text)}`);
    const lines = [[...variables, ...command.map(shellWord)].join(' ')];
    if (hasOwnFolders && (!restart || renewed === 'folder'))
      lines.unshift(`cp -r . ${folder} && cd ${folder}`, ...commandLines(adapter.prepare, values));
    return [
      { where: `${isForAll ? 'all seeds' : name}${restart ? ' again' : ''}`, lines, answers },
    ];
  }

  /** `lsof` finds the process by the port on which it listens. */
  private signalLine(name: NodeName, signal: string): string {
    if (this.choosesPort(name)) return `kill ${signal} PROCESS-NUMBER-OF-${name.replace(' ', '-')}`;
    const { port } = this.addressOf(name);
    const isUdp = roleOf(name) === 'peer' && this.adapter.transport === 'udp';
    return `kill ${signal} $(lsof -t ${isUdp ? `-iUDP:${port}` : `-iTCP:${port} -sTCP:LISTEN`})`;
  }

  private choosesPort(name: NodeName): boolean {
    return roleOf(name) === 'peer' && this.adapter['chooses-ports'];
  }

  private addressOf(name: NodeName): Address {
    const all = nodeNamesOf([{ role: 'seed' }, { role: 'peer' }], this.network);
    const ip = (this.adapter['own-ips'] && ownIpsFor(all).get(name)) || homeIp;
    const offset = newAddressOffset * this.moved.filter((one) => one === name).length;
    return { ip, port: firstPorts[roleOf(name)] + Number(name.split(' ')[1]) - 1 + offset };
  }

  private get seeds(): Address[] {
    return nodeNamesOf([{ role: 'seed' }], this.network).map((name) => this.addressOf(name));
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

  /** Writes the file that lists the seeds. */
  private configLines(): string[] {
    const { config } = this.adapter;
    const { seeds } = this;
    if (seeds.length === 0) return [];
    const listed = seeds.map(formatAddress).join(', ');
    const comment = (name: string) => `# List these seeds in ${JSON.stringify(name)}: ${listed}`;
    if (config.templates !== undefined) return config.templates.map(comment);
    const words = seedListLines(config, seeds).map(shellWord);
    const name = shellWord(fillPlaceholders(config.file, folderValues));
    const format = config['last-newline'] ? '%s\\n' : words.map(() => '%s').join('\\n');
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

function sharedFolderOf(name: NodeName): string {
  return `shared-${name.split(' ')[1]}`;
}

/** The line for an optional command of the adapter. */
function commandLines(command: string | undefined, values: PlaceholderValues): string[] {
  return command === undefined ? [] : [commandWords(command, values).map(shellWord).join(' ')];
}
