/**
 * A user at a terminal who types commands of the documents, with free ports, and a config file and
 * a log folder of the session. Everything that was started ends after the test, or with `end`.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { delimiter, join } from 'node:path';
import { formatJsonLine, formatLogLine, type LogEntry } from '@hearsay/common/log/log-line';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import type { Result } from '@hearsay/common/result';
import { LocalCluster, type StartError } from '@hearsay/lab/cluster/processes/local-cluster';
import type { NodeProcess } from '@hearsay/lab/cluster/processes/node-process';
import { ownVariables } from '@hearsay/runtime/system/processes';
import { cleanUpLater } from '../kit/clean-up.js';
import { root, scratchFolder } from '../kit/folders.js';
import { freePort } from '../kit/ports.js';
import { Program, resultOf } from '../kit/programs.js';

/** Milliseconds for something to show itself. */
const outputTimeoutMs = 30_000;
const ip = '127.0.0.1';
/** The search path of a reader who has followed the README, and so can type `hearsay`. */
const pathWithHearsay = [join(root, 'node_modules/.bin'), process.env.PATH].join(delimiter);

/** The ports that the documents use: of the seeds in config.txt, and of two peers. */
const seedPorts = ['5001', '5002', '5003'];
const peerPorts = ['6001', '6002'];
/** Those of the graph that gossips by datagram. */
const graphPorts = ['5000', '5010', '5020', '5050'];
/** Those of a full mesh. */
const meshPorts = ['8080', '8081', '8082'];
/** The address that a client registers with `nc`, and at which no program listens. */
const clientPort = '7000';
/** The peer that the first lesson kills. */
const killedPort = '6003';
/** The start of a message's hash in a command. */
export const documentedHash = /hash=[0-9a-f]{6}(?![0-9a-f])/;

/** The session of one user. */
export class Session {
  readonly folder = scratchFolder();
  protected readonly entries: { node: NodeProcess; entry: LogEntry }[] = [];
  protected readonly cluster: LocalCluster;
  /** The ports of the documents, and those that stand for them here. */
  protected readonly ports = new Map<string, number>();
  private readonly config = join(this.folder, 'config.txt');
  private readonly logDir = join(this.folder, 'logs');
  private readonly path = [...netcatFolders(this.folder), pathWithHearsay].join(delimiter);
  private readonly programEnds: (() => unknown)[] = [];

  constructor() {
    mkdirSync(this.logDir);
    const onEntry = (entry: LogEntry, node: NodeProcess) => void this.entries.push({ node, entry });
    this.cluster = new LocalCluster({ config: this.config, logDir: this.logDir }, { onEntry });
    cleanUpLater(() => this.end());
  }

  /** Writes the config file, with as many seeds as the project's own. */
  async begin(seeds: readonly string[] = seedPorts): Promise<void> {
    for (const port of [
      ...seeds,
      ...peerPorts,
      ...graphPorts,
      ...meshPorts,
      clientPort,
      killedPort,
    ])
      this.ports.set(port, await freePort());
    const lines = seeds.map((port) => `${ip}:${this.ports.get(port)}\n`);
    writeFileSync(this.config, lines.join(''));
  }

  /** Starts the seeds of the config file. */
  async startSeeds(): Promise<void> {
    for (const documented of seedPorts) {
      const port = this.ports.get(documented);
      if (port === undefined) continue;
      started(await this.cluster.startSeed({ ip, port }, ['--quiet']));
    }
  }

  /** A text of the documents with this session's IP and ports, and its folder for new files. */
  localize(text: string): string {
    return text
      .replace(/\b192\.0\.2\.\d+/g, ip)
      .replace(/(?<!\d)[5-8]0\d\d(?!\d)/g, (port) => String(this.ports.get(port) ?? port))
      .replace(/\b(alice\.|copy\.|hearsay\.secret|(my|more)-files)/g, (name) =>
        join(this.folder, name),
      );
  }

  /** Types a command, in the project's folder if no other is given, and lets it run. */
  start(command: string, folder = root): Program {
    const env = this.environment();
    // The six nodes of the example have ports of their own.
    if (command.includes('example:datagram')) env.HEARSAY_PORT = String(this.ports.get('5000'));
    const cleanUp = (end: () => unknown) => this.programEnds.push(end);
    const options = { cwd: folder, env, input: '', isGroup: true, cleanUp };
    // The course's tester would draw its seed at random.
    const seeded = command.replace(/ course test\b(?!.*--rng)/, '$& --rng 1');
    const running = new Program(this.localize(seeded), options);
    // Simulations must not delay the nodes of tests beside them.
    if (/ (fuzz|sim|study)\b/.test(command))
      setPriority(running.child.pid as number, constants.priority.PRIORITY_BELOW_NORMAL);
    return running;
  }

  /** Types a command and waits for its end. */
  run(command: string, folder?: string, timeoutMs?: number) {
    return resultOf(this.start(command, folder), timeoutMs);
  }

  /** The nodes whose logs do not say that they ended in good order. */
  nodesCutShort(): string[] {
    const logs = readdirSync(this.logDir).filter((name) => name.endsWith('.txt'));
    const said = (log: string) => readFileSync(join(this.logDir, log), 'utf8');
    return logs.filter((log) => !/ stopped reason=\S+\n$/.test(said(log)));
  }

  async end(): Promise<void> {
    await Promise.all([...this.programEnds.map((end) => end()), this.cluster.end()]);
  }

  /** The environment of a person who has set nothing but where config, logs and sockets are. */
  private environment(): NodeJS.ProcessEnv {
    const set = ownVariables().filter(
      ([name]) => !/^HEARSAY_|_COLOR$|^npm_(lifecycle|command)/i.test(name),
    );
    return {
      ...Object.fromEntries(set),
      PATH: this.path,
      NO_COLOR: '1',
      HEARSAY_CONFIG: this.config,
      HEARSAY_LOG_DIR: this.logDir,
      HEARSAY_CONTROL_DIR: join(this.folder, 'sockets'),
    };
  }
}

/** A session beside a running network: the one seed at 5001, and peers at 6001 and 6002. */
export class DocumentNetwork extends Session {
  override async begin(): Promise<void> {
    // With one seed alone, every peer is on its list.
    await super.begin(seedPorts.slice(0, 1));
    await this.startSeeds();
    for (const documented of peerPorts) {
      const peer = await this.startPeer(this.ports.get(documented) as number);
      this.ports.set(documented, peer.port);
      await this.until('the seed lists the peer', () =>
        this.records('listed').some((record) => record.peer === peer.address),
      );
    }
  }

  /** The hash in a command stands for that of the second message of the peer at 6002. */
  override localize(text: string): string {
    const own = `:${ip}:${this.ports.get('6002')}:GOSSIP2`;
    const made = this.records('gossip-made').find(({ message }) => message.endsWith(own));
    return super.localize(text).replace(documentedHash, `hash=${made?.hash.slice(0, 6)}`);
  }

  /** One more peer comes and is killed; done when it is removed and gossip has gone round. */
  async killOnePeer(): Promise<void> {
    const killedPeer = await this.startPeer(await freePort());
    // Its neighbors report it only if it has answered a liveness request before. The first comes
    // after 300 ms, and its messages are 200 ms apart.
    const own = `:${killedPeer.address}:`;
    await this.until('the victim has lived among its neighbors', () => {
      const heard = this.records('gossip-received').filter(({ message }) => message.includes(own));
      return new Set(heard.map(({ message }) => message)).size >= 5;
    });
    killedPeer.kill();
    await this.until('it is removed', () =>
      this.records('removed').some(({ peer }) => peer === killedPeer.address),
    );
    await this.until('each peer hears the other', () => this.receivers().size >= 2);
  }

  /** A folder with the records so far, as `--log-format json` writes them. */
  jsonFolder(): string {
    const folder = mkdtempSync(join(this.folder, 'json-'));
    mkdirSync(join(folder, 'logs'));
    const lines = this.entries.map(({ entry }) => `${formatJsonLine(entry)}\n`);
    writeFileSync(join(folder, 'logs', 'seedlog_5001.txt'), lines.join(''));
    return folder;
  }

  /** The seed's refusal of a dead report. */
  async refusal(): Promise<RecordOf<'report-refused'>> {
    await this.until('a report is refused', () => this.records('report-refused').length > 0);
    return this.records('report-refused')[0] as RecordOf<'report-refused'>;
  }

  private async startPeer(portFrom: number): Promise<NodeProcess> {
    const quick = ['--gossip-interval', '200ms', '--liveness-interval', '300ms', '--quiet'];
    return started(await this.cluster.startPeer({ ip, portFrom }, quick));
  }

  private records<E extends EventName>(event: E): RecordOf<E>[] {
    return this.entries
      .map(({ entry }) => entry.record)
      .filter((record): record is RecordOf<E> => record.event === event);
  }

  private receivers(): Set<NodeProcess> {
    const received = this.entries.filter(({ entry }) => entry.record.event === 'gossip-received');
    return new Set(received.map(({ node }) => node).filter((node) => node.exit === undefined));
  }

  private async until(what: string, condition: () => boolean): Promise<void> {
    if (await this.cluster.waitUntil(condition, outputTimeoutMs)) return;
    const transcript = this.entries.map(({ entry }) => formatLogLine(entry));
    throw new Error(`not within ${outputTimeoutMs} ms: ${what}\n${transcript.join('\n')}`);
  }
}

function started(result: Result<NodeProcess, StartError>): NodeProcess {
  if (result.ok) return result.value;
  throw new Error(`${result.error.node}: ${result.error.code} ${result.error.stderr}`);
}

/** A folder with a replacement for nc, if the machine has none. */
function netcatFolders(folder: string): string[] {
  const found = spawnSync('sh', ['-c', 'command -v nc']);
  if (found.status === 0) return [];
  writeFileSync(join(folder, 'nc'), netcat, { mode: 0o755 });
  return [folder];
}

/** `nc -w SECONDS HOST PORT`, which goes when nothing has come or gone for so long. */
const netcat = `#!${process.execPath}
const [, , , seconds, host, port] = process.argv;
const socket = require('node:net').connect({ host, port });
process.stdin.pipe(socket, { end: false });
socket.pipe(process.stdout);
socket.setTimeout(Number(seconds) * 1000, () => process.exit(0));
socket.on('end', () => process.exit(0));
socket.on('error', () => process.exit(1));
`;
