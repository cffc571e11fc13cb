/**
 * Replaces addresses in a message with those at which its reader knows the same nodes. A port alone
 * also counts, since programs write `127.0.0.1 6001`, put the port before the IP, or send only the
 * port.
 */

import { labIp } from '@hearsay/cluster/ports/port-plan';
import type { Address } from '@hearsay/common/address';
import type { NodeName } from '../../history/run-event.js';
import { findAddresses, type PartialAddress } from '../../program/adapters/partial-address.js';

/** The position of a node's IP or port in a text. */
export interface AddressMention {
  readonly node: NodeName;
  readonly part: 'ip' | 'port';
  readonly start: number;
  readonly length: number;
}

/**
 * Not part of a longer number or an IP. Hashes and keys are matched as a whole, since they may
 * contain any digits.
 */
const numberPattern = /(?<![\w.])[\da-f]{8,}(?!\w)|(?<![\d.])\d{4,5}(?![\d]|\.\d)/g;

/** In order of position. */
export function findMentions(
  text: string,
  nameOf: (endpoint: PartialAddress) => NodeName | undefined,
): AddressMention[] {
  const mentions: AddressMention[] = [];
  for (const { index: start, 0: digits } of text.matchAll(numberPattern)) {
    const node = nameOf({ ip: labIp, port: Number(digits) });
    if (node !== undefined) mentions.push({ node, part: 'port', start, length: digits.length });
  }
  if (mentions.length === 0) return mentions;
  for (const { ip, port, host, hostAt, portAt } of findAddresses(text)) {
    const node = nameOf({ ip, port });
    // Host names that mean the loopback IP can stay.
    if (node === undefined || portAt === undefined || isGenericHost(host)) continue;
    mentions.push({ node, part: 'ip', start: hostAt, length: host.length });
  }
  return mentions.sort((a, b) => a.start - b.start);
}

export function translateAddresses(
  text: string,
  mentions: readonly AddressMention[],
  addressOf: (node: NodeName) => Address | undefined,
): string {
  if (mentions.length === 0) return text;
  let result = '';
  let from = 0;
  for (const { node, part, start, length } of mentions) {
    const address = addressOf(node);
    if (address === undefined) continue;
    result += text.slice(from, start) + address[part];
    from = start + length;
  }
  return result + text.slice(from);
}

function isGenericHost(host: string): boolean {
  return host === 'localhost' || host === '0.0.0.0';
}
