/**
 * Formats and parses one log record per line:
 *
 *     2026-02-01T09:30:00.123Z [peer 127.0.0.1:6001] gossip-received message=… hash=… from=…
 *
 * A line parses back to exactly the record it was made from, even if a field contains hostile text.
 * Plain values are unquoted, so the messages of the assignment appear verbatim. Other values are
 * quoted and their control characters escaped.
 */
import type { NodeRole } from '../address.js';
import { controlCharacterPattern, quote, unquote, unquotedPattern } from '../control-characters.js';
import { parseObject } from '../json.js';
import { failure, type Result, success } from '../result.js';
import {
  type EventName,
  type FieldKind,
  fieldsOf,
  isEventName,
  type LogRecord,
} from './records.js';

/** A record with the time and the node that wrote it. */
export interface LogEntry {
  /** Milliseconds since the epoch, by the node's own clock. */
  readonly wallMs: number;
  readonly role: NodeRole;
  /** The address that the node advertises. */
  readonly address: string;
  readonly record: LogRecord;
}

/** Why a line is not a log line. */
type LogLineError = 'no-head' | 'unknown-event' | 'bad-field' | 'missing-field';

const timePattern = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z/;
/** An address contains at most one closing bracket, as in `[::1]:6001`. */
const addressPattern = /[^\s\]]*(?:\][^\s\]]*)?/;
const headerPattern = new RegExp(
  `^(${timePattern.source}) \\[(seed|peer) (${addressPattern.source})\\] ([a-z-]+)(?= |$)`,
);

let lastWallMs = Number.NaN;
let lastTime = '';

/** Caches the last time, since a busy node writes many lines per millisecond. */
function formatTime(wallMs: number): string {
  if (wallMs !== lastWallMs) {
    lastWallMs = wallMs;
    lastTime = new Date(wallMs).toISOString();
  }
  return lastTime;
}

/** The record as a text line, without a line end. */
export function formatLogLine(entry: LogEntry): string {
  const record = entry.record as unknown as Record<string, unknown>;
  const time = formatTime(entry.wallMs);
  let line = `${time} [${entry.role} ${entry.address}] ${entry.record.event}`;
  for (const [name] of fieldsOf(entry.record.event)) {
    const value = record[name];
    if (value !== undefined) line += ` ${name}=${quote(String(value))}`;
  }
  return line;
}

/** The record as a line of JSON (`--log-format json`), without a line end. */
export function formatJsonLine(entry: LogEntry): string {
  const { wallMs, role, address, record } = entry;
  const header = { time: new Date(wallMs).toISOString(), role, address };
  return JSON.stringify({ ...header, ...record }).replace(controlCharacterPattern, escapeForJson);
}

/** `\u` and four digits for each UTF-16 unit. */
export function escapeForJson(character: string): string {
  const codeUnits = character.split('').map((unit) => unit.charCodeAt(0).toString(16));
  return codeUnits.map((unit) => `\\u${unit.padStart(4, '0')}`).join('');
}

/** Parses a text or JSON line. Never throws. */
export function parseLogLine(line: string): Result<LogEntry, LogLineError> {
  return line.startsWith('{') ? parseJsonLine(line) : parseTextLine(line);
}

function parseTextLine(line: string): Result<LogEntry, LogLineError> {
  const header = headerPattern.exec(line);
  const wallMs = parseTime(header?.[1]);
  if (header === null || wallMs === undefined) return failure('no-head');
  const [whole, , role, address = '', event = ''] = header;
  if (!isEventName(event)) return failure('unknown-event');
  const texts = new Map<string, string>();
  let column = whole.length;
  while (column < line.length) {
    const equals = line.indexOf('=', column);
    if (equals < 0) return failure('bad-field');
    const value = readValue(line, equals + 1);
    if (value === undefined) return failure('bad-field');
    texts.set(line.slice(column + 1, equals), value.text);
    column = value.end;
  }
  const record = buildRecord(event, (name, kind) => parseField(texts.get(name), kind));
  if (record === undefined) return failure('missing-field');
  return success({ wallMs, role: role as LogEntry['role'], address, record });
}

/** Reads a quoted or unquoted value from `start` to the next space or the end of the line. */
function readValue(line: string, start: number): { text: string; end: number } | undefined {
  if (line[start] !== '"') {
    const space = line.indexOf(' ', start);
    const end = space < 0 ? line.length : space;
    const text = line.slice(start, end);
    return text === '' || unquotedPattern.test(text) ? { text, end } : undefined;
  }
  const quoteEnd = findClosingQuote(line, start + 1);
  if (quoteEnd < 0 || (quoteEnd + 1 < line.length && line[quoteEnd + 1] !== ' ')) return undefined;
  const text = unquote(line.slice(start + 1, quoteEnd));
  return text === undefined ? undefined : { text, end: quoteEnd + 1 };
}

/** The first quote after an even number of backslashes, or -1. */
function findClosingQuote(line: string, from: number): number {
  for (let end = line.indexOf('"', from); end >= 0; end = line.indexOf('"', end + 1)) {
    let first = end;
    while (line[first - 1] === '\\') first -= 1;
    if ((end - first) % 2 === 0) return end;
  }
  return -1;
}

function parseJsonLine(line: string): Result<LogEntry, LogLineError> {
  const parsed = parseObject(line) ?? {};
  const { time, role, address, event } = parsed;
  const wallMs = parseTime(time);
  const isNode = (role === 'seed' || role === 'peer') && typeof address === 'string';
  if (wallMs === undefined || !isNode) return failure('no-head');
  if (typeof event !== 'string' || !isEventName(event)) return failure('unknown-event');
  const record = buildRecord(event, (name) => parsed[name]);
  if (record === undefined) return failure('missing-field');
  return success({ wallMs, role, address, record });
}

/** Milliseconds since the epoch; undefined for any other time format. */
function parseTime(time: unknown): number | undefined {
  if (typeof time !== 'string') return undefined;
  const wallMs = Date.parse(time);
  return !Number.isNaN(wallMs) && new Date(wallMs).toISOString() === time ? wallMs : undefined;
}

function parseField(text: string | undefined, kind: FieldKind): unknown {
  if (text === undefined || kind.startsWith('text')) return text;
  if (kind.startsWith('list')) return text === '' ? [] : text.split(',');
  return /^-?\d+(\.\d+)?(e[+-]\d+)?$/.test(text) ? Number(text) : Number.NaN;
}

/** Undefined if a field is missing or has the wrong type. */
function buildRecord(
  event: EventName,
  read: (name: string, kind: FieldKind) => unknown,
): LogRecord | undefined {
  const record: Record<string, unknown> = { event };
  for (const [name, kind] of fieldsOf(event)) {
    const value = read(name, kind);
    if (value === undefined && kind.endsWith('?')) continue;
    if (!isFieldOfKind(value, kind)) return undefined;
    record[name] = value;
  }
  return record as unknown as LogRecord;
}

function isFieldOfKind(value: unknown, kind: FieldKind): boolean {
  if (kind.startsWith('text')) return typeof value === 'string';
  if (kind.startsWith('number')) return Number.isFinite(value);
  return Array.isArray(value) && value.every((item) => typeof item === 'string');
}
