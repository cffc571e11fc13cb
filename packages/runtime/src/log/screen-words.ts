/**
 * What a terminal shows of a record: a title and some phrases, between which a line may break. The
 * usual records are cut down to fit 80 columns, but keep what the assignment demands (A13, A14).
 */
import { escapeControlCharacters, quote } from '@hearsay/common/control-characters';
import { routeOf } from '@hearsay/common/log/message-route';
import { fieldsOf, type LogRecord, wasRequested } from '@hearsay/common/log/records';
import { pluralize } from '@hearsay/common/pluralize';
import { isReceivedPing } from './ping-filter.js';
import { ipOf } from './repeat-filter.js';

/** Enough to tell messages and keys apart, and to find them in the file. */
const shownCharacters = 9;

/** A row of 80 columns has room for this much of a hash beside a message and its sender. */
const hashCharacters = 6;

/** These settings say which network a node belongs to, and which folder it shares. */
const startFields = /^(process|config|format|decide|transport|fingerprint|closedBy|network|share)=/;

/** These fields are sentences, which are often longer than a row. */
const adviceFields = ['remedy', 'mend'];

/** @param hasFile whether a log file has the record. Otherwise the screen keeps all its fields. */
export function wordsOf(record: LogRecord, ownAddress: string, hasFile: boolean): string[] {
  // The text of a datagram has a row of its own, and the other fields would only repeat it.
  if (record.event === 'gossip-received' && record.sentAt !== undefined)
    return briefWordsOf(record);
  if (record.event !== 'seed-started' && record.event !== 'peer-started')
    return hasFile ? briefWordsOf(record) : allWordsOf(record);
  const [, ...fields] = allWordsOf(record);
  return [record.event, ownAddress, ...fields.filter((one) => !hasFile || startFields.test(one))];
}

function allWordsOf(record: LogRecord): string[] {
  const values: Readonly<Record<string, unknown>> = record;
  const given = fieldsOf(record.event).filter(([name]) => values[name] !== undefined);
  const words = given.flatMap(([name]) => {
    const field = `${name}=${quote(String(values[name]))}`;
    return adviceFields.includes(name) ? clausesOf(field) : field;
  });
  return [record.event, ...words];
}

function briefWordsOf(record: LogRecord): string[] {
  const { event } = record;
  const words = (...all: (string | undefined)[]) =>
    all.flatMap((word) => (word ? escapeControlCharacters(word) : []));
  const from = 'from' in record ? record.from && `from ${record.from}` : undefined;
  const message = 'message' in record ? quote(withoutSignature(record.message)) : undefined;
  switch (event) {
    case 'registered':
      return record.seed
        ? words(event, `with seed ${record.seed}`)
        : words(event, record.peer, from);
    case 'list':
      return words(event, `${from}:`, ...orNone(record.peers));
    case 'union':
      return words(event, ...orNone(record.peers));
    case 'majority-reached':
      return words(event, `registered=${record.registered}`, `needed=${record.needed}`);
    case 'neighbor':
      return words(event, record.neighbor, `kind=${record.kind}`, `dialedBy=${record.dialedBy}`);
    case 'neighbor-refused': {
      const { neighbor, reason, remedy } = record;
      if (reason === 'duplicate') return words('skipped', `a second connection with ${neighbor}`);
      if (record.by === 'us') return allWordsOf(record);
      const refuser = neighbor === record.from ? `a node at ${ipOf(neighbor)}` : neighbor;
      const advice = remedy === undefined ? [] : clausesOf(`(${remedy})`);
      return words(event, refuser, 'refuses this peer:', reason, ...advice);
    }
    case 'ping':
      return words(event, `to ${record.neighbor}`, `answered in ${record.ms} ms`);
    case 'liveness-received':
      return isReceivedPing(record) ? words('ping', from) : allWordsOf(record);
    case 'gossip-made': {
      const recipients = `to ${pluralize(record.neighbors, 'neighbor')}`;
      return words('sent', record.hash.slice(0, hashCharacters), message, recipients);
    }
    case 'gossip-received': {
      const hash = record.hash.slice(0, hashCharacters);
      const signer = record.signer && `signer=${startOf(record.signer)}`;
      const mark = wasRequested in record ? '(requested)' : undefined;
      const content = record.sentAt === undefined ? message : `dated ${record.sentAt}`;
      return words('got', hash, mark, content, from, signer);
    }
    case 'ml-entry':
      return words(event, startOf(record.hash), message, ...routeOf(record).flat());
    case 'strike': {
      const { neighbor, strikes, reason } = record;
      return words(event, `neighbor=${neighbor}`, `strikes=${strikes}`, reason && `(${reason})`);
    }
    case 'dead-reported':
      if (record.forwarded) return words(event, record.message, `forwarded ${record.forwarded}`);
      return words(event, record.message, record.sender ? `from ${record.sender}` : from);
    case 'report-forwarded':
      return words(event, `about ${record.peer}`, `to seed ${record.seed}`);
    case 'report-refused':
    case 'removed':
      return words(event, record.peer, `(${record.reason})`, ...(record.note?.split(' ') ?? []));
    default:
      return allWordsOf(record);
  }
}

export function withoutSignature(message: string): string {
  return message.replace(/:Signed:[\w-]{43}:[\w-]{86}$/, '');
}

/** A break between clauses leaves a command in one row, so that it can be copied. */
function clausesOf(sentence: string): string[] {
  return sentence.split(/(?<=[,:;.]) /);
}

function startOf(text: string): string {
  return `${text.slice(0, shownCharacters)}…`;
}

function orNone(peers: readonly string[]): readonly string[] {
  return peers.length === 0 ? ['no peer'] : peers;
}
