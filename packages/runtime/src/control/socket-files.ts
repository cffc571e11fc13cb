/**
 * Where control sockets are: files named after the listen address, in a folder that only their user
 * can enter. On Windows they are named pipes, whose names contain the user's.
 */
import { lstatSync, readdirSync, rmSync } from 'node:fs';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { type Address, formatAddress, parseAddress, parsePort } from '@hearsay/common/address';
import { attempt } from '@hearsay/common/result';
import { system } from '../system/system.js';

const { usesPipes } = system;

export const folderVariable = 'HEARSAY_CONTROL_DIR';

const pipeFolder = '\\\\.\\pipe\\';
const namePattern = /^([\da-f.-]+)_(\d{1,5})(?:@(.+))?\.sock$/;

export interface SocketName {
  /** Where its peer listens for other nodes: no other peer on this machine does. */
  readonly listen: Address;
  /**
   * Marks a further socket of that peer, for an advertised address or a name such as `7`. With it,
   * a command finds the peer without asking any other.
   */
  readonly alias?: string | undefined;
}

export interface SocketFile extends SocketName {
  readonly path: string;
}

/** A port or an address in its usual spelling; undefined for any other text. */
export function portOrAddress(text: string): string | undefined {
  const address = parseAddress(text);
  return address.ok ? formatAddress(address.value) : parsePort(text)?.toString();
}

/** @param wanted a result of {@link portOrAddress}. */
export function isSocketOf({ listen, alias }: SocketName, wanted: string): boolean {
  if (alias !== undefined) return alias === wanted;
  return wanted === `${listen.port}` || wanted === formatAddress(listen);
}

/** The folders that a peer tries, in this order. */
export function peerFolders(): string[] {
  const { [folderVariable]: chosen, XDG_RUNTIME_DIR: runtime } = process.env;
  if (usesPipes) return [pipeFolder];
  if (chosen) return [resolve(chosen)];
  const temporary = [tmpdir(), '/tmp'].map((base) => resolve(base, `hearsay-${userId()}`));
  return [...new Set([...(runtime ? [resolve(runtime, 'hearsay')] : []), ...temporary])];
}

/** The folders that a command searches. Under cron it has no XDG_RUNTIME_DIR, unlike the peer. */
export function searchedFolders(): string[] {
  if (usesPipes || process.env[folderVariable]) return peerFolders();
  return [...new Set([...peerFolders(), `/run/user/${userId()}/hearsay`])];
}

export function socketPath(folder: string, { listen, alias }: SocketName): string {
  const name = `${listen.ip}_${listen.port}${alias === undefined ? '' : `@${alias}`}.sock`;
  return pathIn(folder, name.replaceAll(':', '-'));
}

/** Why other users could reach or replace the sockets in a folder. Throws system errors. */
export function folderProblem(folder: string): string | undefined {
  if (usesPipes) return undefined;
  const stats = lstatSync(folder);
  if (!stats.isDirectory()) return `${folder} is a file or a link, not a folder`;
  if (stats.uid !== userId()) return `${folder} belongs to another user`;
  return (stats.mode & 0o077) === 0 ? undefined : `${folder} is open to other users (chmod 700)`;
}

/** Throws system errors. */
export function socketsIn(folder: string): SocketFile[] {
  const prefix = namePrefix();
  return readdirSync(folder).flatMap((entry) => {
    const name = entry.startsWith(prefix) ? entry.slice(prefix.length) : '';
    const [, ip, port, alias] = namePattern.exec(name) ?? [];
    if (ip === undefined) return [];
    const listen = { ip: ip.replaceAll('-', ':'), port: Number(port) };
    return [{ path: pathIn(folder, name), listen, alias: alias?.replaceAll('-', ':') }];
  });
}

/**
 * Where the peer with a port or an address would have its socket, for a system that does not let
 * its pipes be listed.
 *
 * @param wanted a result of {@link portOrAddress}.
 */
export function likelySockets(folder: string, wanted: string): SocketFile[] {
  const address = parseAddress(wanted);
  const { ip, port } = address.ok ? address.value : { ip: '127.0.0.1', port: Number(wanted) };
  const names = [...new Set([ip, '0.0.0.0', '::'])].map((one) => ({ listen: { ip: one, port } }));
  return names.map((name) => ({ ...name, path: socketPath(folder, name) }));
}

/** Removes the socket of a process that was killed. @returns whether the path is free now. */
export async function removeIfStale(path: string): Promise<boolean> {
  const before = identityOf(path);
  if (before === undefined) return true;
  const isRefused = await new Promise((resolved) => {
    const socket = connect(path, () => {
      socket.destroy();
      resolved(false);
    });
    socket.on('error', ({ code }: NodeJS.ErrnoException) => resolved(code === 'ECONNREFUSED'));
  });
  // A new peer may have taken the name meanwhile, and any other kind of file is left alone.
  // Removing fails if the file is gone, or the folder is read-only.
  if (isRefused && identityOf(path) === before)
    attempt(() => lstatSync(path).isSocket() && rmSync(path));
  return identityOf(path) === undefined;
}

/** Tells a socket file from a later one of the same name. Undefined if there is no file. */
export function identityOf(path: string): string | undefined {
  // A named pipe lives as long as its server, and looking at it would connect to it.
  if (usesPipes) return undefined;
  const stats = attempt(() => lstatSync(path));
  return stats && `${stats.ino} ${stats.mtimeMs}`;
}

function pathIn(folder: string, name: string): string {
  return usesPipes ? folder + namePrefix() + name : join(folder, name);
}

function namePrefix(): string {
  return usesPipes ? `hearsay-${process.env.USERNAME}-` : '';
}

function userId(): number | undefined {
  return process.geteuid?.();
}
