/** Finds out whether the name servers answer the questions that the system's resolver would ask. */
import { readFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { parseHost } from '@hearsay/common/address';
import { codeOf } from '../files/system-error.js';
import { system } from '../system/system.js';
import { socketIp } from './socket-address.js';

/** Short IPs such as `127.1`, and the names of the loopback interface. */
const notInDns = /^[\d.]+$|(?:^|\.)localhost$/;

/** Returns no names if the system needs no name server for the host, or if that is not known. */
export async function namesToAsk(host: string): Promise<string[]> {
  const name = parseHost(host) ?? host;
  if (!system.usesResolvConf || notInDns.test(name)) return [];
  const read = (path: string) => readFile(path, 'utf8').catch(() => '');
  const [hosts, resolvConf] = await Promise.all([read('/etc/hosts'), read('/etc/resolv.conf')]);
  if (ipsInHosts(hosts, name).length > 0) return [];
  const { LOCALDOMAIN, RES_OPTIONS = '' } = process.env;
  // The machine's own domain is the default, and the variables override the file.
  const lines = [`domain ${hostname().replace(/^[^.]*\.?/, '')}`, resolvConf];
  if (LOCALDOMAIN !== undefined) lines.push(`search ${LOCALDOMAIN}`);
  return searchOrder(name, [...lines, `options ${RES_OPTIONS}`].join('\n'));
}

/** The IPs that the text of /etc/hosts has for a name, in their order there. */
export function ipsInHosts(hosts: string, name: string): string[] {
  return hosts.split('\n').flatMap((line) => {
    const [ip = '', ...names] = line.replace(/#.*/, '').trim().toLowerCase().split(/\s+/);
    return names.includes(name.toLowerCase()) ? socketIp(ip) : [];
  });
}

/** The name alone and with each search domain, in the order that resolv.conf(5) describes. */
export function searchOrder(host: string, resolvConf: string): string[] {
  if (host.endsWith('.')) return [host];
  const lastMatch = (pattern: RegExp) => [...resolvConf.matchAll(pattern)].at(-1)?.[1];
  const domains = lastMatch(/^(?:search|domain)[ \t]+(.*)/gm)?.match(/[^\s.]\S*/g) ?? [];
  const dotsMin = Number(lastMatch(/^options.*\bndots:(\d+)/gm) ?? 1);
  const searched = domains.map((domain) => `${host}.${domain}`);
  return host.split('.').length > dotsMin ? [host, ...searched] : [...searched, host];
}

/** Asks for the IPv4 and IPv6 addresses of all names at once. One lost answer counts as silence. */
export async function probe(
  names: readonly string[],
  signal: AbortSignal | undefined,
): Promise<'found' | 'denied' | 'silent'> {
  const { Resolver } = await import('node:dns/promises');
  if (signal?.aborted) return 'silent';
  // The timeout doubles with each try, so a name server gets about seven seconds.
  const resolver = new Resolver({ timeout: 1_000, tries: 3 });
  const cancel = () => resolver.cancel();
  signal?.addEventListener('abort', cancel);
  const questions = names.flatMap((name) => [resolver.resolve4(name), resolver.resolve6(name)]);
  const codes = await Promise.all(questions.map((one) => one.then(() => 'found', codeOf)));
  signal?.removeEventListener('abort', cancel);
  if (codes.includes('ETIMEOUT') || codes.includes('ECANCELLED')) return 'silent';
  return codes.includes('found') ? 'found' : 'denied';
}
