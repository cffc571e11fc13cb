/**
 * Reads the messages that Hearsay's nodes send beyond the assignment, such as those of repair. An
 * adapter has no templates for them, and unread messages would leave failures open.
 */

import { decodeStandard } from '@hearsay/common/protocol/codec';
import type { WireMessage } from '@hearsay/grader/history/run-event';

/** Returns undefined for any other text. */
export function extensionMessageIn(text: string): WireMessage | undefined {
  const decoded = decodeStandard(text);
  if (!decoded.ok) return undefined;
  const message = decoded.value;
  switch (message.kind) {
    case 'wanted':
      return { kind: 'extension', wanted: message.ids };
    case 'liveness-inquiry':
      return { kind: 'extension', isInquiry: true };
    case 'extensions':
    case 'compare':
    case 'holding':
    case 'offered':
    case 'liveness-testimony':
    case 'liveness-silence':
      return { kind: 'extension' };
    default:
      return undefined;
  }
}
