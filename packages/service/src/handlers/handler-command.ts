/** What a shell handler is given about its event. */

import type { NamedMember, Tags } from '@hearsay/common/api';
import type { ShellCommand } from '@hearsay/common/node/shell';
import { eventLine, eventToJson } from '../control/event-json.js';
import { type ChangeEvent, encodeLine, valueText } from '../control/protocol.js';
import type { AgentEvent } from '../types.js';

export type HandledEvent = AgentEvent | ChangeEvent;

/** A peer that inherits HEARSAY_PEER_CLOSED_BY refuses to come up open. */
export type OwnPeer = NamedMember & { readonly closedBy?: string | undefined };

/** Bytes of a variable. Windows allows 32,767 characters, and Linux 128 kB. */
const variableBytesMax = 16_384;

/**
 * A handler gets the event as `hearsay monitor` prints it in JSON, and each of its fields in a
 * variable. The topic of a message is HEARSAY_MESSAGE_TOPIC, since HEARSAY_TOPIC is an option.
 */
export function commandFor(
  text: string,
  event: HandledEvent,
  self: OwnPeer,
  run: number,
): ShellCommand {
  const json = event.event === 'change' ? event : eventToJson(event, variableBytesMax);
  const { event: name, ...subjects } = json;
  // `hearsay publish` and the like take HEARSAY_PEER for `--peer`. HEARSAY_PEER_RUN tells that
  // peer which handler calls it.
  const all = {
    event: name,
    peer: self.address,
    peerName: self.name,
    peerClosedBy: self.closedBy,
    peerRun: run,
    ...subjects,
  };
  const message = event.event === 'message' ? event.message : undefined;
  const content = message && (message.data ?? Buffer.from(message.text));
  return {
    text,
    variables: Object.fromEntries(variablesOf('HEARSAY', all)),
    input: event.event === 'change' ? encodeLine(event) : eventLine(event),
    file: content && { variable: 'HEARSAY_MESSAGE_FILE', content },
  };
}

/** `{ member: { rttMs, tags: { role } } }` gives …_MEMBER_RTT_MS and …_MEMBER_TAG_ROLE. */
function variablesOf(prefix: string, fields: object): [string, string][] {
  return Object.entries(fields).flatMap(([key, value]): [string, string][] => {
    if (key === 'tags') {
      const nameOf = (tag: string) => `${prefix}_TAG_${tag.replace(/\W/g, '_').toUpperCase()}`;
      return Object.entries(value as Tags).map(([tag, text]) => [nameOf(tag), text]);
    }
    const name = `${prefix}_${key.replace(/[A-Z]/g, '_$&').toUpperCase()}`;
    const isJson = key === 'value' || key === 'topics';
    if (typeof value === 'object' && !isJson) return variablesOf(name, value);
    // A value that does not fit is left out, since half a text would be worse than none.
    const text = isJson ? valueText(value) : `${value}`;
    const fits = Buffer.byteLength(text) <= variableBytesMax && !text.includes('\0');
    return value !== undefined && fits ? [[name, text]] : [];
  });
}
