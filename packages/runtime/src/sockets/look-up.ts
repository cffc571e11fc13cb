/** Resolves host names as other programs of the machine do, so /etc/hosts counts too. */
import { parseIp } from '@hearsay/common/address';
import { failure, type Result, success } from '@hearsay/common/result';
import { codeOf } from '../files/system-error.js';

/** The error is the system's code. Never throws. */
export async function lookUpAll(host: string): Promise<Result<readonly string[], string>> {
  // Loaded on demand, since most nodes are given only IPs.
  const { lookup } = await import('node:dns/promises');
  try {
    const found = await lookup(host, { all: true });
    return success(found.map(({ address }) => parseIp(address) ?? address));
  } catch (error) {
    return failure(codeOf(error));
  }
}
