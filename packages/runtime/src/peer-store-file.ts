/**
 * Stores known peers and seen messages in a file. Each entry is appended synchronously (about 5
 * µs), so killing the process loses nothing. From time to time the file is replaced by a new one
 * without outdated entries.
 *
 * The file names the process that writes it, and other processes refuse to use it. This is no lock:
 * processes that start at the same time or in different containers do not notice each other.
 */
import {
  appendFileSync,
  closeSync,
  fstatSync,
  fsyncSync,
  openSync,
  readFileSync,
  readSync,
  realpathSync,
  renameSync,
  rmSync,
  statSync,
} from 'node:fs';
import { dirname } from 'node:path';
import type { NodeId } from '@hearsay/common/address';
import { LIMITS, type Limits } from '@hearsay/common/limits';
import type { KnownPeer, PeerStore, StoredMessage } from '@hearsay/common/node/peer-store';
import {
  InMemoryPeerStore,
  messageLine,
  parsePeerStore,
  peerLine,
  peerStoreHeader,
  removedPeerLine,
} from '@hearsay/common/node/peer-store';
import { failure, type Result, success } from '@hearsay/common/result';
import { isSameFile } from './files/folder-file.js';
import { makeFolder } from './files/make-folder.js';
import { toUtf8 } from './files/text-file.js';
import { hasFileOpen } from './other-process.js';

/**
 * Opens or creates the file. The error is one line. Never throws.
 *
 * @param warn receives a line when the file can no longer be written; later entries are lost.
 */
export function openPeerStoreFile(
  path: string,
  warn: (line: string) => void,
  limits: Limits = LIMITS,
): Result<PeerStore & { close(): void }, string> {
  try {
    makeFolder(dirname(path));
    const isThere = statSync(path, { throwIfNoEntry: false }) !== undefined;
    // Replace the target of a link, not the link.
    const file = isThere ? realpathSync(path) : path;
    const store = isThere
      ? readPeerStoreFile(file, limits)
      : success(new InMemoryPeerStore(limits));
    return store.ok ? success(new PeerStoreFile(file, store.value, warn, limits)) : store;
  } catch (error) {
    return failure(`${path}: ${describeError(error)}: change that, or ${alternative}`);
  }
}

const writerLine = `# Process ${process.pid} writes here.\n`;
const writerPattern = /^# Process (\d+) writes here/m;
/** Contains `writerLine`. */
const headingBytesMax = 1_024;

const alternative = 'name another with --known-peers';

class PeerStoreFile implements PeerStore {
  readonly peers: readonly KnownPeer[];
  readonly messages: readonly StoredMessage[];
  /** The current peers, for the next time the file is replaced. */
  private readonly currentStore: InMemoryPeerStore;
  /** Undefined after a write error or `close`. */
  private file: number | undefined;
  private bytes = 0;
  /** The size and time of the last rewrite. Entries after this offset are newer. */
  private rewrittenBytes = 0;
  private rewrittenAtMs = 0;

  /** Throws if the file cannot be written. */
  constructor(
    private readonly path: string,
    { peers, messages }: PeerStore,
    private readonly warn: (line: string) => void,
    private readonly limits: Limits,
  ) {
    this.peers = peers;
    this.messages = messages;
    this.currentStore = new InMemoryPeerStore(limits, peers);
    this.replace(Buffer.from(messages.map(messageLine).join('')));
  }

  savePeer(peer: KnownPeer): void {
    this.currentStore.savePeer(peer);
    this.append(peerLine(peer));
  }

  removePeer(id: NodeId): void {
    this.currentStore.removePeer(id);
    this.append(removedPeerLine(id));
  }

  saveMessage(message: StoredMessage): void {
    this.append(messageLine(message));
  }

  close(): void {
    if (this.file !== undefined) closeSync(this.file);
    this.file = undefined;
  }

  private append(line: string): void {
    if (this.file === undefined) return;
    try {
      appendFileSync(this.file, line);
      this.bytes += line.length;
      if (this.isRewriteDue) this.rewrite(this.file);
    } catch (error) {
      this.close();
      const lost = 'new peers and messages will be forgotten when this peer ends';
      this.warn(`${this.path}: ${describeError(error)}: ${lost}`);
    }
  }

  /** Whether all messages from before the last rewrite can be removed. */
  private get isRewriteDue(): boolean {
    const { memoryFileBytesMax, messageWindowMs, clockSkewMs } = this.limits;
    // The author's clock may be ahead, and so may the clock that checks the age.
    const oldMs = messageWindowMs + 2 * clockSkewMs;
    const isFull = this.bytes - this.rewrittenBytes > memoryFileBytesMax / 3;
    return isFull || Date.now() - this.rewrittenAtMs > oldMs;
  }

  /** Removes old messages. The rest is copied without parsing, so that the peer is not blocked. */
  private rewrite(file: number): void {
    const found = statSync(this.path, { throwIfNoEntry: false });
    if (!isSameFile(found, fstatSync(file))) throw new Error('the file was removed or replaced');
    const recent = Buffer.allocUnsafe(this.bytes - this.rewrittenBytes);
    readSync(file, recent, 0, recent.length, this.rewrittenBytes);
    this.replace(recent);
    closeSync(file);
  }

  /** Writes a new file with the known peers and these lines, then renames it. */
  private replace(lines: Buffer): void {
    const temporaryPath = `${this.path}.new`;
    // It may be left over from a crash; a link must not be followed.
    rmSync(temporaryPath, { force: true });
    const file = openSync(temporaryPath, 'ax+', 0o600);
    try {
      const peers = this.currentStore.currentPeers.map(peerLine);
      appendFileSync(file, [peerStoreHeader, writerLine, ...peers].join(''));
      appendFileSync(file, lines);
      fsyncSync(file);
      renameSync(temporaryPath, this.path);
    } catch (error) {
      closeSync(file);
      throw error;
    }
    this.file = file;
    this.bytes = fstatSync(file).size;
    this.rewrittenBytes = this.bytes;
    this.rewrittenAtMs = Date.now();
  }
}

function readPeerStoreFile(path: string, limits: Limits): Result<InMemoryPeerStore, string> {
  const stats = statSync(path);
  if (!stats.isFile()) return failure(`${path}: this is not a file: ${alternative}`);
  if (stats.size > limits.memoryFileBytesMax) {
    return failure(`${path}: larger than ${limits.memoryFileBytesMax} bytes: ${alternative}`);
  }
  const text = toUtf8(readFileSync(path));
  const writer = Number(writerPattern.exec(text.toString('latin1', 0, headingBytesMax))?.[1]);
  if (hasFileOpen(writer, path)) {
    return failure(`${path}: process ${writer} is writing this file: stop it, or ${alternative}`);
  }
  const store = new InMemoryPeerStore(limits);
  const parsed = parsePeerStore(text, store);
  if (parsed.ok) return success(store.forNextRun(Date.now()));
  const { line, text: quoted, fix } = parsed.error;
  return failure(`${path}:${line}: ${JSON.stringify(quoted)} is not valid: ${fix}`);
}

/** Removes the system call that Node appends. */
function describeError(error: unknown): string {
  return (error as Error).message.replace(/, \w+( '.*')?$/, '');
}
