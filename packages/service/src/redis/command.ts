/** What a command of the Redis port is. */

import type { ByteString } from '@hearsay/common/protocol/topic-name';
import type { Client } from './client.js';
import type { Words } from './request-parser.js';

export interface Command {
  /** The least and the most words of a request, including those of the command's name. */
  readonly words: readonly [min: number, max?: number];
  /** The words that name shard channels, by which clients find a slot. -1 is the last word. */
  readonly shardWords?: readonly [first: number, last: number];
  /** A client may send it before the password. */
  readonly needsNoPassword?: true;
  /** A subscriber may send it even with RESP 2, which cannot tell replies from messages. */
  readonly isForSubscribers?: true;
  /** At a new peer, it waits for the first member list. */
  readonly needsMembers?: true;
  /** A subscriber first gets the messages that other members had accepted when it sent this. */
  readonly followsMessages?: true;
  /** This runs before that wait, if there is one. */
  prepare?(client: Client, words: Words): void;
  /** A transaction does not hold it back. */
  readonly isImmediate?: true;
  /** @returns the reply, unless the command sends it itself. */
  run(client: Client, words: Words): ByteString | undefined;
}

/** The commands by their names in lower case. A subcommand has a name like `client|id`. */
export type Commands = Readonly<Record<string, Command>>;
