/**
 * Turns log entries into short sentences for the user. Gossip is only counted. If both ends log an
 * event, only one end's entry is shown.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import { noteFor } from '@hearsay/common/log/severity';
import { formatSeconds } from '@hearsay/common/number-format';
import { pluralize } from '@hearsay/common/pluralize';

export interface Notice {
  /** The time in milliseconds since the epoch. */
  readonly wallMs: number;
  /** The tone is `bad` if a node or connection is missing, and `good` if one has been added. */
  readonly tone: 'good' | 'bad' | 'plain';
  readonly text: string;
  /** The step in the handling of a death, with the dead peer. Several nodes take the same step. */
  readonly deathStep?: `${'report' | 'removal'} of ${string}`;
  /** Whether a retry has failed in the same way as before. A terminal leaves it out. */
  readonly isRepeat?: boolean;
}

/** Returns undefined for entries that are not shown. */
export function noticeFor(
  { role, address, record, wallMs }: LogEntry,
  isMesh: boolean,
): Notice | undefined {
  const node = `${role} ${address}`;
  const said = (tone: Notice['tone']) => (act: string) => ({
    wallMs,
    tone,
    text: `${node} ${act}`,
  });
  const [good, bad, plain] = [said('good'), said('bad'), said('plain')];
  // When a peer leaves, `left` and the removal say enough. Later reports of a death add nothing.
  const note = noteFor(record);
  if (note !== undefined && record.event !== 'removed') return undefined;
  if (note !== undefined) return { wallMs, tone: 'plain', text: `${node}: ${note}` };
  switch (record.event) {
    case 'seed-started':
    case 'peer-started':
      return plain(`started (process ${record.process})`);
    case 'listed':
      return good(`added ${record.peer} to its list`);
    case 'majority-reached':
      return good(
        `registered with ${pluralize(record.registered, 'seed')} (needs ${record.needed})`,
      );
    case 'majority-lacking':
      return bad(
        `is registered with only ${record.registered} of ${pluralize(record.needed, 'seed')}`,
      );
    case 'seed-lost':
      return bad(`lost seed ${record.seed} (${record.reason})`);
    case 'neighbor':
      // Both ends log it; only the dialing end's entry is shown.
      return record.dialedBy === 'us' ? good(`connected to ${record.neighbor}`) : undefined;
    case 'neighbor-lost': {
      const lost = bad(`lost neighbor ${record.neighbor} (${record.reason})`);
      // A mesh has no seeds, so its peers remove a dead peer themselves.
      return isMesh ? { ...lost, deathStep: `removal of ${record.neighbor}` } : lost;
    }
    case 'strike':
      // Later strikes only repeat the first, and a report follows them.
      return record.strikes === 1 ? bad(`got no answer from ${record.neighbor}`) : undefined;
    case 'dead-reported':
      if (role === 'seed') return undefined;
      return {
        ...bad(`reported ${record.peer} as dead to ${(record.seeds ?? []).join(' ')}`),
        deathStep: `report of ${record.peer}`,
      };
    case 'removed':
      return {
        ...bad(`removed ${record.peer} (${record.reason})`),
        deathStep: `removal of ${record.peer}`,
      };
    case 'report-refused':
      return bad(`rejected a report about ${record.peer} (${record.reason})`);
    case 'own-key-refused':
      return bad(`is refused by ${record.by}: ${record.remedy}`);
    case 'clock-differs':
      return bad(`has a wrong clock: ${record.remedy}`);
    case 'unreachable':
      return bad(`cannot be reached: ${record.remedy}`);
    case 'woke-late':
      return plain(`was suspended for ${formatSeconds(record.lateMs)}`);
    case 'left':
      return plain('left the network');
    case 'key-refused':
      return bad(`refused the key of ${record.peer}: ${record.reason} (${record.mend})`);
    case 'moved':
      return plain(`found ${record.before} at its new address ${record.peer}`);
    case 'handshake-failed':
      return bad(`refused an encrypted connection from ${record.from} (${record.reason})`);
    case 'evicted':
      return bad(`reached its limit (${record.bound}) and closed the connection of ${record.from}`);
    default:
      return undefined;
  }
}
