/**
 * Plays a story: a text whose lines are commands such as `start 4 seeds` or `run 5s`. The result is
 * the same text, with what happened indented below each command. The nodes are the real ones, set
 * up from their real flags, in a simulated network where every packet takes one millisecond.
 */

import { type Address, formatAddress, type NodeId, type NodeRole } from '@hearsay/common/address';
import { formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { Shell } from '@hearsay/common/node/shell';
import { duration } from '@hearsay/common/options/parsers';
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import { Random } from '@hearsay/common/random';
import { peerProgram } from '@hearsay/peer/cli/run-peer';
import { setUpPeer } from '@hearsay/peer/cli/setup';
import { withPreset } from '@hearsay/peer/settings/presets';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import { readCommandLine } from '@hearsay/runtime/cli/command-line';
import { type Machine, realMachine } from '@hearsay/runtime/machine';
import { version } from '@hearsay/runtime/version';
import { setUpSeed } from '@hearsay/seed/cli/setup';
import { seedOptions } from '@hearsay/seed/settings';
import { decodeStreamMessage } from '@hearsay/service/wire/stream-message';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator } from '@hearsay/simulator/simulator';
import { ALL_LIMITS } from '../src/all-limits.js';
import { StoryUser } from './story-user.js';

const seedProgram = { name: 'seed', summary: '', examples: {}, options: seedOptions };

interface Command {
  /** The command as the error for an unknown one lists it. */
  readonly example: string;
  readonly meaning: string;
  /** Its groups are the arguments of `play`. */
  readonly pattern: string;
  play(story: Story, ...parts: string[]): unknown;
}

const node = '((?:seed|peer) \\d+)';
const peer = '(peer \\d+)';

const commands: readonly Command[] = [
  {
    example: 'start 4 seeds --decide majority',
    meaning: 'starts further seeds or peers with these flags; config.txt has the seeds so far',
    pattern: 'start (\\d+) (seed|peer)s?( .*|)',
    play: (story, count, role, flags) => story.start(role as NodeRole, Number(count), flags),
  },
  {
    example: 'run 5s',
    meaning: 'lets time pass; nothing happens without it',
    pattern: 'run (\\S+)',
    play: (story, time) => story.run(time),
  },
  {
    example: 'show strike, Dead Node',
    meaning: 'from now on shows only lines with one of these texts; or `all`, or `nothing`',
    pattern: 'show (.+)',
    play: (story, texts) => story.show(texts),
  },
  {
    example: 'kill peer 2',
    meaning: 'ends a process at once, like SIGKILL',
    pattern: `kill ${node}`,
    play: (story, name) => story.node(name).process.kill('ended'),
  },
  {
    example: 'restart peer 2',
    meaning: 'starts a killed process again, with the same flags',
    pattern: `restart ${node}`,
    play: (story, name) => story.spawn(name, story.node(name).flags),
  },
  {
    example: 'suspend peer 2',
    meaning: 'freezes a process, like SIGSTOP',
    pattern: `suspend ${node}`,
    play: (story, name) => story.node(name).process.suspend(),
  },
  {
    example: 'resume peer 2',
    meaning: 'lets a frozen process go on',
    pattern: `resume ${node}`,
    play: (story, name) => story.node(name).process.resume(),
  },
  {
    example: 'cut seed 1, peer 1 from peer 2',
    meaning: 'lets no packet pass between two groups',
    pattern: 'cut (.+) from (.+)',
    play: (story, one, other) => story.simulator.cut(story.group(one), story.group(other)),
  },
  {
    example: 'heal',
    meaning: 'ends all cuts',
    pattern: 'heal',
    play: (story) => story.simulator.heal(),
  },
  {
    example: 'disconnect peer 1 from peer 2',
    meaning: 'breaks the connections between two nodes, and both notice it',
    pattern: `disconnect ${node} from ${node}`,
    play: (story, one, other) => {
      story.node(one).process.disconnect(story.node(other).process, true);
      story.node(other).process.disconnect(story.node(one).process, true);
    },
  },
  {
    example: 'type at peer 1: hello',
    meaning: 'enters a line at the terminal of a peer',
    pattern: `type at ${peer}: (.+)`,
    play: (story, name, line) => story.node(name).process.type(line),
  },
  {
    example: 'send to seed 1: Dead Node:…',
    meaning: 'connects from outside the network, and sends a line',
    pattern: `send to ${node}: (.+)`,
    play: (story, name, line) =>
      story.simulator.connect(story.node(name).process.address).send(`${line}\n`),
  },
  {
    example: 'ask at peer 1: load role=web',
    meaning: 'sends a query to all members with these tags, like `hearsay ask`',
    pattern: `ask at ${peer}: (\\S+)(.*)`,
    play: (story, name, text, tags) => story.user(name).ask(text, wordsOf(tags)),
  },
  {
    example: 'publish at peer 1: news a b',
    meaning: 'publishes each further word on the topic, all in one turn',
    pattern: `publish at ${peer}: (\\S+) (.+)`,
    play: (story, name, topic, texts) => story.user(name).publish(topic, wordsOf(texts)),
  },
  {
    example: 'subscribe at peer 1: news',
    meaning: 'subscribes to a further topic',
    pattern: `subscribe at ${peer}: (\\S+)`,
    play: (story, name, topic) => story.user(name).subscribe(topic),
  },
  {
    example: 'sync at peer 1',
    meaning: 'waits for a round trip to all neighbors, like SUBSCRIBE at the Redis port',
    pattern: `sync at ${peer}`,
    play: (story, name) => story.user(name).sync(),
  },
  {
    example: 'close peer 1',
    meaning: 'hands over the messages and maps of a peer, which then leaves',
    pattern: `close ${peer}`,
    play: (story, name) => story.user(name).close(),
  },
  {
    example: 'write at peer 1: color=red size',
    meaning: 'sets keys of the shared map `m`, and deletes those without a value',
    pattern: `write at ${peer}: (.+)`,
    play: (story, name, writes) => story.user(name).write(wordsOf(writes)),
  },
  {
    example: 'read at peer 1',
    meaning: 'shows the map `m` as soon as it is ready',
    pattern: `read at ${peer}`,
    play: (story, name) => story.user(name).read(),
  },
];

const indent = '    ';
const firstPorts = { seed: 5_001, peer: 6_001 };
const parseTime = duration({ min: 0, max: 3_600_000, example: 5_000 });
/** These records only repeat the flags, the messages, or what other records say. */
const hiddenEvents = /^((peer|seed)-(started|status)|liveness-(sent|received))$/;
/** Of a hash, a key or a signature, the first characters are enough to recognize it. */
const longWord = /([\w+/-]{8})[\w+/-]{32,}=*/g;

/**
 * Returns the text with new lines below its commands. Throws if a command is unknown or fails.
 * @param file the name for errors.
 */
export async function playStory(text: string, file: string): Promise<string> {
  const story = new Story();
  for (const [index, line] of text.trimEnd().split(/\r?\n/).entries()) {
    if (/^\s+\d+\.\d{3} /.test(line)) continue;
    story.lines.push(line);
    if (line.trim() === '' || line.startsWith('#')) continue;
    try {
      await playCommand(story, line.trim());
    } catch (error) {
      throw new Error(`${file}:${index + 1}: ${(error as Error).message}`, { cause: error });
    }
  }
  return `${story.lines.join('\n')}\n`;
}

function playCommand(story: Story, line: string): unknown {
  for (const { pattern, play } of commands) {
    const match = new RegExp(`^${pattern}$`).exec(line);
    if (match !== null) return play(story, ...match.slice(1));
  }
  const list = commands.map(({ example, meaning }) => `  ${example.padEnd(33)}${meaning}`);
  throw new Error(`"${line}" is no command. These are the commands:\n${list.join('\n')}`);
}

class Story {
  readonly lines: string[] = [];
  readonly simulator = new Simulator({ latencyMs: 1 });
  private readonly nodes = new Map<string, { process: SimulatedProcess; flags: string }>();
  private readonly counts = { seed: 0, peer: 0 };
  private readonly random = new Random(1);
  /** Only lines with one of these texts are shown. Every line has the empty text. */
  private shownTexts = [''];

  constructor() {
    this.simulator.tapStreams(({ owner, counterpart }, bytes) => {
      const route = `${this.nameOf(owner.id)} → ${this.nameOf(counterpart?.owner.id)}`;
      for (const line of linesOf(Buffer.from(bytes))) this.write(route, line);
    });
  }

  node(name: string) {
    const found = this.nodes.get(name);
    if (found !== undefined) return found;
    throw new Error(`there is no ${name}; started so far: ${[...this.nodes.keys()].join(', ')}`);
  }

  group(names: string): SimulatedProcess[] {
    return names.split(/, */).map((name) => this.node(name).process);
  }

  show(texts: string): void {
    this.shownTexts = { all: [''], nothing: [] }[texts] ?? texts.split(/, */);
  }

  run(time: string): void {
    const forMs = parseTime(time);
    if (!forMs.ok) throw new Error(forMs.error);
    this.simulator.run({ forMs: forMs.value });
  }

  async start(role: NodeRole, count: number, flags: string): Promise<void> {
    const before = this.counts[role];
    this.counts[role] += count;
    for (let n = 1; n <= count; n += 1) await this.spawn(`${role} ${before + n}`, flags);
  }

  async spawn(name: string, flags: string): Promise<void> {
    const [role, number] = name.split(' ') as [NodeRole, string];
    const address = addressOf(role, Number(number));
    const setup = await this.setUp(role, ['--port', String(address.port), ...wordsOf(flags)], name);
    const process = this.simulator.spawn(
      address,
      (runtime) => setup.makeNode(runtime, address),
      role,
      (entry) => this.recorded(name, entry),
      setup.credentials?.fingerprint,
    );
    this.nodes.set(name, { process, flags });
  }

  user(name: string): StoryUser {
    const { node } = this.node(name).process as SimulatedProcess<ServicePeer>;
    return new StoryUser(node.agent, (line) => this.write(name, `result: ${line}`));
  }

  private setUp(role: NodeRole, words: readonly string[], name: string) {
    const seeds = Array.from({ length: this.counts.seed }, (_, n) =>
      formatAddress(addressOf('seed', n + 1)),
    );
    const machine: Machine = {
      ...realMachine((line) => this.write(name, `warning: ${line}`)),
      limitsFor: () => ALL_LIMITS,
      randomSeed: () => this.random.below(2 ** 31),
      secret: () => String(this.random.below(2 ** 31)).padStart(32, '0'),
      utcOffsetMsAt: () => 0,
      shell: echoShell(this.simulator),
    };
    if (role === 'seed')
      return setUpSeed({ ...runnable(readCommandLine(seedProgram, words)).values, seeds }, machine);
    const { values, setByUser } = runnable(readCommandLine(peerProgram, words));
    return setUpPeer({ ...withPreset(values, (one) => setByUser.includes(one)), seeds }, machine);
  }

  private recorded(name: string, entry: LogEntry): void {
    if (hiddenEvents.test(entry.record.event)) return;
    const line = formatLogLine(entry);
    this.write(name, line.slice(line.indexOf('] ') + 2));
  }

  private write(subject: string, text: string): void {
    const line = `${subject.padEnd(15)}  ${text.replace(longWord, '$1…')}`;
    if (!this.shownTexts.some((shown) => line.replace(/ +/g, ' ').includes(shown))) return;
    this.lines.push(`${indent}${(this.simulator.nowMs / 1_000).toFixed(3).padStart(6)}  ${line}`);
  }

  private nameOf(id: NodeId | undefined): string {
    const found = [...this.nodes].find(([, { process }]) => formatAddress(process.address) === id);
    return found?.[0] ?? 'client';
  }
}

/** A frame is shown as its JSON and the lines that follow it. A batch is left out. */
function linesOf(bytes: Buffer): string[] {
  const frame = bytes[0] === 0xff && decodeStreamMessage(bytes.subarray(binaryHeadBytes));
  if (frame) {
    const { type, ...fields } = frame.message;
    const hasLines = type === 'map' || type === 'topics' || type === 'detour';
    const rows = hasLines ? frame.part.toString().replaceAll('\n', ' ') : '';
    return [`frame ${type} ${JSON.stringify(fields)} ${rows}`.trimEnd()];
  }
  const text = bytes.toString().replaceAll(`"version":"${version}"`, '"version":"…"');
  return (text.endsWith('\n') ? text.slice(0, -1) : `${text} (no line end)`).split('\n');
}

function addressOf(role: NodeRole, number: number): Address {
  return { ip: '127.0.0.1', port: firstPorts[role] + number - 1 };
}

/** Splits at spaces, except between single quotes. */
function wordsOf(text: string): string[] {
  return (text.match(/(?:'[^']*'|\S)+/g) ?? []).map((word) => word.replaceAll("'", ''));
}

function runnable<V, S>(
  read: { kind: 'run'; values: V; setByUser: S } | { kind: 'exit'; stderr: string },
) {
  if (read.kind === 'exit') throw new Error(read.stderr.trim());
  return read;
}

/** The shell for `--on`. Its only command is `echo`, which takes a millisecond. */
function echoShell(simulator: Simulator): Shell {
  const after = (ms: number, callback: () => void) => {
    let isCancelled = false;
    simulator.at(simulator.nowMs + ms, () => isCancelled || callback());
    return () => {
      isCancelled = true;
    };
  };
  return {
    after,
    start: ({ text }, listener) => {
      if (!text.startsWith('echo ')) throw new Error(`a story can only run echo, not: ${text}`);
      const cancel = after(1, () => {
        listener.output('stdout', Buffer.from(`${text.slice('echo '.length)}\n`));
        listener.ended(undefined);
      });
      return { end: () => {}, abandon: cancel };
    },
  };
}
