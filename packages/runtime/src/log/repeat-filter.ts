/**
 * A terminal says a thing once. A node logs each failed retry, but a person needs to see only the
 * first, another reason, and a new failure after a recovery. Strikes and the events that the
 * assignment wants on the screen (A13, A14) never count as retries.
 */
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { LogRecord } from '@hearsay/common/log/records';

const subjectsMax = 1_000;
const failuresPerSubjectMax = 16;
/** A failure that has not occurred for this long is news again. */
const forgetAfterMs = 600_000;

/** The subject of a failure that retries repeat, and then what tells it from other failures. */
type Failure = readonly string[];

/** Follows the records of one node. */
export class RepeatFilter {
  /** When each failure last occurred, by the node, IP, name or file that it concerns. */
  private readonly failures = new BoundedMap<string, Map<string, number>>(subjectsMax);

  isRepeat(record: LogRecord, wallMs: number): boolean {
    const recovered = recoveredIn(record);
    if (recovered !== undefined) this.failures.delete(recovered);
    const isRepeat = this.hasOccurred(record, failureIn(record), wallMs);
    if (record.event !== 'neighbor-refused' || record.by === 'us') return isRepeat;
    // A node that dials this peer and refuses its key does not say which node it is. That is no
    // news if any node at its IP has given the same reason.
    const isKnownAtIp = this.hasOccurred(record, [ipOf(record.by), record.reason], wallMs);
    return record.by === record.from ? isKnownAtIp : isRepeat;
  }

  /** Also remembers the failure. */
  private hasOccurred(record: LogRecord, [subject, ...details]: Failure, wallMs: number): boolean {
    if (subject === undefined) return false;
    const times = this.failures.getOrInsertComputed(
      subject,
      () => new BoundedMap(failuresPerSubjectMax),
    );
    const failure = [record.event, ...details].join(' ');
    const lastMs = times.get(failure);
    times.set(failure, wallMs);
    return lastMs !== undefined && wallMs - lastMs < forgetAfterMs;
  }
}

function failureIn(record: LogRecord): Failure {
  switch (record.event) {
    case 'seed-lost':
    case 'voter-absent':
      return [record.seed, record.reason];
    case 'connect-failed':
    case 'link-stalled':
      return [record.neighbor, record.reason];
    case 'neighbor-refused':
      return record.neighbor === record.from ? [] : [record.neighbor, record.reason];
    case 'register-refused':
      return [record.peer, record.reason];
    case 'own-key-refused':
      return [ipOf(record.by), record.remedy];
    case 'redis-refused':
      return [ipOf(record.client), record.reason, record.name ?? ''];
    case 'key-refused':
      return [record.peer, record.reason, record.fingerprint];
    case 'voted':
      return [record.peer, record.found, `${record.step}`];
    case 'votes-missing':
      return [record.peer, `${record.step}`, ...record.missing];
    case 'abstained':
      return [record.peer];
    case 'search-passed':
      return record.peers === 0 ? [record.file] : [];
    case 'name-unresolved':
      return [record.name, record.reason];
    case 'not-admitted':
      return [record.dialedBy === 'us' ? record.from : ipOf(record.from), record.reason];
    case 'handshake-failed':
      return [ipOf(record.from), record.reason];
    case 'dropped':
      return [ipOf(record.from), record.reason, record.text];
    default:
      return [];
  }
}

/** The subject whose failures end with this record. */
function recoveredIn(record: LogRecord): string | undefined {
  switch (record.event) {
    case 'registered':
      return record.seed ?? record.peer;
    case 'voter-present':
      return record.seed;
    case 'neighbor':
      return record.neighbor;
    case 'certified':
      return record.peer;
    case 'name-resolved':
      return record.name;
    default:
      return undefined;
  }
}

/** Each retry of another node comes from a new port. */
export function ipOf(address: string): string {
  return address.replace(/:\d+$/, '');
}
