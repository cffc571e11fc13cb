/** Turns the lines of a node's log, and of the simulator's story, into events. */
import { formatEndpoint, type NodeRole } from '@hearsay/common/address';
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import { isEventName, type LogRecord, type RecordOf } from '@hearsay/common/log/records';
import { severityOf } from '@hearsay/common/log/severity';
import { decode } from '@hearsay/common/protocol/codec';
import { forwarded, type NetworkEvent, noNode } from '../model/network-event.js';

type Meaning = Omit<NetworkEvent, 'atMs' | 'node'>;

/** Nine of ten lines are of these forms; the general parser is too slow for millions of them. */
const routineForms = [
  /gossip-received message=[!#-[\]-~]+ hash=([0-9a-f]{13})[0-9a-f]* from=([\d.:]{1,21})/,
  /liveness-received message="Liveness Reply:[\d.:]+" from=([\d.:]{1,21})/,
  /liveness-(?:sent|received) message="Liveness Re(?:quest|ply):[\d.:]+" (?:to|from)=[\d.:]+/,
  /ml-entry hash=[0-9a-f]+ message=[!#-[\]-~]+ sentTo=(?:""|[\d.:,]+) row=\d+ from=[\d.:]+/,
];
const routinePattern = new RegExp(
  String.raw`^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d{3})Z \[peer ([\d.:]{1,21})\] ` +
    `(?:${routineForms.map(({ source }) => source).join('|')})$`,
);
/** The time, the node and the event of a text line. */
const headPattern = /^(\S{24}) \[(seed|peer) (\S{1,100})\] ([a-z-]+) \w+=/;
const nameCharactersMax = 100;

let lastSecond = '';
let lastSecondMs = 0;

/** Returns undefined if the line is not from a Hearsay node, or is damaged. */
export function eventOfLogLine(line: string): NetworkEvent | undefined {
  const routine = routinePattern.exec(line);
  if (routine === null) return parseEvent(line.trimEnd());
  const [, second = '', ms, node = '', hash, sender, responder] = routine;
  if (second !== lastSecond) [lastSecond, lastSecondMs] = [second, Date.parse(`${second}Z`)];
  if (Number.isNaN(lastSecondMs)) return undefined;
  const atMs = lastSecondMs + Number(ms);
  const kind = hash !== undefined ? 'receive' : responder !== undefined ? 'answer' : 'other';
  const message = hash === undefined ? undefined : messageKeyOf(hash);
  return { atMs, node, role: 'peer', kind, other: sender ?? responder, message };
}

/** Reads the start of a line that is too long to be read whole. */
export function eventOfCutLine(start: string): NetworkEvent | undefined {
  const [, time = '', role, node = '', event = ''] = headPattern.exec(start) ?? [];
  const atMs = Date.parse(time);
  // Peer lists can be megabytes long, and a later version may have more events.
  const isHarmless = event === 'list' || event === 'union' || !isEventName(event);
  return isHarmless && !Number.isNaN(atMs)
    ? { atMs, node, role: role as NodeRole, kind: 'other' }
    : undefined;
}

function parseEvent(line: string): NetworkEvent | undefined {
  const entry = parseLogLine(line);
  if (!entry.ok) return entry.error === 'unknown-event' ? eventOfCutLine(line) : undefined;
  const event = eventOfEntry(entry.value);
  const names = [event.node, event.other ?? '', ...(event.peers ?? []), ...(event.struck ?? [])];
  const isTooLong = ({ length }: string) => length > nameCharactersMax;
  return names.some(isTooLong) || event.seeds?.some(isTooLong) ? undefined : event;
}

export function eventOfEntry({ wallMs, address, role, record }: LogEntry): NetworkEvent {
  return { atMs: wallMs, node: address, role, ...meaningOf(record, role) };
}

function meaningOf(record: LogRecord, role: NodeRole): Meaning {
  switch (record.event) {
    case 'seed-started':
    case 'peer-started':
      return {
        kind: 'start',
        process: record.process,
        durationMs: record.event === 'peer-started' ? record.livenessIntervalMs : undefined,
        isVoting: record.event === 'seed-started' && record.decide === 'majority',
        isEncrypted: record.transport === 'tls',
      };
    case 'majority-reached':
      return { kind: 'other', hasTriedSeeds: true };
    case 'majority-lacking':
      return { kind: 'note', hasTriedSeeds: true };
    case 'left':
      return { kind: 'leave' };
    case 'stopped':
      return { kind: 'stop' };
    case 'woke-late':
      return { kind: 'pause', durationMs: record.lateMs };
    case 'seed-lost':
      return { kind: 'doubt', other: record.seed, reason: record.reason };
    case 'left-out':
    case 'dropped-more':
      return { kind: 'gap' };
    case 'registered':
      return { kind: 'register', other: record.peer ?? record.seed };
    case 'listed':
      return { kind: 'add', other: record.peer };
    case 'removed': {
      const { peer: other, reason, reporter } = record;
      return { kind: 'remove', other, reason, reporter };
    }
    case 'report-refused': {
      const { peer: other, reason, reporter, from } = record;
      return { kind: 'refusal', other, reason, reporter, from };
    }
    case 'dead-reported':
      return meaningOfReport(record, role);
    case 'seed-status': {
      const { peers, listed: count, registrations, reports, refused, removals } = record;
      const counters = { registrations, reports, refused, removals };
      return { kind: 'status', peers, count, counters };
    }
    case 'peer-status': {
      const { neighbors: peers, struck, seeds, made, received, duplicates, ml, reports } = record;
      const counters = { made, received, duplicates, messageList: ml, reports };
      return { kind: 'status', peers, struck, seeds, counters };
    }
    case 'neighbor':
      return { kind: 'link', other: record.neighbor };
    case 'neighbor-lost':
      return { kind: 'unlink', other: record.neighbor, reason: record.reason };
    case 'ping':
      return { kind: 'answer', other: record.neighbor, durationMs: record.ms };
    case 'liveness-received':
      return /^ *Liveness +Reply/.test(record.message)
        ? { kind: 'answer', other: record.from }
        : { kind: 'other' };
    case 'strike':
      return { kind: 'strike', other: record.neighbor, count: record.strikes };
    case 'gossip-made':
      return { kind: 'send', message: messageKeyOf(record.hash) };
    case 'gossip-received':
      return { kind: 'receive', other: record.from, message: messageKeyOf(record.hash) };
    default:
      return { kind: severityOf(record) !== 'normal' || isNews(record.event) ? 'note' : 'other' };
  }
}

function meaningOfReport(record: RecordOf<'dead-reported'>, role: NodeRole): Meaning {
  const { peer: other, message, from } = record;
  const decoded = decode(message);
  const report = decoded.ok && decoded.value.kind === 'dead-node' ? decoded.value : undefined;
  if (role === 'peer') return { kind: 'report', other, stamp: report?.timestamp };
  if (report === undefined) return { kind: 'note', other };
  const reporter = formatEndpoint(report.reporterIp, report.reporterPort);
  const reason = report.isForwarded || report.isTagged ? forwarded : undefined;
  return { kind: 'arrival', other, reason, reporter, stamp: report.timestamp, from };
}

function isNews(event: string): boolean {
  return (
    /^(file-(got|missed)|clock-differs|unreachable|cut-off|shut-out)$/.test(event) ||
    /^(voted|certified|voter-present|suspected|witness-answered|published|query-ended)$/.test(event)
  );
}

/** Takes 52 bits of the hash, since a number takes less memory than a text. */
function messageKeyOf(hash: string): number {
  return Number.parseInt(hash.slice(0, 13), 16);
}

/** The wall time at which every simulation begins. */
const simulationStartMs = Date.UTC(2026, 1, 1, 9, 30);

/** A line of `story.txt`: seconds, and what happened. */
export function eventOfStoryLine(line: string): NetworkEvent | undefined {
  const [, seconds, reason] = /^ {0,9}(\d{1,9}\.\d{3}) {2}(.+)$/.exec(line) ?? [];
  if (seconds === undefined) return undefined;
  const atMs = simulationStartMs + Math.round(1_000 * Number(seconds));
  const isPhase = /^the faults have ended$| the final messages?$/.test(reason as string);
  return { atMs, node: noNode, kind: isPhase ? 'note' : 'fault', reason };
}
