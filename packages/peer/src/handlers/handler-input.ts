/**
 * What a handler gets: the event as `hearsay monitor` prints it in JSON, and each of its fields in
 * a variable. The topic of a message is HEARSAY_MESSAGE_TOPIC, since HEARSAY_TOPIC is an option.
 */

import type { NamedMember, Tags } from '@hearsay/common/api';
import type { ShellCommand } from '@hearsay/common/node/shell';
import type { AgentEvent } from '../agent/types.js';
import { eventToJson } from '../control/protocol.js';
import { HANDLER_LIMITS } from './handler.js';

export function commandFor(text: string, event: AgentEvent, self: NamedMember): ShellCommand {
  const json = eventToJson(event);
  const { event: name, ...subjects } = json;
  // `hearsay publish` and the like take HEARSAY_PEER for `--peer`.
  const all = { event: name, peer: self.address, peerName: self.name, ...subjects };
  const message = event.event === 'message' ? event.message : undefined;
  const content = message && (message.data ?? Buffer.from(message.text));
  return {
    text,
    variables: Object.fromEntries(variablesOf('HEARSAY', all)),
    input: `${JSON.stringify(json)}\n`,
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
    if (typeof value === 'object') return variablesOf(name, value);
    return value !== undefined && fitsVariable(`${value}`) ? [[name, `${value}`]] : [];
  });
}

/** Half a text would be worse than none. */
function fitsVariable(value: string): boolean {
  return Buffer.byteLength(value) <= HANDLER_LIMITS.variableBytesMax && !value.includes('\0');
}
