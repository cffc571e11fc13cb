/**
 * Resolves host names of config.txt and flags. Unknown names are retried, since Docker Compose
 * starts all containers at once.
 */
import type { LookupAddress, LookupAllOptions } from 'node:dns';
import { setTimeout as elapsed } from 'node:timers/promises';
import { isLoopbackIp, parseIp } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';

export interface ResolveOptions {
  /** 0: IPv4, or IPv6 if there is none. */
  readonly family: 0 | 4 | 6;
  /** Receives one line before the first retry. */
  readonly onRetry: (line: string) => void;
  /** Ends the retries. */
  readonly signal?: AbortSignal | undefined;
  readonly retryForMs?: number;
  readonly retryPauseMs?: number;
  readonly lookup?: (host: string, options: LookupAllOptions) => Promise<LookupAddress[]>;
}

export interface ResolvedHost {
  readonly ip: string;
  readonly warning?: string;
}

/**
 * Returns the IP of a host. If there are several, it takes the first in text order, so that all
 * nodes use the same one. The error starts with the name. Never throws.
 */
export async function resolveHost(
  host: string,
  {
    family,
    onRetry,
    signal,
    retryForMs = 10_000,
    retryPauseMs = 500,
    lookup = systemLookup,
  }: ResolveOptions,
): Promise<Result<ResolvedHost, string>> {
  const literalIp = parseIp(host);
  if (literalIp !== undefined) return success({ ip: literalIp });
  const untilMs = performance.now() + retryForMs;
  for (let isFirst = true; ; isFirst = false) {
    try {
      const all = await lookup(host, { all: true, family, verbatim: false });
      const same = all.filter((one) => one.family === all[0]?.family);
      const [ip = '', ...others] = same.map(({ address }) => parseIp(address) ?? address).sort();
      return success({ ip, ...warningOf(host, ip, others) });
    } catch (error) {
      const kind = family === 0 ? 'IP' : `IPv${family} address`;
      const unknown = `no ${kind} of ${host} is known (${(error as NodeJS.ErrnoException).code})`;
      if (performance.now() >= untilMs || signal?.aborted) return failure(unknown);
      if (isFirst) onRetry(`${unknown}: trying again for ${retryForMs / 1_000} s`);
      await elapsed(retryPauseMs);
    }
  }
}

/** Loaded on demand, since most nodes are given only IPs. */
async function systemLookup(host: string, options: LookupAllOptions): Promise<LookupAddress[]> {
  return (await import('node:dns/promises')).lookup(host, options);
}

function warningOf(host: string, ip: string, others: readonly string[]): { warning?: string } {
  if (others.length > 0) {
    const all = [ip, ...others].join(', ');
    return { warning: `${host} has several IPs (${all}): ${ip} is used; write the IP you mean` };
  }
  // Debian maps the machine's own name to such an IP in /etc/hosts.
  if (isLoopbackIp(ip) && !/(?:^|\.)localhost$|^127\./.test(host)) {
    const warning = `${host} is ${ip} here, which other machines cannot reach: write its IP`;
    return { warning };
  }
  return {};
}
