/** A route is one way to send a published message: in a batch, as gossip, or to old nodes. */
import type { PublishResult } from '@hearsay/common/api';
import type { SentListener } from '../streams/own-stream.js';
import type { Done, PublishOptions } from '../types.js';

/** A checked message that has not been sent yet. */
export interface Checked {
  /** The key of the topic and its name. The content is packed for that key. */
  readonly topic: string | undefined;
  readonly name: string | undefined;
  readonly content: string | Uint8Array;
  /** Whether the content is bytes or a long text, for which subscribers get the field `data`. */
  readonly isLarge: boolean;
  /** Whether the content is this peer's own buffer. The caller may change any other bytes later. */
  readonly isCopy: boolean;
  readonly wantsReceipt: boolean;
  readonly bytes: number;
  /** The size of the content before it was packed, which limits and the log count. */
  readonly givenBytes: number;
  readonly options: PublishOptions;
  readonly done: Done<PublishResult>;
}

/** A checked message that can be kept. Its content is a buffer exactly if it is large. */
export interface Outgoing extends Checked {
  readonly content: string | Buffer;
}

export function outgoingOf(message: Checked): Outgoing {
  if (message.isCopy || !message.isLarge) return message as Outgoing;
  return { ...message, content: Buffer.from(message.content), isCopy: true };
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
