/**
 * Prepares the machine for a submission that runs as another user. Files and folders get that
 * user's group for a while, since the group's permissions then decide what that user may do, and
 * the permissions of others can stay as they are.
 *
 * File modes are the same for the whole machine, so submissions take turns, even among graders.
 */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, chownSync, lstatSync, readdirSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import type { Writable } from 'node:stream';
import { attempt } from '@hearsay/common/result';
import { projectFolder } from '@hearsay/runtime/project-folder';
import type { FileNeeds } from '../sandbox/process-supervisor.js';
import { submissionUser } from '../sandbox/process-table.js';
import { isInside, removeFolder } from '../submission/submission-files.js';
import type { Plan } from './plan.js';
import { foldersAbove, realPaths, temporaryFolders } from './staff-files.js';

const { uid, gid } = submissionUser;
const [mayRead, mayEnter] = [4, 1];
const restorer = join(projectFolder, 'packages/lab/bin/restore-modes.cjs');

export const otherUserFlags = [`--reuid=${uid}`, `--regid=${gid}`, '--clear-groups'];

/**
 * Kills every process of the user at once, even one that has hidden from the supervisor. Such a
 * process could kill the inner shell first, so the outer one tries again.
 */
const endProcesses = [
  ...['/bin/sh', '-c', 'for try in $(seq 100); do "$@" && break; done', 'sh'],
  ...['setpriv', ...otherUserFlags, '/bin/sh', '-c', 'kill -s KILL -- -1; exit 0'],
];

export interface Turn {
  /** The paths of staff that the user can still read, for example on a read-only disk. */
  readonly exposed: readonly string[];
  /** Ends the user's processes, restores all modes, and removes the user's temporary files. */
  end(): Promise<void>;
}

/** Waits for the submission's turn. Returns undefined if it is interrupted or `flock` fails. */
export async function takeTurn(plan: Plan, signal: AbortSignal): Promise<Turn | undefined> {
  const keeper = spawn('flock', ['--no-fork', '/', process.execPath, restorer, ...endProcesses], {
    stdio: ['pipe', 'pipe', 'ignore'],
    detached: true,
  });
  const exited = once(keeper, 'exit').catch(() => {});
  keeper.stdin.on('error', () => {}); // It has exited.
  const ready = once(keeper.stdout, 'data', { signal }).catch(() => {});
  if (!(await Promise.race([ready, exited.then(() => {})]))) return void keeper.kill('SIGKILL');
  const exposed = setPermissions(plan, keeper.stdin);
  const end = async (): Promise<void> => {
    spawnSync('/bin/sh', endProcesses.slice(1));
    spawnSync('chown', ['-hR', `--from=:${gid}`, `0:${process.getgid?.()}`, '--', ...plan.results]);
    await Promise.allSettled(temporaryFilesOfUser().map(removeFolder));
    keeper.stdin.end();
    await exited;
  };
  return { exposed, end };
}

/** Without a namespace, the user writes into the temporary folders of the machine. */
export function temporaryFilesOfUser(): string[] {
  const isOfUser = (path: string) => attempt(() => lstatSync(path).uid) === uid;
  return temporaryFolders.flatMap(entriesOf).filter(isOfUser);
}

/** Closes staff's files, and opens what the submission needs. Returns what stays open. */
function setPermissions(plan: Plan, journal: Writable): string[] {
  const programs = realPaths([plan.submission, ...plan.companions]);
  const results = realPaths(plan.results);
  const needed = new Set([...realPaths(plan.tools), ...programs, plan.home, plan.temporary]);
  const ends = [...needed, ...plan.tools, resolve(plan.submission), ...results];
  const ways = new Set([...realPaths(ends.flatMap(foldersAbove)), ...results]);
  const shared = realPaths(temporaryFolders);
  // Classmates may lie beside a submission, and a folder that all users share cannot be closed.
  const exposed = new Set(
    programs.map((one) => dirname(one)).filter((one) => shared.includes(one)),
  );
  const closed = new Set([...plan.secrets, ...plan.surroundings]);
  for (const way of ways) if (!(permissionsAt(way) & mayEnter)) closed.add(way);
  // The loop also visits the paths that it adds.
  for (const path of closed) {
    if (needed.has(path) || shared.includes(path)) continue;
    if (ways.has(path)) for (const entry of entriesOf(path)) closed.add(entry);
    if (!permit(path, ways.has(path) ? mayEnter : 0, journal)) exposed.add(path);
  }
  const lockedTools = realPaths(plan.tools).filter((tool) => !(permissionsAt(tool) & mayRead));
  const opened = new Set([...programs, ...lockedTools]);
  for (const path of opened) {
    if (closed.has(path) && !needed.has(path)) continue;
    const ownerPermissions = (attempt(() => lstatSync(path).mode) ?? 0) >> 6;
    permit(path, mayRead | (ownerPermissions & mayEnter), journal);
    for (const entry of entriesOf(path)) opened.add(entry);
  }
  spawnSync('chown', ['-hR', `${uid}:${gid}`, plan.home, plan.temporary]);
  const reachable = [...exposed].filter((path) =>
    foldersAbove(path).every((folder) => permissionsAt(folder) & mayEnter),
  );
  return reachable.filter((path) => !reachable.some((one) => one !== path && isInside(one, path)));
}

/** What the user may do with a file or a folder, as three bits. */
function permissionsAt(path: string): number {
  const status = attempt(() => lstatSync(path));
  if (status === undefined) return 0;
  return (status.gid === gid ? status.mode >> 3 : status.mode) & 0o7;
}

/** Returns false if the permissions could not be set. */
function permit(path: string, permissions: number, journal: Writable): boolean {
  const status = attempt(() => lstatSync(path));
  if (!status || status.isSymbolicLink() || permissionsAt(path) === permissions) return true;
  journal.write(`${status.gid} ${status.mode & 0o7777} ${path}\0`);
  attempt(() => {
    chownSync(path, -1, gid);
    // With the setgid bit, new files would inherit the group.
    chmodSync(path, (status.mode & 0o5707) | (permissions << 3));
  });
  return permissionsAt(path) === permissions;
}

function entriesOf(folder: string): string[] {
  const names = attempt(() => (lstatSync(folder).isDirectory() ? readdirSync(folder) : []));
  return (names ?? []).map((name) => join(folder, name));
}

/**
 * Gives the user what the grader has created for one program. None of it is a file of staff. Work
 * on whole folders would delay the tester, so the returned words do that before a command.
 */
export function handOver(
  { folder, readable = [], writable = [] }: FileNeeds,
  plan: Plan,
): string[] {
  const originals = realPaths([plan.submission, ...plan.companions]);
  const shown = realPaths(readable).filter((path) => !originals.includes(path));
  const owned = realPaths([folder, ...writable]);
  for (const way of new Set([...shown, ...owned].flatMap(foldersAbove))) {
    if (!(permissionsAt(way) & mayEnter)) chmodSync(way, lstatSync(way).mode | mayEnter);
  }
  // Root takes a finished build back, since a program could otherwise put links into later copies.
  const pending = shown.filter((path) => lstatSync(path).uid !== 0 || lstatSync(path).gid !== gid);
  const step = (script: string) => (path: string) => [
    '/bin/sh',
    '-c',
    `{ ${script}; } 2>/dev/null; exec "$@"`,
    path,
  ];
  return [
    ...pending.flatMap(step(`chmod -R g=rX,o-w "$0"; chown -hR 0:${gid} "$0"`)),
    ...owned.flatMap(step(`chown -hR ${uid}:${gid} "$0"`)),
  ];
}
