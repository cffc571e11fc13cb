/**
 * Turns log entries into short sentences for the user. Gossip is only counted. If both ends log an
 * event, only one end's entry is shown.
 */
import type { LogEntry } from '@hearsay/common/log/log-line';
import { noteFor } from '@hearsay/common/log/severity';
import { pluralize } from '@hearsay/common/pluralize';

/** `bad`: a node or connection is missing. `good`: one has been added. */
export interface Notice {
  /** Milliseconds since the epoch. */
  readonly wallMs: number;
  readonly tone: 'good' | 'bad' | 'plain';
  readonly text: string;
}

/** Undefined for entries that are not shown. */
export function noticeFor({ role, address, record, wallMs }: LogEntry): Notice | undefined {
  const notice = (tone: Notice['tone'], text: string): Notice => ({ wallMs, tone, text });
  const node = `${role} ${address}`;
  // Of a leave, `left` and the removal say enough. Later reports of a death say nothing new.
  const note = noteFor(record);
  if (note !== undefined)
    return record.event === 'removed' ? notice('plain', `${node}: ${note}`) : undefined;
  switch (record.event) {
    case 'seed-started':
    case 'peer-started':
      return notice('plain', `${node} started (process ${record.process})`);
    case 'listed':
      return notice('good', `${node} added ${record.peer} to its list`);
    case 'majority-reached': {
      const seeds = pluralize(record.registered, 'seed');
      return notice('good', `${node} registered with ${seeds} (needs ${record.needed})`);
    }
    case 'majority-lacking': {
      const seeds = `${record.registered} of ${pluralize(record.needed, 'seed')}`;
      return notice('bad', `${node} is registered with only ${seeds}`);
    }
    case 'seed-lost':
      return notice('bad', `${node} lost seed ${record.seed} (${record.reason})`);
    case 'neighbor':
      // Both ends log it; only the dialing end's entry is shown.
      return record.dialedBy === 'us'
        ? notice('good', `${node} connected to ${record.neighbor}`)
        : undefined;
    case 'neighbor-lost':
      return notice('bad', `${node} lost neighbor ${record.neighbor} (${record.reason})`);
    case 'strike':
      // The later ones only repeat it, and are followed by a report.
      return record.strikes === 1
        ? notice('bad', `${node} got no answer from ${record.neighbor}`)
        : undefined;
    case 'dead-reported':
      return role === 'peer'
        ? notice(
            'bad',
            `${node} reported ${record.peer} as dead to ${(record.seeds ?? []).join(' ')}`,
          )
        : undefined;
    case 'removed':
      return notice('bad', `${node} removed ${record.peer} (${record.reason})`);
    case 'report-refused':
      return notice('bad', `${node} rejected a report about ${record.peer} (${record.reason})`);
    case 'own-key-refused':
      return notice('bad', `${node} is refused by ${record.by}: ${record.remedy}`);
    case 'clock-differs':
      return notice('bad', `${node} has a wrong clock: ${record.remedy}`);
    case 'unreachable':
      return notice('bad', `${node} cannot be reached: ${record.remedy}`);
    case 'woke-late':
      return notice('plain', `${node} was suspended for ${(record.lateMs / 1_000).toFixed(1)} s`);
    case 'left':
      return notice('plain', `${node} left the network`);
    case 'key-refused':
      return notice(
        'bad',
        `${node} refused the key of ${record.peer}: ${record.reason} (${record.mend})`,
      );
    case 'moved':
      return notice('plain', `${node} found ${record.before} at its new address ${record.peer}`);
    case 'handshake-failed':
      return notice(
        'bad',
        `${node} refused an encrypted connection from ${record.from} (${record.reason})`,
      );
    case 'evicted':
      return notice(
        'bad',
        `${node} reached its limit (${record.bound}) and closed the connection of ` +
          `${record.from}`,
      );
    default:
      return undefined;
  }
}
