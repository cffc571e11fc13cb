/**
 * The harness of the conformance suites on the simulator, where waiting advances the virtual time.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import type { SimulatedProcess } from '@hearsay/simulator/network/simulated-process';
import { Simulator, type SimulatorOptions } from '@hearsay/simulator/simulator';
import { testSigner } from '@hearsay/simulator/testing/test-cluster';
import type { RuntimeHarness } from './runtime-harness.js';

export function simulatorHarness(options: SimulatorOptions): RuntimeHarness {
  const simulator = new Simulator(options);
  simulator.hostNames.set('localhost', ['127.0.0.1']);
  const instances = new Map<string, SimulatedProcess>();
  let port = 6_000;

  function nextAddress(): Address {
    port += 1;
    return { ip: '127.0.0.1', port };
  }

  async function until(condition: () => boolean): Promise<void> {
    if (simulator.runUntil(condition, { withinMs: 60_000 })) return;
    throw new Error('the condition did not hold within a minute of virtual time');
  }

  return {
    until,
    unusedAddress: async () => nextAddress(),
    spawn: async (make, secrets) => {
      const address = nextAddress();
      const key = secrets && testSigner(`${port}`).fingerprint;
      const instance = simulator.spawn(address, make, 'peer', undefined, key, secrets);
      instances.set(formatAddress(address), instance);
      simulator.run({ forMs: 0 });
      return address;
    },
    changeSecrets: (address, secrets) =>
      instances.get(formatAddress(address))?.changeSecrets(secrets),
    connect: (to) => simulator.connect(to),
    pauseProcess: (address, durationMs) => {
      const instance = instances.get(formatAddress(address));
      instance?.suspend();
      simulator.run({ forMs: durationMs });
      instance?.resume();
    },
    close: async () => {
      for (const instance of instances.values()) instance.kill();
    },
  };
}
