/** Tells which logs only their user may read. The assignment's own messages are no secret. */
import type { LogRecord } from './records.js';

/** An automatic message ends with its number, or with a signature after that. */
const typedPattern = /:GOSSIP\d+:(?!Signed:)/;

/** Whether a record shows what people or programs have sent, or is the first one of a service. */
export function isConfidential(record: LogRecord): boolean {
  switch (record.event) {
    case 'peer-started':
      return record.profile === 'lan' || record.closedBy !== undefined;
    case 'gossip-made':
    case 'gossip-received':
      return typedPattern.test(record.message);
    case 'published':
    case 'delivered':
    case 'query-received':
    case 'query-ended':
    case 'handler-output':
      return true;
    default:
      return false;
  }
}
