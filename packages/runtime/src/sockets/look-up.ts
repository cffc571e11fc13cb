/**
 * Resolves host names as other programs of the machine do, so /etc/hosts counts too.
 *
 * The system's resolver cannot be cancelled. While it waits for a name server that does not answer,
 * it occupies one of Node's few threads, and the process cannot exit. So on Linux the name servers
 * of resolv.conf are asked directly, and the system's resolver gets only the names that they cannot
 * know, or have just denied.
 */
import { readFile } from 'node:fs/promises';
import { parseIp } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from '../files/system-error.js';
import { system } from '../system/system.js';

/** The error is a code such as `ENOTFOUND`. */
export type FoundIps = Result<readonly string[], string>;

/** Short IPs such as `127.1`, and the names of the loopback interface and of multicast DNS. */
const notInDns = /^[\d.]+$|(?:^|\.)localhost$|^[^.]+\.local$/i;

/** Never throws. @param signal ends the wait for a name server. */
export async function lookUpAll(host: string, signal?: AbortSignal): Promise<FoundIps> {
  // Loaded on demand, since most nodes are given only IPs.
  const { lookup, Resolver } = await import('node:dns/promises');
  // The timeout doubles with each try, so a name server gets about seven seconds.
  const resolver = new Resolver({ timeout: 1_000, tries: 3 });
  const cancel = () => resolver.cancel();
  signal?.addEventListener('abort', cancel);
  try {
    for (const name of await namesToAsk(host)) {
      if (signal?.aborted) return failure('ETIMEOUT');
      const answers = await Promise.allSettled([resolver.resolve4(name), resolver.resolve6(name)]);
      const ips = answers.flatMap((one) => (one.status === 'fulfilled' ? one.value : []));
      const codes = answers.map((one) => one.status === 'rejected' && codeOf(one.reason));
      // Without its IPv4 addresses, a name would seem to have lost them.
      if (ips.length > 0 && !isUnanswered(codes[0])) return success(ips.map(canonical));
      if (codes.some(isUnanswered)) return failure('ETIMEOUT');
    }
    return success((await lookup(host, { all: true })).map(({ address }) => canonical(address)));
  } catch (error) {
    return failure(codeOf(error));
  } finally {
    signal?.removeEventListener('abort', cancel);
  }
}

const canonical = (ip: string) => parseIp(ip) ?? ip;
const isUnanswered = (code: unknown) => code === 'ETIMEOUT' || code === 'ECANCELLED';

async function namesToAsk(host: string): Promise<string[]> {
  if (!system.usesResolvConf || notInDns.test(host)) return [];
  const read = (path: string) => readFile(path, 'utf8').catch(() => '');
  const [hosts, resolvConf] = await Promise.all([read('/etc/hosts'), read('/etc/resolv.conf')]);
  const listed = hosts.replaceAll(/#.*/g, '').toLowerCase().split(/\s+/);
  return listed.includes(host.toLowerCase()) ? [] : searchOrder(host, resolvConf);
}

/** The name alone and with each search domain, in the order that resolv.conf(5) describes. */
export function searchOrder(host: string, resolvConf: string): string[] {
  const lastMatch = (pattern: RegExp) => [...resolvConf.matchAll(pattern)].at(-1)?.[1];
  const domains = lastMatch(/^(?:search|domain)[ \t]+(.*)/gm)?.match(/[^\s.]\S*/g) ?? [];
  const dotsMin = Number(lastMatch(/^options.*\bndots:(\d+)/gm) ?? 1);
  const searched = domains.map((domain) => `${host}.${domain}`);
  return host.split('.').length > dotsMin ? [host, ...searched] : [...searched, host];
}
