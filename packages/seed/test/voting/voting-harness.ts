/**
 * Seeds that decide by majority, in a simulated network with scripted peers. The lying seed is
 * written from the protocol document, and uses none of the seed's code.
 */
import { createPublicKey, type KeyObject, sign } from 'node:crypto';
import { formatAddress } from '@hearsay/common/address';
import { fingerprintOf } from '@hearsay/common/fingerprint';
import type { EventName, RecordOf } from '@hearsay/common/log/records';
import { Random } from '@hearsay/common/random';
import { keyFromSecret, signerOf } from '@hearsay/common/signatures';
import { Seed } from '@hearsay/seed/seed';
import type { AllLimits } from '@hearsay/simulator/all-limits';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { SimulatedDisk } from '@hearsay/simulator/cluster/simulated-disk';
import type { RawClient } from '@hearsay/simulator/network/raw-client';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator } from '@hearsay/simulator/simulator';
import { recordsOf, toAddress } from '@hearsay/simulator/testing/test-cluster';
import { type Framing, livenessAnswer, registrationText, ScriptedPeer } from '../seed-harness.js';

export interface VotingHarnessOptions {
  /** Seeds in the config. */
  readonly seeds?: number;
  /** The numbers of the seeds that are started; by default all. */
  readonly running?: readonly number[];
  readonly limits?: Partial<AllLimits>;
  readonly decide?: 'alone' | 'majority';
  readonly isEncrypted?: boolean;
}

export const seedId = (number: number) => `127.0.0.1:${5_000 + number}`;
export const peerId = (number: number) => `127.0.0.1:${6_000 + number}`;

export class VotingHarness {
  readonly simulator = new Simulator();
  readonly numbers: readonly number[];
  private readonly processes = new Map<number, SimulatedProcess<Seed>>();
  private readonly disks = new Map<number, { disk: SimulatedDisk; key: KeyObject }>();
  private keyCount = 0;

  constructor(private readonly options: VotingHarnessOptions = {}) {
    this.numbers = Array.from({ length: options.seeds ?? 3 }, (_, index) => index + 1);
    for (const number of options.running ?? this.numbers) this.start(number);
    this.run(100);
  }

  /** Starts a seed; after a `new disk` it has a new key and knows nothing. */
  start(number: number, how: 'same disk' | 'new disk' = 'same disk', decide = this.options.decide) {
    const kept = how === 'same disk' ? this.disks.get(number) : undefined;
    this.keyCount += 1;
    const { disk, key } = kept ?? {
      disk: new SimulatedDisk(),
      key: keyFromSecret(`key ${this.keyCount}`),
    };
    this.disks.set(number, { disk, key });
    const self = toAddress(seedId(number));
    const signer = signerOf(key);
    const process = this.simulator.spawn(
      self,
      (runtime) =>
        new Seed({
          runtime,
          self,
          random: new Random(number),
          seeds: this.numbers.map((other) => toAddress(seedId(other))),
          settings: { trustReports: false, probeIntervalMs: 60_000, statusIntervalMs: 10_000 },
          limits: { ...ALL_LIMITS, ...this.options.limits },
          store: disk.open(),
          majority: decide === 'alone' ? undefined : { signer, seedCount: this.numbers.length },
        }),
      'seed',
      undefined,
      this.options.isEncrypted ? signer.fingerprint : undefined,
    );
    this.processes.set(number, process);
    this.run(0);
  }

  seed(number: number): SimulatedProcess<Seed> {
    return this.processes.get(number) as SimulatedProcess<Seed>;
  }

  diskOf(number: number): SimulatedDisk {
    return this.disks.get(number)?.disk as SimulatedDisk;
  }

  /** The sorted lists of all running seeds, or of these. */
  lists(...numbers: number[]): string[][] {
    const running = this.numbers.filter((number) => this.processes.get(number)?.isDead === false);
    return (numbers.length > 0 ? numbers : running).map((number) =>
      this.seed(number).node.listedPeers.toSorted(),
    );
  }

  stepAt(seed: number, peer: string): number | undefined {
    return this.seed(seed).node.voting?.certificates.stepOf(peer);
  }

  records<E extends EventName>(seed: number, event: E): RecordOf<E>[] {
    return recordsOf(this.seed(seed), event);
  }

  run(forMs: number): void {
    this.simulator.run({ forMs });
  }

  /** Lets time pass until the condition holds. Throws after `withinMs`. */
  runUntil(condition: () => boolean, withinMs: number): void {
    if (!this.simulator.runUntil(condition, { withinMs }))
      throw new Error(`not within ${withinMs} ms: ${condition}`);
  }

  send(seed: number, text: string, fingerprint?: string): RawClient {
    const client = this.simulator.connect(toAddress(seedId(seed)), { fingerprint });
    client.send(text);
    return client;
  }

  /** Starts a peer that answers probes. No time passes. */
  startPeer(number: number): ScriptedPeer {
    return new ScriptedPeer(this.simulator, peerId(number), livenessAnswer, this.keyOf(number));
  }

  /** Starts a peer, registers it with one seed, and lets a tenth of a second pass. */
  join(number: number, seed = 1, framing: Framing = 'tagged'): ScriptedPeer {
    const peer = this.startPeer(number);
    peer.connection = this.send(seed, registrationText(peer.id, framing), this.keyOf(number));
    this.run(framing === 'bare' ? 400 : 100);
    return peer;
  }

  report(seed: number, peer: string, reporter = peerId(99)): void {
    this.send(seed, `Dead Node:${peer}:1700000000.5:${reporter}\n`);
  }

  private keyOf(peer: number): string | undefined {
    return this.options.isEncrypted ? `key of peer ${peer}` : undefined;
  }
}

/** Answers at the address of a seed with a key of its own, and says only what a test tells it. */
export class Liar {
  /** All lines that honest seeds have sent to it. */
  readonly heard: string[] = [];
  /** Whether it claims to hold the removals that it gets. */
  confirmsRemovals = false;
  private readonly key: KeyObject;

  constructor(
    private readonly net: VotingHarness,
    private readonly number: number,
  ) {
    this.key = keyFromSecret(`liar ${number}`);
    const der = createPublicKey(this.key).export({ type: 'spki', format: 'der' });
    const address = toAddress(seedId(number));
    net.simulator.listen(address, {
      onData: (client, text) => {
        for (const line of text.split('\n').filter(Boolean)) {
          this.heard.push(line);
          const [, peer, step] = /^Certificate:(.*):\w+:(\d*[02468]):\d+:Signed/.exec(line) ?? [];
          if (line.endsWith(':Hearsay/1')) client.send(`Voter Key:${fingerprintOf(der)}\n`);
          if (line.startsWith('Digest:')) client.send('Differences:\n');
          if (peer && this.confirmsRemovals) client.send(`Removal Held:${peer}:${step}\n`);
        }
      },
    });
    this.send();
    net.run(2_000);
  }

  /** `ip:port:kind:step:round` for a round that opens now. */
  fields(peer: string, step: number, agoMs = 0): string {
    return `${peer}:hearsay:${step}:${Math.floor((this.net.simulator.wallMs - agoMs) / 1_000)}`;
  }

  signature(fields: string, key = this.key): string {
    const { x } = createPublicKey(key).export({ format: 'jwk' });
    const signature = sign(undefined, Buffer.from(`Vote:${fields}`), key);
    return `:Signed:${x}:${signature.toString('base64url')}`;
  }

  vote(peer: string, step: number, agoMs = 0): void {
    const fields = this.fields(peer, step, agoMs);
    this.send(`Vote:${fields}${this.signature(fields)}`);
  }

  /** Greets every other seed, and sends it these lines. */
  send(...lines: string[]): void {
    const own = formatAddress(toAddress(seedId(this.number)));
    const greeting = `Dead Node:0.0.0.0:1:1700000000.5:${own}:Hearsay/1`;
    for (const seed of this.net.numbers.filter((other) => other !== this.number))
      this.net.send(seed, [greeting, ...lines, ''].join('\n'));
  }
}
