/**
 * Resolves host names. Every address comes from the system's resolver, as for other programs.
 *
 * That resolver cannot be cancelled. While it waits for a name server that does not answer, it
 * occupies one of Node's few threads, and the process cannot exit. So on Linux the name servers are
 * probed first. Unless they answer at once, a child process waits for the system's resolver.
 */
import { parseIp } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from '../files/system-error.js';
import { realTime } from '../system/real-time.js';
import { lookUpInChild } from './look-up-child.js';
import { namesToAsk, probe } from './name-servers.js';

/** The error is a code such as `ENOTFOUND`. */
export type FoundIps = Result<readonly string[], string>;

/** Name servers that need longer than this for a name count as slow. */
const promptMs = 250;
const usualWaitMs = 7_000;
const timeout = failure('ETIMEOUT');

/** The system may need longer than a caller waits, so a later call can get the result. */
interface SlowLookup {
  running?: Promise<void> | undefined;
  last?: FoundIps;
}

const slowLookups = new Map<string, SlowLookup>();

/** Never throws. The signal and `waitMs` end the wait for a slow name server. */
export async function lookUpAll(
  host: string,
  signal?: AbortSignal,
  waitMs = usualWaitMs,
): Promise<FoundIps> {
  const names = await namesToAsk(host);
  if (await realTime.withTimeout(promptMs, (prompt) => areAnswered(names, prompt))) {
    slowLookups.delete(host);
    return lookUpHere(host);
  }
  const found = await lookUpSlowly(host, signal, waitMs);
  if (found.ok) return found;
  if (found.error !== 'ENOTFOUND') return found.error === 'EAI_AGAIN' ? timeout : found;
  // The system also says that a name does not exist if only its last guess was denied.
  return (await probe(names, signal)) === 'denied' ? found : timeout;
}

async function areAnswered(names: readonly string[], signal: AbortSignal): Promise<boolean> {
  for (const name of names) {
    const outcome = await probe([name], signal);
    if (outcome !== 'denied') return outcome === 'found';
  }
  return true;
}

async function lookUpHere(host: string): Promise<FoundIps> {
  // Loaded on demand, since most nodes are given only IPs.
  const { lookup } = await import('node:dns/promises');
  return lookup(host, { all: true }).then(
    (all) => canonical(success(all.map(({ address }) => address))),
    (error) => failure(codeOf(error)),
  );
}

async function lookUpSlowly(host: string, signal: AbortSignal | undefined, waitMs: number) {
  if (signal?.aborted) return timeout;
  const slow = slowLookups.getOrInsert(host, {});
  slow.running ??= lookUpInChild(host).then(async (found) => {
    slow.last = found === undefined ? await lookUpHere(host) : canonical(found);
    slow.running = undefined;
  });
  const waiting = Promise.withResolvers<void>();
  const stop = () => waiting.resolve();
  signal?.addEventListener('abort', stop);
  const timer = realTime.setTimeout(stop, waitMs);
  await Promise.race([slow.running, waiting.promise]);
  signal?.removeEventListener('abort', stop);
  realTime.clearTimeout(timer);
  stop();
  return slow.last ?? timeout;
}

function canonical(found: FoundIps): FoundIps {
  return found.ok ? success(found.value.map((ip) => parseIp(ip) ?? ip)) : found;
}
