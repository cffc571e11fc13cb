/** A lying neighbor. Its process is the real one, but its outgoing stream frames are changed. */
import { binaryHeadBytes } from '@hearsay/common/protocol/framing';
import type { Random } from '@hearsay/common/random';
import type { Signer } from '@hearsay/common/signatures';
import { decodeStreamMessage, encodeStreamMessage } from '@hearsay/service/wire/stream-message';
import type { peerLies } from '../plans/plan.js';

/** @returns a function that gives the bytes to send in place of a frame. */
export function lyingPeer(lie: (typeof peerLies)[number], random: Random, signer?: Signer) {
  const sent: Uint8Array[] = [];
  const withheld = random.pick(['notes', 'base', 'data', 'ack']);
  return (frame: Uint8Array): Uint8Array => {
    const decoded = decodeStreamMessage(Buffer.from(frame.subarray(binaryHeadBytes)));
    if (decoded === undefined) return frame;
    const { message, part } = decoded;
    const changed = (fields: object) => encodeStreamMessage({ ...message, ...fields }, part);
    const more = 1 + random.below(20);
    if (lie === 'withholds' && message.type === withheld) return Buffer.alloc(0);
    // A replayed piece changes the contents of a frame, which only a signature can reveal.
    if (message.type === 'piece' && signer === undefined) return frame;
    if (lie === 'replays' && sent.push(frame)) return Buffer.concat([frame, random.pick(sent)]);
    if (lie === 'claims' && message.type === 'notes')
      return changed({ notes: message.notes.map(([key, , last]) => [key, 1, last + more, false]) });
    if (lie === 'skips' && message.type === 'base') return changed({ next: message.next + more });
    if (lie === 'refuses' && message.type === 'data') return changed({ refused: [0, more] });
    // Without signatures, nothing protects the contents.
    if (lie !== 'forges' || message.type !== 'data' || signer === undefined) return frame;
    const text = part.toString('latin1');
    const withOwnKey = text.replace(/^(.*):Signed:.*/, (_, header) => signer.sign(header));
    const forged = random.below(2) === 0 ? withOwnKey : text.replace('message', 'massage');
    return encodeStreamMessage(message, Buffer.from(forged, 'latin1'));
  };
}
