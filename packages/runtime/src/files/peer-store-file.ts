/**
 * Stores known peers and seen messages in a file. Each entry is appended synchronously (about 5
 * µs), so killing the process loses nothing. From time to time the file is replaced by a new one
 * without outdated entries.
 */
import { appendFileSync, closeSync, fstatSync, openSync, readSync } from 'node:fs';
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
import { isHeld } from '../system/files.js';
import { realTime } from '../system/real-time.js';
import {
  checkSameFile,
  describeProblem,
  readJournal,
  replaceJournal,
  runningWriterOf,
} from './journal-file.js';
import { describeError } from './system-error.js';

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
    const found = readJournal(path, limits.knownPeersFileBytesMax, alternative);
    if (!found.ok) return found;
    const { path: file, text = Buffer.alloc(0) } = found.value;
    const writer = runningWriterOf(found.value);
    if (writer !== undefined)
      return failure(`${file}: process ${writer} is writing this file: stop it, or ${alternative}`);
    const store = new InMemoryPeerStore(limits);
    const parsed = parsePeerStore(text, store);
    if (!parsed.ok) return failure(describeProblem(file, parsed.error));
    return success(new PeerStoreFile(file, store.forNextRun(realTime.wallMs()), warn, limits));
  } catch (error) {
    return failure(`${path}: ${describeError(error)}: change that, or ${alternative}`);
  }
}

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
    const { messageWindowMs, clockSkewMs } = this.limits;
    // The author's clock may be ahead, and so may the clock that checks the age.
    const oldMs = messageWindowMs + 2 * clockSkewMs;
    return this.isFull || realTime.wallMs() - this.rewrittenAtMs > oldMs;
  }

  private get isFull(): boolean {
    return this.bytes - this.rewrittenBytes > this.limits.knownPeersFileBytesMax / 3;
  }

  /** Removes old messages. The rest is copied without parsing, so that the peer is not blocked. */
  private rewrite(file: number): void {
    checkSameFile(this.path, file);
    const recent = Buffer.allocUnsafe(this.bytes - this.rewrittenBytes);
    readSync(file, recent, 0, recent.length, this.rewrittenBytes);
    try {
      this.replace(recent);
    } catch (error) {
      if (!isHeld(error) || this.isFull) throw error;
      // Another program keeps the file open, so the old file serves until the next rewrite.
      this.file ??= openSync(this.path, 'a+');
      this.rewrittenAtMs = realTime.wallMs();
    }
  }

  /** Writes a new file with the known peers and these lines, then renames it. */
  private replace(lines: Buffer): void {
    const peers = this.currentStore.currentPeers.map(peerLine).join('');
    const file = replaceJournal(this.path, () => this.close(), peerStoreHeader, peers, lines);
    this.file = file;
    this.bytes = fstatSync(file).size;
    this.rewrittenBytes = this.bytes;
    this.rewrittenAtMs = realTime.wallMs();
  }
}
