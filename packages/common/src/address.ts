/**
 * A node's address, `IP:port`. Several nodes can run on one machine, so an IP alone never
 * identifies a node.
 *
 * Nodes are keyed by {@link NodeId}, the canonical text of the address: equal addresses have equal
 * IDs.
 */
import { failure, type Result, success } from './result.js';

/** An IP (no brackets, canonical) and a TCP port, 1 to 65535. */
export interface Address {
  readonly ip: string;
  readonly port: number;
}

/** The canonical text of an address, the key of a node. */
export type NodeId = string;

export type NodeRole = 'seed' | 'peer';

export const portMax = 65_535;

const octet = '(?:25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)';
const ipv4Pattern = new RegExp(`^${octet}(?:\\.${octet}){3}$`);
const ipv6Pattern = /^[0-9a-fA-F:]+(?:\.\d+){0,3}$/;
/** Docker Compose uses underscores in host names. A final dot turns the search domains off. */
const hostNamePattern = /^(?=.{1,253}\.?$)\w[\w-]*(?:\.[\w-]+)*\.?$/;
/** A text that ends in a number, and also begins with one or has a second one before it. */
const mistypedIpPattern = /^\d+(?:\.(?:.*\.)?\d+)?\.?$|\.\d+\.\d+\.?$/;

/**
 * The canonical form of an IP (IPv6 lower case and compressed); undefined if the text is not an IP.
 */
export function parseIp(text: string): string | undefined {
  if (ipv4Pattern.test(text)) return text;
  const unbracketed = text.startsWith('[') && text.endsWith(']') ? text.slice(1, -1) : text;
  if (!unbracketed.includes(':') || !ipv6Pattern.test(unbracketed)) return undefined;
  if (!URL.canParse(`http://[${unbracketed}]`)) return undefined;
  // The URL parser canonicalizes IPv6 as RFC 5952 describes.
  return unmapIpv4(new URL(`http://[${unbracketed}]`).hostname.slice(1, -1));
}

/** An IPv4-mapped IPv6 address (`::ffff:7f00:1`) is the same node as the IPv4 address. */
function unmapIpv4(ip: string): string {
  const [, high, low] = /^::ffff:([0-9a-f]{1,4}):([0-9a-f]{1,4})$/.exec(ip) ?? [];
  if (high === undefined || low === undefined) return ip;
  const halves = [Number.parseInt(high, 16), Number.parseInt(low, 16)];
  return halves.flatMap((half) => [half >> 8, half & 0xff]).join('.');
}

export function isIpv6(ip: string): boolean {
  return ip.includes(':');
}

/**
 * A host from user input: a canonical IP or a lower-case name in ASCII; undefined if it is neither.
 * A mistyped IP is not taken for a name.
 */
export function parseHost(text: string): string | undefined {
  const name = toAscii(text);
  const isName = hostNamePattern.test(name) && !mistypedIpPattern.test(name);
  return parseIp(text) ?? (isName ? name.toLowerCase() : undefined);
}

/** DNS knows an international name such as `zürich.test` as `xn--zrich-kva.test`. */
function toAscii(text: string): string {
  const isInternational = /\P{ASCII}/u.test(text) && /^[\p{L}\p{M}\p{N}_.-]+$/u.test(text);
  try {
    return isInternational ? new URL(`http://${text}`).hostname : text;
  } catch {
    return text;
  }
}

/** Parses a decimal port, 1 to 65535, without sign or leading zero. */
export function parsePort(text: string): number | undefined {
  if (!/^[1-9]\d{0,4}$/.test(text)) return undefined;
  const port = Number(text);
  return port <= portMax ? port : undefined;
}

/** Parses `IP:port`. Never throws. The error tells the user what to write instead. */
export function parseAddress(text: string): Result<Address, string> {
  const [, host = '', portText] = /^(\[[^\]]*\]|[^:]*)(?::(.*))?$/s.exec(text) ?? [];
  const ip = parseIp(host);
  if (ip === undefined) return failure(ipFix(host, text));
  if (portText === undefined) return failure(`add a port, like ${host}:5001`);
  const port = parsePort(portText);
  return port === undefined ? failure(`use a port from 1 to ${portMax}`) : success({ ip, port });
}

function ipFix(host: string, text: string): string {
  if (host === 'localhost') return 'write 127.0.0.1 instead of localhost';
  // IPv6 without brackets: its last group could also be the port.
  if (/^[0-9a-fA-F]*:[0-9a-fA-F.]*:/.test(text)) return 'write IPv6 in brackets, like [::1]:5001';
  return 'write IP:port, like 127.0.0.1:5001';
}

/** The IP as written in messages and logs: IPv6 in brackets. */
export function formatIp(ip: string): string {
  return ip.includes(':') ? `[${ip}]` : ip;
}

/** Formats `IP:port`, which is also the node's ID. */
export function formatAddress(address: Address): NodeId {
  return `${formatIp(address.ip)}:${address.port}`;
}

/** `IP:port`, or only the IP if the port is unknown. */
export function formatEndpoint(ip: string, port: number | undefined): string {
  return port === undefined ? formatIp(ip) : formatAddress({ ip, port });
}

/** Whether an IP stands for all addresses of a machine, and therefore for no particular node. */
export function isWildcardIp(ip: string): boolean {
  return ip === '0.0.0.0' || ip === '::';
}

export function isLoopbackIp(ip: string): boolean {
  return ip.startsWith('127.') || ip === '::1';
}

/**
 * Whether a loopback address means the same to a node and to the program at another IP. Only then
 * may they exchange such addresses. A node that listens on loopback meets no other machine.
 */
export function sharesLoopback(self: Address, otherIp: string, listenIp = self.ip): boolean {
  return isLoopbackIp(otherIp) || otherIp === self.ip || isLoopbackIp(listenIp);
}

/** Whether an ID that this program has formatted has a loopback IP. */
export function isLoopbackId(id: NodeId): boolean {
  return id.startsWith('127.') || id.startsWith('[::1]:');
}

export function sameAddress(a: Address, b: Address): boolean {
  return a.port === b.port && a.ip === b.ip;
}

/** The address of an ID that this program has formatted; throws on any other text. */
export function addressOf(id: NodeId): Address {
  const address = parseAddress(id);
  if (!address.ok) throw new Error(`not a node id: ${id}`);
  return address.value;
}

const portBelow60000 = '(?:[1-9]\\d{0,3}|[1-5]\\d{4})';
/** Lists can be long, so this recognizes almost every canonical address without parsing it. */
const canonicalAddressPattern = new RegExp(`^${octet}(?:\\.${octet}){3}:${portBelow60000}$`);

/** The ID of the node at `IP:port`; undefined if the text is not an address. */
export function parseNodeId(text: string): NodeId | undefined {
  if (canonicalAddressPattern.test(text)) return text;
  const address = parseAddress(text);
  return address.ok ? formatAddress(address.value) : undefined;
}

/** The node IDs of `a:1,b:2,…` in order, without empty items; undefined if it is not a list. */
export function parseNodeIds(text: string): readonly NodeId[] | undefined {
  const ids: NodeId[] = [];
  for (const item of text.split(',')) {
    if (item === '') continue;
    const id = parseNodeId(item);
    if (id === undefined) return undefined;
    ids.push(id);
  }
  return ids.length > 0 ? ids : undefined;
}
