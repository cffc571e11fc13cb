/** The format of the classic UDP program, whose messages have a local time and no author. */
import { formatLocalTime, parseLocalTime } from '@hearsay/common/protocol/local-time';
import type { MessageFormat } from '../../gossip/message-format.js';

const secondMs = 1_000;

/** A text that is sent again within a second gets a later timestamp, at most this far ahead. */
const aheadSecondsMax = 60;

const asciiPattern = /^[\0-\x7f]*$/;

/** The classic UDP program crashes on a character that is not ASCII. */
export function isAscii(text: string): boolean {
  return asciiPattern.test(text);
}

/**
 * `DD/MM/YYYY HH:MM:SStext`, without a time zone.
 * @param utcOffsetMsAt offset of the time zone of all peers in this network.
 * @param name added to automatic messages, which would otherwise be the same on several peers.
 */
export function datedFormat(
  utcOffsetMsAt: (wallMs: number) => number,
  name: string,
): MessageFormat {
  return {
    timestampStepMs: secondMs,

    write({ wallMs, number, text = `GOSSIP${number} from ${name}` }, isKnown) {
      const utcOffsetMs = utcOffsetMsAt(wallMs);
      const textAt = (ms: number) => formatLocalTime(ms, utcOffsetMs) + text;
      // Two messages with the same text and second would be one message.
      for (let ahead = 0; ahead < aheadSecondsMax; ahead += 1) {
        const stampMs = secondMs * (Math.floor(wallMs / secondMs) + ahead);
        const message = textAt(stampMs);
        if (!isKnown(message)) return { message, stampMs, isClassicSafe: isAscii(text) };
      }
      return undefined;
    },

    read(message, _text, wallMs) {
      if (message.kind !== 'dated-gossip') return undefined;
      const { sentAt, text } = message;
      const stampMs = parseLocalTime(sentAt, utcOffsetMsAt(wallMs));
      return { stampMs, isClassicSafe: isAscii(text), logFields: { sentAt, text } };
    },
  };
}
