/** What `peer get` and `peer search` have in common. */

import { list } from '@hearsay/common/options/builders';
import { type Endpoint, parseEndpoints } from '@hearsay/common/options/parsers';
import type { Cli } from '@hearsay/runtime/cli/command';
import { UsageError } from '@hearsay/runtime/cli/usage-error';
import { realMachine } from '@hearsay/runtime/machine';
import { resolveEndpoints } from '@hearsay/runtime/node-config';
import { DatagramClient } from '@hearsay/runtime/sockets/datagram-client';
import { FileClient } from '../variants/files/file-client.js';

export const connectOption = list('--connect HOST:PORT', 'none', parseEndpoints, {
  help: 'node to ask; it also asks the nodes that it knows',
});

export const nameArgument = { usage: 'NAME', help: 'name of the file' };

/** Opens a client that asks these peers. It is closed when the command ends. */
export async function openFileClient(cli: Cli, peers: readonly Endpoint[]) {
  const machine = realMachine((line) => cli.tell(line), { retryForMs: 0 });
  const addresses = await resolveEndpoints('--connect', peers, '127.0.0.1', machine);
  if (addresses[0] === undefined) throw new UsageError('name a peer to ask: --connect HOST:PORT');
  const datagrams = await DatagramClient.open(addresses[0]);
  cli.atEnd(() => datagrams.close());
  const client = new FileClient(datagrams, addresses, datagrams.secret);
  datagrams.attach(client);
  /** If no peer has answered, that is the reason for a failure, whatever the client says. */
  const explain = (reason: string) =>
    client.unresponsive.length < addresses.length
      ? reason
      : `${client.unresponsive.join(' ')} does not answer: start a peer there with ` +
        '--share DIR, or name another with --connect';
  return { client, explain };
}
