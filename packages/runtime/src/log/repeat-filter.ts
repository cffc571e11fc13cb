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

/** Follows the records of one node. */
export class RepeatFilter {
  /** When each failure last occurred, by the node, IP or name that it concerns. */
  private readonly failures = new BoundedMap<string, Map<string, number>>(subjectsMax);

  isRepeat(record: LogRecord, wallMs: number): boolean {
    const recovered = recoveredIn(record);
    if (recovered !== undefined) this.failures.delete(recovered);
    const [subject, ...details] = failureIn(record);
    if (subject === undefined) return false;
    const times = this.failures.getOrCreate(subject, () => new BoundedMap(failuresPerSubjectMax));
    const failure = [record.event, ...details].join(' ');
    const lastMs = times.get(failure);
    times.set(failure, wallMs);
    return lastMs !== undefined && wallMs - lastMs < forgetAfterMs;
  }
}

/** The subject of a failure that retries repeat, and then what tells it from other failures. */
function failureIn(record: LogRecord): readonly string[] {
  switch (record.event) {
    case 'seed-lost':
    case 'voter-absent':
      return [record.seed, record.reason];
    case 'connect-failed':
    case 'neighbor-refused':
    case 'link-stalled':
      return [record.neighbor, record.reason];
    case 'key-refused':
      return [record.peer, record.reason, record.fingerprint];
    case 'voted':
      return [record.peer, record.found, `${record.step}`];
    case 'votes-missing':
      return [record.peer, `${record.step}`, ...record.missing];
    case 'abstained':
      return [record.peer];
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
function ipOf(address: string): string {
  return address.replace(/:\d+$/, '');
}
