/**
 * Tells whether a log belongs to a running node. Its first record names the writer. Machines may
 * share the folder, and a node cannot look up the processes of another machine or container. Such a
 * writer counts as running until it has logged `stopped`, so a frozen one keeps its log too.
 */
import { statSync } from 'node:fs';
import { hostname, uptime } from 'node:os';
import { isLoopbackId } from '@hearsay/common/address';
import { type LogEntry, parseLogLine } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { attempt } from '@hearsay/common/result';
import { processScope } from '../system/claim.js';
import { hasFileOpen } from '../system/processes.js';
import { realTime } from '../system/real-time.js';
import { LogBlocks } from './log-reader.js';

export interface Writer {
  readonly address: string;
  readonly process: number;
  readonly machine?: string | undefined;
  readonly processTable?: string | undefined;
}

/** Where this process runs. A sandbox may forbid the questions. */
export function ownPlace() {
  return {
    machine: attempt(hostname) ?? 'unknown',
    processTable: attempt(processScope) ?? 'unknown',
  };
}

/** Adds the place of this process to the first record of a log. */
export function withPlace(record: LogRecord): LogRecord {
  const isFirst = record.event === 'seed-started' || record.event === 'peer-started';
  return isFirst ? { ...record, ...ownPlace() } : record;
}

/**
 * Names the running node that writes this file. A node that has not written its first line yet is
 * not found.
 *
 * @param ownAddress the address of the node that asks.
 */
export function findLogOwner(path: string, ownAddress?: string): string | undefined {
  const file = new LogBlocks(path);
  // If the file was truncated, this record need not be in the first line.
  const started = parseEntry(file.peek('first').find((line) => /(seed|peer)-started/.test(line)));
  if (started === undefined) return undefined;
  const { record, address } = started;
  if (record.event !== 'seed-started' && record.event !== 'peer-started') return undefined;
  if (parseEntry(file.peek('last').at(-1))?.record.event === 'stopped') return undefined;
  if (!mayHaveOpen({ ...record, address }, path, ownAddress)) return undefined;
  return `${address}, process ${record.process}`;
}

/** Whether the writer of a file may still be running. Throws system errors. */
export function mayHaveOpen(writer: Writer, path: string, ownAddress?: string): boolean {
  const own = ownPlace();
  const { address, machine = own.machine, processTable = own.processTable } = writer;
  const isThisMachine = machine === own.machine;
  // An earlier node with this address has ended, but each machine has its own loopback addresses.
  if (address === ownAddress && (isThisMachine || !isLoopbackId(address))) return false;
  if (processTable === own.processTable) return hasFileOpen(writer.process, path);
  const bootMs = realTime.wallMs() - 1_000 * uptime();
  const hasRebootedSince = isThisMachine && statSync(path).mtimeMs < bootMs;
  return !hasRebootedSince;
}

function parseEntry(line: string | undefined): LogEntry | undefined {
  const entry = parseLogLine(line ?? '');
  return entry.ok ? entry.value : undefined;
}
