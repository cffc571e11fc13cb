/** Checks a message before it waits, and refuses it if other peers would drop it in silence. */

import type { PublishResult } from '@hearsay/common/api';
import { LIMITS } from '@hearsay/common/limits';
import { decode } from '@hearsay/common/protocol/codec';
import { failure } from '@hearsay/common/result';
import * as checks from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Done, PublishOptions } from '../types.js';
import { fitsLine } from '../wire/compat/topic-lines.js';
import { keyOf, packed } from '../wire/topic-key.js';
import type { Checked } from './route.js';

/** Without receipts, no other option matters. Sharing these saves memory while messages wait. */
const usualOptions = { waitsForTurn: true };

export class PublishChecks {
  private headerBytes: number | undefined;

  constructor(private readonly context: ServiceContext) {}

  /** What the longest header and the signature leave of a plain message. */
  get textBytesMax(): number {
    // The header is measured only once, since with TLS that takes a signature.
    this.headerBytes ??= Buffer.byteLength(this.longestMessage(''));
    return this.context.peer.limits.messageBytesMax - this.headerBytes;
  }

  /** @returns undefined if the message is refused, which ends the call. */
  check(
    given: string | Uint8Array,
    options: PublishOptions,
    done: Done<PublishResult>,
  ): Checked | undefined {
    const { limits, settings } = this.context.peer;
    const givenBytes = checks.bytesOf(given);
    const invalid = checks.publishRefusal(given, options, limits, givenBytes);
    if (invalid !== undefined) return void done(invalid);
    const { topic: name, receipts = settings.awaitsLargeReceipts && 'large' } = options;
    const topic = name === undefined ? undefined : keyOf(name);
    const content = name === undefined ? given : packed(topic as string, name, given);
    const bytes = content === given ? givenBytes : checks.bytesOf(content);
    const isText = typeof content === 'string';
    const isShort =
      isText &&
      bytes <= this.textBytesMax &&
      (topic === undefined || fitsLine(topic, content, this.textBytesMax));
    const hasNoTopic = isText && topic === undefined;
    const refusal =
      isShort && hasNoTopic
        ? checks.lineRefusal(content, bytes, () => decode(this.longestMessage(content)).ok)
        : this.diffusionRefusal(hasNoTopic && options.waitsForTurn ? bytes : undefined);
    const problem = refusal ?? (receipts === true ? this.diffusionRefusal() : undefined);
    if (problem !== undefined) return void done(problem);
    if (this.context.isClosing) return void done(failure(checks.ended));
    const wantsReceipt = receipts === 'large' ? !isShort : receipts;
    const isUsual = options.waitsForTurn && !wantsReceipt && !options.isOfClient;
    return {
      topic,
      name,
      content,
      isLarge: !isShort,
      isCopy: false,
      wantsReceipt,
      bytes,
      givenBytes,
      options: isUsual ? usualOptions : options,
      done,
    };
  }

  /** @param textBytes given for a long text of the library, which has an error of its own. */
  diffusionRefusal(textBytes?: number) {
    if (this.context.peer.settings.diffusionMs === undefined) return undefined;
    if (textBytes === undefined) {
      const cause = 'topics, queries and large messages name their author, which --diffusion hides';
      return checks.invalidOption(`${cause}: use a peer without it`);
    }
    return checks.refusal(
      'TEXT_TOO_LONG',
      `the text has ${textBytes} bytes, but only ${this.textBytesMax} fit into a message of ` +
        `${LIMITS.messageBytesMax} bytes, and a large one would name its author: shorten it, ` +
        'or use a peer without `diffusion`',
    );
  }

  private longestMessage(text: string): string {
    const { self, runtime, limits } = this.context.peer;
    const head = { self, number: limits.messageNumberMax, wallMs: runtime.wallMs() };
    return this.context.flood.writeGossip(text, head).line;
  }
}
