/** What a long peer list costs a seed: its memory, and each request for it. */
import { type Address, formatAddress } from '@hearsay/common/address';
import { Random } from '@hearsay/common/random';
import { Seed } from '@hearsay/seed/seed';
import { usedBytes } from '@hearsay/simulator/threads/used-memory';
import { measureRate } from '../parts/measure-rate.js';
import { AnsweringRuntime } from './answering-runtime.js';

export interface ListResult {
  readonly listsPerS: number;
  readonly listBytes: number;
  /** Kilobytes of memory per listed peer. */
  readonly peerKb: number;
}

/** Milliseconds of the seed's clock for all peers to be probed. */
const settleMs = 20_000;
/** Requests between two looks at the clock. */
const batch = 10;
const self = { ip: '127.0.0.1', port: 5_001 };
const settings = { trustReports: false, probeIntervalMs: 3_600_000, statusIntervalMs: 3_600_000 };

/** Registers peers, and then requests the list again and again. */
export function measureList(peers: number, forMs: number): ListResult {
  const runtime = new AnsweringRuntime();
  const beforeBytes = usedBytes().all;
  const seed = new Seed({ runtime, random: new Random(1), self, seeds: [self], settings });
  seed.start();
  for (let n = 0; n < peers; n += 1) {
    const connection = runtime.connect(
      seed,
      addressOf(n),
      `${formatAddress(addressOf(n))}:Hearsay/1`,
    );
    runtime.runUntil(seed, runtime.nowMs);
    seed.closed(connection);
  }
  runtime.runUntil(seed, settleMs);
  const addedBytes = usedBytes().all - beforeBytes;
  if (seed.listedPeers.length < peers)
    throw new Error(`the seed listed only ${seed.listedPeers.length} of ${peers} peers`);
  let requestCount = 0;
  runtime.sentBytes = 0;
  const listsPerS = measureRate(forMs, () => {
    for (let n = 0; n < batch; n += 1) {
      requestCount += 1;
      const requester = addressOf(requestCount % peers);
      seed.closed(runtime.connect(seed, requester, `${formatAddress(requester)}:Hearsay/1`));
    }
    return batch;
  });
  const peerKb = addedBytes / peers / 1_024;
  return { listsPerS, listBytes: runtime.sentBytes / requestCount, peerKb };
}

/** Ten peers per machine, as in a class. */
function addressOf(n: number): Address {
  const machine = Math.floor(n / 10);
  const ip = `10.${machine >> 16}.${(machine >> 8) & 255}.${machine & 255}`;
  return { ip, port: 6_001 + (n % 10) };
}
