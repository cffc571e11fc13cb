/**
 * Free ports for tests. A program listens only some time after it was given a port, so each test
 * file reserves ports, as the lab does for its runs: other tests and labs get different ones.
 *
 * Port 0 is enough only while the test keeps its socket open. Once it is closed, the system gives
 * the number to any other test, and for the other protocol (TCP or UDP) it may be in use already.
 */
import { randomInt } from 'node:crypto';
import { Random } from '@hearsay/common/random';
import { portState } from '@hearsay/runtime/ports/port-state';
import { labIp, RunPorts } from '@hearsay/runtime/ports/run-ports';

/** A claim for so many nodes has 16 for each to give out, which is enough for most files. */
const names = Array.from({ length: 12 }, (_, index) => `${index}`);
const available: number[] = [];

/** A port of loopback that is free, and was not returned before. */
export async function freePort(): Promise<number> {
  for (;;) {
    if (available.length === 0) available.push(...(await claim()));
    const port = available.shift();
    // A cluster that was given a port takes those behind it for its other nodes.
    if (port && (await portState({ ip: labIp, port })) === 'free') return port;
  }
}

async function claim(): Promise<number[]> {
  const ports = await RunPorts.claim(names, new Random(randomInt(2 ** 31)));
  if (!ports.ok) throw new Error(ports.error);
  const all = names.flatMap((name) => Array.from({ length: 16 }, () => ports.value.takePort(name)));
  return all.filter((port) => port !== undefined);
}
