/**
 * Chooses the name of a node's log. The usual name has only the port, as in `seedlog_5001.txt`.
 * Nodes with the same port may share a folder, for example the home folder of a lab's machines. If
 * another running node has the usual name, the node adds its IP, as in
 * `seedlog_192.0.2.2_5001.txt`, and keeps that name as long as the file exists.
 *
 * A log shows its owner only from its first line on. Until then, a hidden file reserves the usual
 * name, because a script may start all machines at the same moment.
 */
import { closeSync, existsSync, openSync, readFileSync, writeSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { addressOf, isLoopbackIp, type NodeRole } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { makeFolder } from '../files/make-folder.js';
import { codeOf } from '../files/system-error.js';
import { removePath } from '../system/files.js';
import { findLogOwner, mayHaveOpen, ownPlace, type Writer } from './log-owner.js';
import { isRegularFile } from './log-rotation.js';

export interface LoggingNode {
  readonly role: NodeRole;
  /** The address that the node advertises. */
  readonly address: string;
  /** The port on which it listens. */
  readonly port: number;
  /** Created if it does not exist. */
  readonly dir: string;
}

export interface ReservedLog {
  readonly path: string;
  /** Call this when the log has its first line, or cannot get it. Further calls do nothing. */
  readonly release: () => void;
}

/** The log that a node would get if it started on this machine now. Never throws. */
export function logPathOf(node: LoggingNode): string {
  const [usual, long] = [usualPathOf(node), longPathOf(node)];
  const owner = attempt(() =>
    isRegularFile(usual) ? findLogOwner(usual, node.address) : undefined,
  );
  return owner !== undefined || existsSync(long) ? long : usual;
}

/** Never throws: the first write reports a folder that cannot be written. */
export function reserveLog(node: LoggingNode): ReservedLog {
  const path = logPathOf(node);
  const release = path === usualPathOf(node) ? reserve(path, node.address) : undefined;
  // Another node may have written its first line between the look and the reservation.
  if (release !== undefined && logPathOf(node) === path) return { path, release };
  release?.();
  return { path: longPathOf(node), release: () => {} };
}

function usualPathOf({ dir, role, port }: LoggingNode): string {
  return join(dir, `${role}log_${port}.txt`);
}

function longPathOf({ dir, role, address }: LoggingNode): string {
  const { ip, port } = addressOf(address);
  const place = isLoopbackIp(ip) ? `${ownPlace().machine}_${ip}` : ip;
  return join(dir, `${role}log_${place.replace(/[^\w.]/g, '-')}_${port}.txt`);
}

/** @returns the function that ends the reservation, or undefined if another node has it. */
function reserve(log: string, address: string): (() => void) | undefined {
  const path = join(dirname(log), `.${basename(log)}.starting`);
  let file: number | undefined;
  const release = () => {
    if (file === undefined) return;
    attempt(() => closeSync(file as number));
    attempt(() => removePath(path));
    file = undefined;
  };
  attempt(() => makeFolder(dirname(path)));
  try {
    if (isAbandoned(path, address)) removePath(path);
    file = openSync(path, 'wx');
    const writer: Writer = { address, process: process.pid, ...ownPlace() };
    writeSync(file, JSON.stringify(writer));
  } catch (error) {
    if (codeOf(error) === 'EEXIST') return undefined;
  }
  return release;
}

/** Whether a node was killed during its start. A file without content is just being written. */
function isAbandoned(path: string, ownAddress: string): boolean {
  const isInUse = () => mayHaveOpen(JSON.parse(readFileSync(path, 'utf8')), path, ownAddress);
  return attempt(isInUse) === false;
}
