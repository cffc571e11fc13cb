/**
 * One life of a service, from its start to its exit. It gives the service what a real process
 * would, on the virtual clock, and records what the service's peer does for it.
 */
import type { AskResult, Message, Peer, PeerOptions, SharedMap } from 'hearsay';
import type { Network } from 'hearsay/testing';
import type { RunRecord } from './record.js';

export interface Machine {
  readonly network: Network;
  readonly record: RunRecord;
  readonly pace: RunRecord | undefined;
  sleep(ms: number): Promise<void>;
  folderOf(service: string): string;
}

export type Service = (given: Process['given']) => Promise<void>;

/** The name of a message. Large messages are padded with spaces. */
export function textOf(content: Message | string | Uint8Array): string {
  if (typeof content === 'string') return content.trimEnd();
  return textOf(content instanceof Uint8Array ? Buffer.from(content).toString() : content.text);
}

export class Process {
  private state: 'running' | 'stopping' | 'exited' = 'running';
  private starting: Promise<Peer> | undefined;
  /** It is set from the end of `createPeer` until the event `close`. */
  private peer: Peer | undefined;
  private pendingSleeps = 0;
  private readonly maps = new Map<string, SharedMap>();
  private readonly callCounts = new Map<string, number>();
  private readonly lastGotAtMs = new Map<string, number>();
  private readonly aborter = new AbortController();
  private readonly startedAtMs: number;
  private onCall: ((round: number) => Promise<void>) | undefined;
  private onStop: (() => Promise<void>) | undefined;
  readonly given;

  /** @param me the service's name with the number of this life, such as `alice#2`. */
  constructor(
    private readonly machine: Machine,
    service: string,
    private readonly me: string,
    port: number,
  ) {
    this.startedAtMs = machine.network.elapsed;
    this.given = {
      me,
      port,
      get dataDir() {
        return machine.folderOf(service);
      },
      /** It aborts when the operator stops the service. */
      signal: this.aborter.signal,
      createPeer: (options: PeerOptions) => this.createPeer(options),
      /** The operator calls the service, as a client of its HTTP port would. */
      onCall: (listener: (round: number) => Promise<void>) => {
        this.onCall = listener;
      },
      /** The handler of SIGTERM. */
      onStop: (listener: () => Promise<void>) => {
        this.onStop = listener;
      },
      background: (task: () => Promise<void>) => void this.runTask(task),
      sleep: (ms: number) => this.sleep(ms),
      got: (reader: string, message: Message | undefined) => message && this.got(reader, message),
      see: (what: string) => this.see(what),
      seeEntries: (map: SharedMap) => this.seeEntries(map, 'at its start'),
    };
  }

  /** Whether the peer has closed, and the service still works through its queue. */
  get isFinishing(): boolean {
    return this.peer === undefined && this.state !== 'exited' && this.pendingSleeps > 0;
  }

  /** An error ends only the task, whose later achievements are then missing. */
  async runTask(task: () => Promise<void> | undefined): Promise<void> {
    try {
      await task();
    } catch (error) {
      this.tell(`ends a task with ${error}`);
    }
  }

  call(round: number): void {
    if (this.state === 'running') void this.runTask(() => this.onCall?.(round));
  }

  /** Resolves when the peer has closed. Like Kubernetes, it kills the process after 30 seconds. */
  async stop(): Promise<void> {
    if (this.state !== 'running') return;
    this.state = 'stopping';
    const { network, pace } = this.machine;
    // The service adds its handler of SIGTERM when its peer has started.
    await this.starting?.catch(() => {});
    await this.machine.sleep(0);
    const { peer } = this;
    if (peer === undefined) return;
    this.tell('is told to stop');
    const closed = new Promise<true>((end) => peer.once('close', () => end(true)));
    const graceEnded = new Promise<false>((end) => network.after('30s', () => end(false)));
    this.aborter.abort();
    void this.runTask(() => this.onStop?.());
    if (!(await Promise.race([closed, graceEnded]))) this.kill();
    const dueMs = pace?.endedAtMs.get(this.me) ?? 0;
    if (dueMs > network.elapsed) await network.run(dueMs - network.elapsed);
  }

  kill(): void {
    if (this.peer !== undefined) this.tell('is killed');
    if (this.state !== 'exited' && this.pendingSleeps > 0)
      this.machine.record.killedAtWork.add(this.me);
    this.state = 'exited';
    if (this.peer !== undefined) this.machine.network.crash(this.peer);
  }

  /** Records the members and the maps as the peer knows them now. */
  inspect(round: number): void {
    if (this.peer === undefined || this.peer.closed) return;
    const when = `at inspection ${round}`;
    for (const { name } of this.peer.members().slice(1)) this.see(`the member ${name} ${when}`);
    for (const map of this.maps.values()) this.seeEntries(map, when);
  }

  private async sleep(ms: number): Promise<void> {
    this.pendingSleeps += 1;
    await this.machine.sleep(ms);
    this.pendingSleeps -= 1;
    if (this.state === 'exited') await new Promise(() => {});
  }

  private async createPeer(options: PeerOptions): Promise<Peer> {
    const { network, record } = this.machine;
    this.starting = network.createPeer(options);
    this.watchCall('createPeer', [], this.starting);
    const peer = await this.starting;
    this.peer = peer;
    if (this.state === 'exited') this.kill();
    peer.once('close', () => {
      record.endedAtMs.set(this.me, network.elapsed);
      this.peer = undefined;
    });
    peer.on('warning', (text, { code }) => this.tell(`is warned with ${code}: ${text}`));
    return this.watched(peer, '');
  }

  /** The proxy returns the peer's own promises, so it changes no order of events. */
  private watched<T extends object>(target: T, prefix: string): T {
    const get = (_: T, key: string | symbol) => {
      const value = Reflect.get(target, key);
      if (typeof value !== 'function') return value;
      const method = prefix + (typeof key === 'symbol' ? key.description : key);
      return (...args: unknown[]) => {
        if (/subscribe$/.test(method)) this.tell(`calls ${method}(${JSON.stringify(args[0])})`);
        const result = value.apply(target, args);
        if (result instanceof Promise) this.watchCall(method, args, result);
        if (method !== 'map') return result;
        this.maps.set(result.name, result);
        return this.watched(result, 'map.');
      };
    };
    return new Proxy(target, { get });
  }

  private watchCall(method: string, args: unknown[], result: Promise<unknown>): void {
    if (this.state === 'exited') return void result.catch(() => {});
    const { record } = this.machine;
    const sinceMs = record.nowMs();
    const texts = args.filter((arg) => typeof arg === 'string' || arg instanceof Uint8Array);
    const [first] = texts.map(textOf);
    if (method === 'publish' && first) record.publishedAtMs.set(first, sinceMs);
    const call = `${method}(${texts.map(textOf).join(', ')})`;
    const count = (this.callCounts.get(call) ?? 0) + 1;
    this.callCounts.set(call, count);
    const name = `${this.me} completes ${call}${count > 1 ? ` ${count} times` : ''}`;
    record.failures.set(name, 'the call never ends');
    result.then(
      (value) => {
        if (this.state === 'exited') return;
        record.achieve(name, 'call', sinceMs);
        for (const part of partsOf(method, value)) record.achieve(`${name} ${part}`, 'call');
      },
      (error) => {
        record.failures.set(name, `the call fails with ${error.code}: ${error.message}`);
        this.tell(`fails in ${call} with ${error.code}: ${error.message}`);
      },
    );
  }

  private got(reader: string, message: Message): void {
    if (this.state === 'exited') return;
    const { record } = this.machine;
    const text = textOf(message);
    const sinceMs = Math.max(record.publishedAtMs.get(text) ?? 0, this.startedAtMs);
    record.achieve(
      `${this.me} gets "${text}" in its ${reader}`,
      'message',
      sinceMs,
      this.lastGotAtMs.get(reader),
    );
    this.lastGotAtMs.set(reader, record.nowMs());
  }

  private see(what: string): void {
    if (this.state !== 'exited') this.machine.record.achieve(`${this.me} sees ${what}`, 'state');
  }

  private seeEntries(map: SharedMap, when: string): void {
    for (const [key, value] of map) this.see(`${key} = "${value}" ${when}`);
  }

  private tell(text: string): void {
    if (this.state !== 'exited') this.machine.record.tell(`${this.me} ${text}`);
  }
}

/** What a call has achieved besides resolving. */
function partsOf(method: string, result: unknown): string[] {
  const answered = ({ answers }: Pick<AskResult, 'answers'>) =>
    answers.flatMap(({ name, error }) => (error ? [] : [`with an answer of ${name}`]));
  if (method === 'ask') return answered(result as AskResult);
  if (method === 'request') return answered({ answers: [result as AskResult['answers'][0]] });
  if (method !== 'publish') return [];
  const { deliveredTo = 0 } = result as { deliveredTo?: number };
  return Array.from({ length: deliveredTo }, (_, index) => `with receipt ${index + 1}`);
}
