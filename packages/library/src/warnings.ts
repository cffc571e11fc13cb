/** The log records that a program must hear of, as the texts of its `warning` events. */

import type { Gap } from '@hearsay/common/api';
import { escapeControlCharacters, quote } from '@hearsay/common/control-characters';
import { isRoutineReason } from '@hearsay/common/log/operator-events';
import type { EventName, LogRecord } from '@hearsay/common/log/records';
import { gapText } from '@hearsay/service/control/protocol';
import { amountText, lossText } from '@hearsay/service/handover/loss-text';
import type { LogWarningCode } from './types.js';

type Dashed<Code> = Code extends `${infer First}_${infer Rest}` ? `${First}-${Dashed<Rest>}` : Code;
type RecordWithCode = Extract<LogRecord, { event: Dashed<Lowercase<LogWarningCode>> }>;

export interface Warning {
  /** The problem and its fix. */
  readonly text: string;
  /** Given if the record can repeat quickly. Each subject warns only once a minute. */
  readonly subject?: string;
  /** Whether this problem explains why the node cannot join. */
  readonly isCause?: boolean;
  /** Whether the program hears it although the node is closing. */
  readonly isAboutClosing?: boolean;
  /** Whether it can be part of a normal start or stop, and so reports no failure and no loss. */
  readonly isHarmless?: boolean;
}

/** @param hint what to say about seeds that do not answer. */
export function warningOf(given: LogRecord, hint: () => string): Warning | undefined {
  // A case for an event that has no public code does not compile.
  const record = given as RecordWithCode;
  switch (record.event) {
    case 'not-admitted': {
      const { from, reason, remedy, dialedBy } = record;
      const way = dialedBy === 'us' ? 'to' : 'from';
      const text = `a connection ${way} ${from} has failed, because ${remedy}`;
      return { text, subject: `${reason} ${way}`, isCause: dialedBy === 'us' };
    }
    case 'certificate-expiring':
      return { text: `${record.reason}: ${record.remedy}` };
    case 'handshake-slow': {
      const text = `connections to ${record.from} fail, because ${record.remedy}`;
      return { text, subject: record.event, isCause: true };
    }
    case 'neighbor-refused':
      return record.by === 'us' ? undefined : refusalWarning(record.by, record.reason);
    case 'key-refused': {
      const { peer, reason, known, mend } = record;
      const forget = `if it has a new key, call forget('${peer}'). A \`secret\` avoids this`;
      const problem = known === undefined ? `(${reason}): ${mend}` : `for its key: ${forget}`;
      return { text: `${peer} was refused ${problem}`, isCause: true };
    }
    case 'own-key-refused': {
      const text = `${record.by} refuses the key of this seed: ${record.remedy}`;
      return { text, subject: record.event };
    }
    case 'trust-ended': {
      const problem = `this node has closed ${record.connections} connections`;
      const cause = 'their nodes have only a removed secret or authority';
      return { text: `${problem}, because ${cause}: if they are members, give them a current one` };
    }
    case 'name-unresolved': {
      const { name, reason, remedy } = record;
      const text = `${name} does not resolve (${reason}): ${remedy}`;
      return { text, subject: `name ${name} ${reason}`, isCause: true };
    }
    case 'address-lost':
      return { text: `this machine no longer has the IP ${record.ip}: ${record.remedy}` };
    case 'majority-lacking': {
      const { registered, needed } = record;
      const text = `too few seeds answer (${registered}, needed: ${needed}): ${hint()}`;
      return { text, isHarmless: true };
    }
    case 'unreachable': {
      const others = record.seeds.length > 0 ? 'no seed can' : 'other members cannot';
      const text = `${others} reach ${record.advertised}: ${record.remedy}`;
      return { text, isCause: record.seeds.length === 0 };
    }
    case 'link-stalled': {
      const { neighbor, reason, remedy } = record;
      const text = `the link to ${neighbor} makes no progress (${reason}): ${remedy}`;
      return { text, isCause: true };
    }
    case 'clock-differs':
      return { text: `this clock differs by ${record.aheadMs} ms: ${record.remedy}` };
    case 'gossip-refused': {
      const { from, reason } = record;
      const fix =
        reason === 'too many new messages' ? ': publish less, or lower `publishRate`' : '';
      const text = `messages from ${from} are refused and may be lost (${reason})${fix}`;
      return { text, subject: record.event };
    }
    case 'handover-failed': {
      const isHarmless = record.note !== undefined;
      const text = isHarmless
        ? `this peer is the last member, so the network ends with ${amountText(record)} in memory`
        : lossText(record);
      return { text: `${text}: ${record.remedy}`, isAboutClosing: true, isHarmless };
    }
    case 'handover-doubtful': {
      const problem = `this peer reaches no other member, so ${amountText(record)} may be lost`;
      return { text: `${problem}: check that the others run`, isAboutClosing: true };
    }
    case 'old-version': {
      const problem = 'a classic program is in the network, so this peer publishes at most';
      const limit = `${record.perSecond} texts without a topic a second`;
      return { text: `${problem} ${limit}: ${record.remedy}`, isHarmless: true };
    }
    case 'slow-reader': {
      const { name, peer, topic, remedy } = record;
      const reader = name === peer ? peer : `${name} (${peer})`;
      const call = topic === undefined ? 'publish()' : `publish() on ${quote(topic)}`;
      return {
        text: escapeControlCharacters(`${call} waits for a slow reader at ${reader}: ${remedy}`),
      };
    }
    case 'maps-full': {
      const loss = `the newest entries of ${record.author} are lost (${record.evicted})`;
      return { text: `the maps are full, so ${loss}: delete some keys`, subject: record.event };
    }
    case 'not-ready':
      return { text: `not ready, because ${record.reason}` };
    case 'maps-incomplete':
      return { text: `${record.reason}, and waits no longer: the maps may lack entries` };
    case 'maps-outdated': {
      const problem = `this peer's memory cannot hold the map entries of ${record.peer}`;
      const effect = `so its maps are outdated at ${record.entries} entries, and it is not ready`;
      return { text: `${problem}, ${effect}: ${record.remedy}` };
    }
    case 'maps-unsupported':
      return { text: `not all peers share the maps: ${record.remedy}` };
    case 'topics-unknown':
      return { text: `the topics of ${record.peer} exceed this peer's memory: ${record.remedy}` };
    case 'redis-closed':
    case 'redis-refused': {
      const { client, name, reason, remedy } = record;
      const verb = record.event === 'redis-closed' ? 'disconnected' : 'refused';
      const problem = `the Redis client ${name ?? client} was ${verb}, because ${reason}`;
      return { text: escapeControlCharacters(`${problem}: ${remedy}`), subject: remedy };
    }
    case 'control-lost':
      return { text: `the control socket ${record.path} is lost: ${record.reason}` };
    default:
      return undefined;
  }
}

/** The names of log events never change, so the codes follow from them. */
export function codeOfEvent(event: EventName): LogWarningCode {
  return event.toUpperCase().replaceAll('-', '_') as LogWarningCode;
}

export function gapWarning(gap: Gap): string {
  const remedy = {
    expired: gap.unknown
      ? 'replace fewer peers while the network is split'
      : 'raise `retentionSize` and `retentionTime` at all peers',
    refused: 'give all peers the same validators and topic limits',
    unread: 'see why the reader stalls, or raise `concurrency` or `queueSize`',
  }[gap.reason];
  return `this peer has missed ${gapText(gap)}: ${remedy}, and listen for \`gap\` to recover`;
}

/** The reason comes from another node, and may be any text. */
function refusalWarning(by: string, reason: string): Warning | undefined {
  if (isRoutineReason(reason)) return undefined;
  const text = reason.startsWith('another key')
    ? `${by} knows another key at this peer's address: start this peer with its earlier --key ` +
      "and --cert, or call forget() with this peer's address at that peer. A `secret` avoids this"
    : `${by} has refused this peer: ${escapeControlCharacters(reason)}`;
  return { text, subject: 'neighbor-refused', isCause: true };
}
