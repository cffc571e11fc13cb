/**
 * Resolves the host names of config.txt and flags while a node starts. A node waits for a name only
 * if it cannot start without it. It then retries, since Compose starts all containers at once.
 */
import { isLoopbackIp, parseIp } from '@hearsay/common/address';
import { usableIps } from '@hearsay/common/node/host-name';
import { failure, type Result, success } from '@hearsay/common/result';
import { type FoundIps, lookUpAll } from './sockets/look-up.js';
import { realTime } from './system/real-time.js';

export interface ResolveOptions {
  /** Ends the retries. */
  readonly signal?: AbortSignal | undefined;
  readonly retryForMs?: number;
  readonly retryPauseMs?: number;
  /** Whether a lookup may take as long as the name server needs. */
  readonly isPatient?: boolean;
  readonly lookup?: (host: string) => Promise<FoundIps>;
}

/** The longest delay that a name server causes if the node can start without the name. */
const firstLookupMs = 1_500;
/** With a dead name server, the system needs five seconds for each search domain. */
const patientLookupMs = 45_000;

/** Looks a name up once. An IP stands for itself. Never throws. */
export async function ipsOf(host: string, options: ResolveOptions): Promise<FoundIps> {
  const { lookup, isPatient, signal } = options;
  const literalIp = parseIp(host);
  if (literalIp !== undefined) return success([literalIp]);
  if (lookup !== undefined) return lookup(host);
  const lookUp = (stop: AbortSignal | undefined) => lookUpAll(host, stop, patientLookupMs);
  return isPatient ? lookUp(signal) : realTime.withTimeout(firstLookupMs, lookUp);
}

/**
 * Repeats an attempt while it lacks something, for about 10 seconds. Returns the last result.
 * @param lackOf says what is missing; undefined if the result will do.
 * @param warn receives one line before the first retry.
 */
export async function retryLookups<T>(
  attempt: (resolveOptions: ResolveOptions) => Promise<T>,
  lackOf: (result: T) => string | undefined,
  warn: (line: string) => void,
  options: ResolveOptions,
): Promise<T> {
  const { signal, retryForMs = 10_000, retryPauseMs = 500 } = options;
  const untilMs = realTime.monotonicMs() + retryForMs;
  for (let isFirst = true; ; isFirst = false) {
    const result = await attempt({ ...options, isPatient: !isFirst });
    const lack = lackOf(result);
    if (lack === undefined || realTime.monotonicMs() >= untilMs || signal?.aborted) return result;
    if (isFirst) warn(`${lack}: trying again for ${retryForMs / 1_000} s`);
    await realTime.sleep(retryPauseMs);
  }
}

/**
 * Returns the IP of a host that must be known at the start. If there are several, it takes the
 * first in text order, so that all nodes use the same one. Never throws.
 * @param ownIp decides between IPv4 and IPv6.
 */
export async function resolveHost(
  host: string,
  ownIp: string,
  warn: (line: string) => void,
  options: ResolveOptions,
): Promise<Result<string, string>> {
  const literalIp = parseIp(host);
  if (literalIp !== undefined) return success(literalIp);
  const attempt = async (resolveOptions: ResolveOptions): Promise<FoundIps> => {
    const found = await ipsOf(host, resolveOptions);
    const ips = found.ok ? usableIps(found.value, ownIp) : [];
    if (ips.length > 0) return success(ips);
    const kind = `IPv${ownIp.includes(':') ? 6 : 4} address`;
    return failure(`no ${kind} of ${host} is known (${found.ok ? 'ENOTFOUND' : found.error})`);
  };
  const found = await retryLookups(
    attempt,
    (one) => (one.ok ? undefined : one.error),
    warn,
    options,
  );
  if (!found.ok) return found;
  const warning = severalIpsWarning(host, found.value) ?? loopbackWarning(host, found.value);
  if (warning !== undefined) warn(warning);
  return success(found.value[0] as string);
}

/** For a name that should stand for one node. */
export function severalIpsWarning(host: string, ips: readonly string[]): string | undefined {
  if (ips.length < 2) return undefined;
  return `${host} has several IPs (${ips.join(', ')}): ${ips[0]} is used; write the IP you mean`;
}

/** Debian maps the machine's own name to a loopback IP in /etc/hosts. */
export function loopbackWarning(host: string, [ip = '']: readonly string[]): string | undefined {
  if (!isLoopbackIp(ip) || /(?:^|\.)localhost$|^127\./.test(host)) return undefined;
  return `${host} is ${ip} here, which other machines cannot reach: write its IP`;
}
