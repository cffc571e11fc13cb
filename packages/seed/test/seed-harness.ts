/**
 * One real seed in a simulated network, with scripted peers. The scripts are written from the
 * protocol document and do not use the codec, so that they also find its errors.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import type { RawClient, RawServer } from '@hearsay/simulator/network/raw-client';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator, type SimulatorOptions } from '@hearsay/simulator/simulator';
import { toAddress } from '@hearsay/simulator/testing/test-cluster';
import { Seed } from '../src/seed.js';
import type { SeedSettings } from '../src/settings.js';

export interface SeedHarnessOptions extends SimulatorOptions {
  readonly limits?: Partial<AllLimits>;
  readonly settings?: Partial<SeedSettings>;
  /** The seeds in config.txt. The first one is started. */
  readonly seeds?: readonly string[];
  /** Saved peers that the seed starts with. */
  readonly peers?: readonly string[];
}

/** The format of a registration: of a Hearsay peer, of a person with `nc`, of a classic program. */
export type Framing = 'tagged' | 'line' | 'bare';

export function registrationText(address: string, framing: Framing): string {
  return address + { tagged: ':Hearsay/1', line: '\n', bare: '' }[framing];
}

export class SeedHarness {
  readonly simulator: Simulator;
  readonly limits: AllLimits;
  readonly seed: SimulatedProcess<Seed>;
  private readonly seeds: readonly Address[];

  constructor(private readonly options: SeedHarnessOptions = {}) {
    this.simulator = new Simulator(options);
    this.limits = { ...ALL_LIMITS, ...options.limits };
    this.seeds = (options.seeds ?? ['127.0.0.1:5001']).map(toAddress);
    this.seed = this.startSeed(this.seeds[0] as Address);
    this.simulator.run({ forMs: 0 });
  }

  startSeed(self: Address): SimulatedProcess<Seed> {
    const { settings, peers = [] } = this.options;
    const make = (runtime: ConstructorParameters<typeof Seed>[0]['runtime']) =>
      new Seed({
        runtime,
        random: new Random((this.options.rng ?? 1) + self.port),
        self,
        seeds: this.seeds,
        settings: {
          trustReports: false,
          probeIntervalMs: 60_000,
          statusIntervalMs: 1_000,
          ...settings,
        },
        peers: peers.map(toAddress),
        limits: this.limits,
      });
    return this.simulator.spawn(self, make, 'seed');
  }

  /** Lets time pass. */
  run(forMs: number): void {
    this.simulator.run({ forMs });
  }

  /** Lets time pass until the condition holds. Throws after `withinMs`. */
  runUntil(condition: () => boolean, withinMs = 60_000): void {
    if (!this.simulator.runUntil(condition, { withinMs })) {
      throw new Error(`not within ${withinMs} ms: ${condition}`);
    }
  }

  /** Connects to the seed and sends a text. */
  connectAndSend(
    data: string | Uint8Array,
    fromIp = '127.0.0.1',
    fingerprint?: Fingerprint,
  ): RawClient {
    const client = this.simulator.connect(this.seed.address, { fromIp, fingerprint });
    client.send(data);
    return client;
  }

  /** Registers an address over a new connection. No peer has to run there. */
  register(address: string, framing: Framing = 'line', fingerprint?: Fingerprint): RawClient {
    const client = this.connectAndSend(registrationText(address, framing), undefined, fingerprint);
    const isAnswered = () => client.received !== '' || client.ended || client.closed;
    this.simulator.runUntil(isAnswered, { withinMs: 1_000 });
    return client;
  }

  /** Starts a peer that answers, registers it, and waits until it is listed. */
  join(address: string, framing: Framing = 'line', fingerprint?: Fingerprint): ScriptedPeer {
    const peer = new ScriptedPeer(this.simulator, address, livenessAnswer, fingerprint);
    peer.connection = this.register(address, framing, fingerprint);
    this.runUntil(() => this.listed.includes(address), 2_000);
    return peer;
  }

  /** Reports a peer as dead over a new connection. @param dead its address, or only its IP. */
  report(dead: string, reporter = '127.0.0.1:6099'): RawClient {
    return this.connectAndSend(`Dead Node:${dead}:1700000000.5:${reporter}\n`);
  }

  /** The list that the seed sends, as a person with `nc` receives it. */
  get list(): string[] {
    const client = this.connectAndSend('127.9.9.9:9999\n');
    this.runUntil(() => client.received.endsWith('\n'), 1_000);
    const items = client.received.trimEnd().split(',');
    if (items.pop() !== '127.9.9.9:9999') throw new Error('the asker is not last');
    client.end();
    return items;
  }

  /** The peers that were listed and not removed since, from the log. */
  get listed(): string[] {
    const ids = new Set<string>();
    for (const { record } of this.seed.records) {
      if (record.event === 'listed') ids.add(record.peer);
      if (record.event === 'removed') ids.delete(record.peer);
    }
    return [...ids];
  }

  records<E extends EventName>(
    event: E,
    instance: SimulatedProcess<Seed> = this.seed,
  ): RecordOf<E>[] {
    const records = instance.records.map(({ record }) => record);
    return records.filter((record): record is RecordOf<E> => record.event === event);
  }

  /** The removals as `peer reason`. */
  get removals(): string[] {
    return this.records('removed').map(({ peer, reason }) => `${peer} ${reason}`);
  }

  /** The refused reports as `peer reason reporter`. */
  get refusals(): string[] {
    const refused = this.records('report-refused');
    return refused.map(({ peer, reason, reporter }) => `${peer} ${reason} ${reporter}`);
  }
}

/** The answer of a peer to a text; undefined: none. */
export type AnswerScript = (text: string, ownAddress: Address) => string | undefined;

/**
 * Returns the fields of a request, and the peer's own address: `LivenessRequests
 * Reply:ts:ip:port:ip:port`.
 */
export const livenessAnswer: AnswerScript = (text, ownAddress) => {
  const request = /^Liveness Request:([\d.]+):(\[.*\]|[\d.]+)(:\d+)?$/.exec(text);
  if (request === null) return undefined;
  const [, timestamp, ip, port = ''] = request;
  return `Liveness Reply:${timestamp}:${ip}${port}:${formatAddress(ownAddress)}`;
};

/** A listener that answers liveness requests in the format in which they arrive. */
export class ScriptedPeer {
  /** The connection over which it registered. */
  connection: RawClient | undefined;
  /** The received probes, with their simulated times. */
  readonly requests: { readonly atMs: number; readonly text: string }[] = [];
  readonly address: Address;
  private readonly server: RawServer;

  constructor(
    simulator: Simulator,
    address: string,
    public answer: AnswerScript = livenessAnswer,
    fingerprint?: Fingerprint,
  ) {
    this.address = toAddress(address);
    this.server = simulator.listen(this.address, {
      fingerprint,
      onData: (client, text) => {
        this.requests.push({ atMs: simulator.nowMs, text });
        const end = text.endsWith('\n') ? '\n' : '';
        const answer = this.answer(text.trimEnd(), this.address);
        if (answer !== undefined) client.send(answer + end);
      },
    });
  }

  get id(): string {
    return formatAddress(this.address);
  }

  /** Its process ends, and all its connections close. */
  kill(): void {
    this.server.close();
    if (this.connection?.open) this.connection.end();
  }

  /** It no longer listens, and its connections stay open. */
  stopListening(): void {
    this.server.close();
  }

  /** Its process is paused (SIGSTOP): connections stay open without answers. */
  pause(): void {
    this.server.pause();
  }

  resume(): void {
    this.server.resume();
  }
}
