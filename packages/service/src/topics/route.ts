/** A route is one way to send a published message: in a batch, as gossip, or to old nodes. */
import type { PublishResult } from '@hearsay/common/api';
import type { SentListener } from '../streams/own-stream.js';
import type { Done, PublishOptions } from '../types.js';
import type { Entry } from '../wire/batch.js';

/** A checked message that has not been sent yet. */
export interface Outgoing extends Entry {
  readonly bytes: number;
  readonly options: PublishOptions;
  readonly done: Done<PublishResult>;
}

export interface Sent {
  readonly id: string;
  readonly sentAt: number;
  readonly sentTo: number;
  /** Ends the duty to hold the content for old nodes. */
  readonly release?: (isOver: boolean) => void;
}

export interface Route {
  /** Says why the route has no room for a message now, if so. */
  whyFull?(message: Outgoing): string | undefined;
  /** @returns the cause and the remedy if the message cannot be sent now. */
  send(message: Outgoing, onSent: SentListener | undefined): Sent | string;
}

/** While this route is needed, it replaces batches, which some nodes cannot read. */
export interface FallbackRoute extends Route {
  readonly isNeeded: boolean;
}
