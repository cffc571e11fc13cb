/**
 * Starts the classic stand-ins as real processes, collects what they print, and ends them by
 * process id. Tests wait for a line or for a condition, always with a deadline; a deadline that
 * passes fails with what every process of the network printed.
 *
 * The grammar of the lines is in test/classic/classic-io.js: `EVENT field field text`.
 */
import { fileURLToPath } from 'node:url';
import { freePort } from '../kit/ports.js';
import { Program } from '../kit/programs.js';
import { until } from '../kit/until.js';

export class ClassicProcess extends Program {
  /** @param name how failures call it: its program and its address. */
  constructor(
    readonly name: string,
    readonly address: string,
    commandLine: readonly string[],
  ) {
    super([process.execPath, ...commandLine], { input: '' });
  }

  /** The lines of one event, without its name. */
  fieldsOf(event: string): string[] {
    return this.lines
      .filter((line) => line.startsWith(`${event} `))
      .map((line) => line.slice(event.length + 1));
  }

  /** Waits for the first line that satisfies `predicate`. */
  until(predicate: (line: string) => boolean): Promise<string> {
    const transcript = () => this.transcript();
    return until(`${predicate}`, () => this.lines.find(predicate), { transcript });
  }
}

/** The classic programs of one test, and the one place that ends them all. */
export class ClassicNetwork {
  readonly processes: ClassicProcess[] = [];

  /** Starts a classic seed and waits until it listens. */
  classicSeed(...flags: string[]): Promise<ClassicProcess> {
    return this.start('classic-seed', flags);
  }

  /**
   * Starts a classic peer with quick timing and waits until it listens, which is when it has
   * registered and asked for neighbors. Of a flag given twice the last one counts.
   * Without `--port` it takes a free one.
   */
  classicPeer(seeds: readonly string[], ...flags: string[]): Promise<ClassicProcess> {
    const timing = ['--gossip-interval-ms', '500', '--liveness-interval-ms', '1000'];
    return this.start('classic-peer', ['--seeds', seeds.join(','), ...timing, ...flags]);
  }

  /** Waits for a condition; when the time is over it fails with the story of the whole network. */
  until<T>(what: string, find: () => T | undefined | false, timeoutMs?: number): Promise<T> {
    return until(what, find, { timeoutMs, transcript: () => this.transcript() });
  }

  /** What all nodes of the network have printed. */
  transcript(): string {
    return this.processes.map((node) => node.transcript()).join('\n');
  }

  /** Ends every process that still runs. For `afterEach`. */
  async end(): Promise<void> {
    await Promise.all(this.processes.map((node) => node.end('SIGKILL')));
  }

  private async start(program: string, flags: readonly string[]): Promise<ClassicProcess> {
    const given = flags.indexOf('--port');
    const port = given < 0 ? await freePort() : Number(flags[given + 1]);
    const script = fileURLToPath(new URL(`../classic/${program}.js`, import.meta.url));
    const address = `127.0.0.1:${port}`;
    const commandLine = [script, '--port', `${port}`, ...flags];
    const started = new ClassicProcess(`${program} ${address}`, address, commandLine);
    this.processes.push(started);
    await started.until((line) => line.startsWith('LISTENING'));
    return started;
  }
}
