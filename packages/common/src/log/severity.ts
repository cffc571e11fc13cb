/**
 * Tells real problems from records that only sound like one. A harmless record gets a note, and is
 * not shown as a warning.
 */
import { decode } from '../protocol/codec.js';
import { needlessReports } from '../reasons.js';
import { type LogRecord, RECORDS, type Severity } from './records.js';

export function severityOf(record: LogRecord): Severity {
  return noteFor(record) === undefined ? RECORDS[record.event].severity : 'normal';
}

/**
 * Says in plain words what happened, if a record is part of a normal leave or of the usual reports
 * after a death. Scripts compare the events and reasons, so these keep their alarming names.
 */
export function noteFor(record: LogRecord): string | undefined {
  switch (record.event) {
    case 'report-refused': {
      const [, note] = needlessReports.get(record.reason) ?? [];
      return note && `nothing to do: ${note(record.peer)}`;
    }
    case 'neighbor-lost':
      if (record.reason === 'refused: leaving') return `${record.neighbor} has left the network`;
      if (record.reason === 'refused: surplus' || record.reason === 'surplus')
        return `the connection to ${record.neighbor} is not needed any more`;
      return undefined;
    case 'neighbor-refused':
      if (record.reason === 'stranger') return `${record.neighbor} belongs to another cluster`;
      if (record.reason !== 'leaving') return undefined;
      return `${record.by === 'us' ? 'this peer' : record.neighbor} is leaving the network`;
    case 'handover-failed':
      return record.note;
    case 'dead-reported':
      if (!isOwnReport(record.message)) return undefined;
      // Any node can send such a report, so a seed only knows what it says.
      return `a report in the name of ${record.peer} says that it leaves`;
    case 'removed':
      if (record.reporter !== record.peer) return undefined;
      return `${record.peer} is off the list, since a report in its name said that it leaves`;
    default:
      return undefined;
  }
}

/** A peer that leaves reports itself, since the assignment has no other message for that. */
function isOwnReport(text: string): boolean {
  const report = decode(text);
  if (!report.ok || report.value.kind !== 'dead-node') return false;
  const { ip, port, reporterIp, reporterPort } = report.value;
  return port !== undefined && ip === reporterIp && port === reporterPort;
}

/** The record as it is written: with its note, if it has one. */
export function withNote(record: LogRecord): LogRecord {
  const note = noteFor(record);
  return note === undefined ? record : ({ ...record, note } as LogRecord);
}
