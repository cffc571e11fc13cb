/**
 * Parses node addresses on the command line: `5010`, `127.0.0.1:5010`, `alice.local:5010`. A port
 * without a host refers to this node's own IP.
 */
import { parseHost, parsePort } from '@hearsay/common/address';
import { failure, success } from '@hearsay/common/result';
import type { ValueParser } from './option-values.js';

export interface Endpoint {
  /** An IP or a name; undefined for this node's own IP. */
  readonly host: string | undefined;
  readonly port: number;
}

/** Also accepts short IPs as `ping` does: `127.1` is `127.0.0.1`. */
function isHost(text: string | undefined): boolean {
  return text === undefined || parseHost(text) !== undefined || /^\d+(?:\.\d+){0,2}$/.test(text);
}

/** Comma-separated endpoints. */
export const parseEndpoints: ValueParser<readonly Endpoint[]> = (text) => {
  const found: Endpoint[] = [];
  for (const item of text.split(',').map((part) => part.trim())) {
    const [, host, portText = ''] = /^(?:(.*):)?(\d+)$/.exec(item) ?? [];
    const port = parsePort(portText);
    if (port === undefined || !isHost(host)) {
      return failure('Use ports or addresses separated by commas, like 5010,192.0.2.7:5020.');
    }
    found.push({ host, port });
  }
  return success(found);
};
