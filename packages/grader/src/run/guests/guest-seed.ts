/**
 * A seed played by the lab. It lists one guest that no other seed lists, which shows the lists that
 * a peer has chosen its neighbors from.
 */
import type { Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { MessageCodec } from '../../program/adapters/message-codec.js';
import type { MessageWriter } from '../../program/adapters/message-writer.js';
import type { PartialAddress } from '../../program/adapters/partial-address.js';
import { GuestClient } from './guest-client.js';

export class GuestSeed {
  private readonly client: GuestClient;
  /** The peers that have registered. */
  private readonly askers = new Map<Socket, PartialAddress | undefined>();

  /** @param listedPeers at the addresses that the seed knows. */
  constructor(
    codec: MessageCodec,
    writer: MessageWriter,
    address: Address,
    listedPeers: readonly Address[],
  ) {
    this.client = new GuestClient(codec, writer, (parsed, socket) => {
      const asker = 'peer' in parsed ? parsed.peer : undefined;
      // Some seeds only confirm a registration, and send their list on request.
      if (parsed.kind === 'register' && codec.has('registered')) {
        this.client.say(socket, 'registered', { sender: address });
      } else if (parsed.kind === 'register' || parsed.kind === 'list-request') {
        if (parsed.kind === 'register') this.askers.set(socket, asker);
        const known = asker ?? this.askers.get(socket);
        this.client.say(socket, 'list', { sender: address, peers: listedPeers, asker: known });
      }
    });
  }

  listen(address: Address): Promise<void> {
    return this.client.listen(address, { from: 'peer', to: 'seed' });
  }

  /** Why a peer could not be answered. */
  get problem(): string | undefined {
    return this.client.problem;
  }

  /** Closes all connections without a message. */
  close(): void {
    this.client.close();
  }
}
