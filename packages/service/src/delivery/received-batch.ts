/** A batch of another member, as the validators and the sinks need it. */

import type { Neighbor } from '@hearsay/common/node/service';
import type { Envelope } from '../types.js';
import { type Batch, idOf } from '../wire/batch.js';

export interface ReceivedBatch {
  readonly batch: Batch;
  /** Gives the ID of a message of the batch's stream by its number. */
  readonly idAt: (number: number) => string;
  readonly arrivedMs: number;
  readonly publishedMs: number;
  /** The sender as it appears in the log, and its neighbor, if it is one. */
  readonly from: string;
  readonly neighbor: Neighbor | undefined;
  /** The fingerprint of the key that has signed the batch. */
  readonly signer: string | undefined;
  /** The reason for each message that is refused, by its index. `BatchValidation` adds to it. */
  refusals: Map<number, string> | undefined;
  /**
   * The subscriptions up to this serial may begin at the batch. `Intake` sets it at the arrival.
   */
  serial: number;
}

export const refusedOnTheWay = 'refused on the way';

export function envelopeOf({ batch, idAt, from, signer }: ReceivedBatch, index: number): Envelope {
  const id = idOf(batch, index, idAt);
  return { author: batch.author, receivedFrom: from, sentAt: batch.sentAt, id, signer };
}
