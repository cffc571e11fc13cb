import { type Address, formatAddress } from '@hearsay/common/address';
import type { Node } from '@hearsay/common/node/runtime';
import { openSocketRuntime, type SocketRuntime } from '@hearsay/runtime/sockets/socket-runtime';
import { Simulator } from '@hearsay/simulator/simulator';
import { freePort } from '../../../../test/kit/ports.js';
import { describeNetwork, type NetworkHarness, type ProcessHandle } from './network-suite.js';
import { socketHarness } from './socket-harness.js';

/** In virtual time, with coalesced writes as on sockets. */
function onSimulator(): NetworkHarness {
  const simulator = new Simulator({ rng: 3, latencyMs: [0, 3], coalescesWrites: true });
  return {
    addresses: async (count) =>
      Array.from({ length: count }, (_, n) => ({ ip: '127.0.0.1', port: 6_001 + n })),
    start: async (self, role, make, record) => {
      const instance = simulator.spawn(self, make, role, (entry) => record(entry.record));
      simulator.run({ forMs: 1 });
      return { type: (line) => instance.type(line), kill: () => instance.kill('ended') };
    },
    until: async (condition) => {
      if (simulator.runUntil(condition, { withinMs: 60_000 })) return;
      throw new Error('not within a minute of virtual time');
    },
    close: async () => {},
  };
}

/** On the sockets of this machine. */
function onSockets(): NetworkHarness {
  const harness = socketHarness();
  const runtimes: SocketRuntime[] = [];
  return {
    addresses: async (count) => {
      const found: Address[] = [];
      while (found.length < count) found.push({ ip: '127.0.0.1', port: await freePort() });
      return found;
    },
    start: async (self, _, make, record): Promise<ProcessHandle> => {
      let node: Node | undefined;
      const opened = await openSocketRuntime(self, {
        makeNode: (runtime) => {
          node = make(runtime);
          return node;
        },
        log: { record },
        print: () => {},
        onExit: () => {},
        limits: { dialMs: 1_500, lingerMs: 300 },
      });
      if (!opened.ok) throw new Error(`${formatAddress(self)} is taken`);
      runtimes.push(opened.value);
      return { type: (line) => node?.lineEntered(line), kill: () => opened.value.destroy() };
    },
    until: (condition) => harness.until(condition),
    close: async () => {
      for (const runtime of runtimes) runtime.destroy();
      await harness.close();
    },
  };
}

describeNetwork('a simulated world', onSimulator);
describeNetwork('sockets', onSockets);
