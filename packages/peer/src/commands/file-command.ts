/** What `peer get` and `peer search` have in common. */
import type { Address } from '@hearsay/common/address';
import { type Endpoint, parseEndpoints } from '@hearsay/runtime/cli/endpoints';
import { type ArgumentsSetting, setting } from '@hearsay/runtime/cli/settings';
import { commandMachine } from '@hearsay/runtime/machine';
import { resolveEndpoints } from '@hearsay/runtime/node-config';
import { DatagramClient } from '@hearsay/runtime/sockets/datagram-client';
import { exitWith, orExit } from '@hearsay/runtime/start-error';
import { FileClient } from '../files/file-client.js';

export const connectSetting = setting<readonly Endpoint[]>({
  flag: '--connect',
  value: 'HOST:PORT',
  meaning: 'node to ask; it also asks the nodes that it knows',
  parse: parseEndpoints,
  fallback: [],
  fallbackText: 'none',
});

export const fileNameArgument: ArgumentsSetting = {
  value: 'NAME',
  meaning: 'name of the file',
  isRequired: true,
  allowsMany: false,
};

export interface FileCommandSession {
  readonly client: FileClient;
  /** @param defaultReason used if any peer answered. */
  failureReason(defaultReason: string): string;
  close(): void;
}

/** Ends the program with exit code 2 if no peer was given. */
export async function openSessionOrExit(
  program: string,
  givenEndpoints: readonly Endpoint[],
): Promise<FileCommandSession> {
  const machine = commandMachine(program, { retryForMs: 0 });
  const resolved = resolveEndpoints('--connect', givenEndpoints, '127.0.0.1', machine);
  const addresses = await orExit(program, resolved);
  if (addresses.length === 0) exitWith(program, 'name a peer to ask: --connect HOST:PORT');
  const datagramClient = await DatagramClient.open(addresses[0] as Address);
  const fileClient = new FileClient(datagramClient, addresses, datagramClient.secret);
  datagramClient.attach(fileClient);
  return {
    client: fileClient,
    failureReason: (defaultReason) =>
      fileClient.unresponsive.length < addresses.length
        ? defaultReason
        : `${fileClient.unresponsive.join(' ')} does not answer: start a peer there with ` +
          '--share DIR, or name another with --connect',
    close: () => datagramClient.close(),
  };
}
