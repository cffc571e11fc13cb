/** Runs a program once, on one version of `hearsay/testing` and with one timing. */
import { on } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Conditions, createNetwork } from 'hearsay/testing';
import { Dice } from '../black-box/dice.js';
import { type Machine, Process, type Service, textOf } from './process.js';
import { RunRecord } from './record.js';

export interface Version {
  readonly createNetwork: typeof createNetwork;
}

const AsyncFunction = (async () => {}).constructor as FunctionConstructor;

const delays: Conditions['delay'][] = [1, [5, 40], 0, [1, 5]];

/**
 * @param timing chooses the network's random seed and delay, and varies each sleep by up to a
 * quarter. Timing 0 has the default network and exact sleeps.
 * @param pace the release's run with this timing. The operator does not get ahead of it, because a
 * faster `close` would otherwise shorten the lives of the services that are stopped next.
 */
export async function runProgram(
  program: string,
  version: Version,
  timing: number,
  pace?: RunRecord,
): Promise<RunRecord> {
  const network = version.createNetwork({ rng: timing + 1, delay: delays[timing % delays.length] });
  const record = new RunRecord(() => network.elapsed);
  let folder: string | undefined;
  /** Each sleeper has its own dice, so that both versions get the same sleeps. */
  const machineOf = (sleeper: string): Machine => {
    const dice = new Dice(`${timing} ${sleeper}`);
    const vary = (ms: number) => (timing === 0 ? ms : (ms * (75 + dice.below(51))) / 100);
    return {
      network,
      record,
      pace,
      sleep: (ms) => new Promise((resolve) => network.after(Math.round(vary(ms)), resolve)),
      folderOf: (service) => {
        folder ??= mkdtempSync(join(tmpdir(), 'compare-'));
        return join(folder, service);
      },
    };
  };
  const lives = new Map<Service, Process[]>();
  const given = { ...operatorOf(lives, machineOf), createSeed: network.createSeed, on, textOf };
  let hasEnded = false;
  // Without strict mode, a variable whose declaration was shrunk away would outlive the run.
  const operate = new AsyncFunction(...Object.keys(given), `'use strict';\n${program}`);
  void operate(...Object.values(given))
    .then(
      () => record.achieve('the operator reaches the end', 'state'),
      (error: unknown) => record.tell(`the operator ends with ${error}`),
    )
    .then(() => {
      hasEnded = true;
    });
  const processes = () => [...lives.values()].flat();
  try {
    await network.runUntil(() => hasEnded, { within: '1h' });
    for (let left = 3600; left > 0 && processes().some((one) => one.isFinishing); left--)
      await network.run('1s');
  } catch (error) {
    record.tell(`the network ends with ${error}`);
  }
  // A call that is still pending would keep the virtual clock running for ever.
  for (const process of processes()) process.kill();
  await network.close();
  if (folder !== undefined) rmSync(folder, { recursive: true });
  return record;
}

/** The functions with which a program controls its services. */
function operatorOf(lives: Map<Service, Process[]>, machineOf: (sleeper: string) => Machine) {
  const current = (service: Service) => lives.get(service)?.at(-1);
  let calls = 0;
  let inspections = 0;
  return {
    sleep: machineOf('operator').sleep,
    start(service: Service, port: number): void {
      const earlier = lives.get(service) ?? [];
      const me = `${service.name}#${earlier.length + 1}`;
      const process = new Process(machineOf(me), service.name, me, port);
      lives.set(service, [...earlier, process]);
      void process.runTask(() => service(process.given));
    },
    call(service: Service): void {
      calls += 1;
      current(service)?.call(calls);
    },
    stop: (service: Service) => current(service)?.stop(),
    kill: (service: Service) => current(service)?.kill(),
    inspect(): void {
      inspections += 1;
      for (const service of lives.keys()) current(service)?.inspect(inspections);
    },
  };
}
