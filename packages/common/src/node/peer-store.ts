/**
 * What a peer remembers for its next run: known peers with their keys, and the messages it has
 * seen, so that an old message is not accepted as new. Stored in a file, or in memory for
 * simulations.
 */
import { type NodeId, parseNodeId } from '../address.js';
import { type Fingerprint, isFingerprint } from '../fingerprint.js';
import { LIMITS, type Limits } from '../limits.js';
import { formatTimestamp, timestampMs } from '../protocol/message.js';
import { failure, type LineProblem, type Result, success } from '../result.js';

export interface KnownPeer {
  readonly id: NodeId;
  /** Undefined if the key was never seen because the connection was not encrypted. */
  readonly fingerprint?: Fingerprint | undefined;
}

/** A message that was received or created. */
export interface StoredMessage {
  /** SHA-256 of the text, hexadecimal. */
  readonly hash: string;
  /** The message's own timestamp in ms since the epoch. */
  readonly stampMs: number;
}

/** Saves each change at once. Methods never throw; a store that cannot be written logs it. */
export interface PeerStore {
  /** The peers known when this run began, oldest first. */
  readonly peers: readonly KnownPeer[];
  /** The messages seen before this run. */
  readonly messages: readonly StoredMessage[];
  /** Adds a peer or replaces the entry with the same ID. */
  savePeer(peer: KnownPeer): void;
  removePeer(id: NodeId): void;
  saveMessage(message: StoredMessage): void;
}

/**
 * When it is full, new peers are ignored: replacing a known peer would lose its key. Of the
 * messages, the newest are kept.
 */
export class InMemoryPeerStore implements PeerStore {
  private readonly peersById: Map<NodeId, KnownPeer>;
  private allMessages: StoredMessage[];

  constructor(
    private readonly limits: Limits,
    readonly peers: readonly KnownPeer[] = [],
    readonly messages: readonly StoredMessage[] = [],
  ) {
    this.peersById = new Map(peers.map((peer) => [peer.id, peer]));
    this.allMessages = [...messages];
  }

  get currentPeers(): readonly KnownPeer[] {
    return [...this.peersById.values()];
  }

  savePeer(peer: KnownPeer): void {
    const hasRoom = this.peersById.size < this.limits.rememberedPeersMax;
    if (hasRoom || this.peersById.has(peer.id)) this.peersById.set(peer.id, peer);
  }

  removePeer(id: NodeId): void {
    this.peersById.delete(id);
  }

  saveMessage(message: StoredMessage): void {
    this.allMessages.push(message);
    // Trimming at twice the limit avoids moving the whole array for each message.
    if (this.allMessages.length >= 2 * this.limits.rememberedMessagesMax)
      this.allMessages = this.newestMessages();
  }

  /** The store as the next run would load it, without messages that are too old to be accepted. */
  forNextRun(wallMs: number): InMemoryPeerStore {
    const { messageWindowMs, clockSkewMs } = this.limits;
    const oldestMs = wallMs - messageWindowMs - clockSkewMs;
    const messages = this.newestMessages().filter(({ stampMs }) => stampMs >= oldestMs);
    return new InMemoryPeerStore(this.limits, this.currentPeers, messages);
  }

  private newestMessages(): StoredMessage[] {
    return this.allMessages.slice(-this.limits.rememberedMessagesMax);
  }
}

const headerLine =
  '# What a Hearsay peer remembers: whom it has met, and which messages it has heard.';

/** The first lines of the file. The first line identifies the format. */
export const peerStoreHeader = `${headerLine}
# Stop the peer before you edit this. To forget a peer, delete the line with its address and
# the fingerprint of its key. Comments are not kept.
`;

const messagePattern = /^heard ([0-9a-f]{64}) (\d{1,12}\.\d{3})$/;
const lineFix = 'write "peer IP:port FINGERPRINT", or delete this line';

/** These functions format one line each, with its line end. */
export function peerLine({ id, fingerprint }: KnownPeer): string {
  return fingerprint === undefined ? `peer ${id}\n` : `peer ${id} ${fingerprint}\n`;
}

export function removedPeerLine(id: KnownPeer['id']): string {
  return `forgotten ${id}\n`;
}

export function messageLine({ hash, stampMs }: StoredMessage): string {
  return `heard ${hash} ${formatTimestamp(stampMs)}\n`;
}

/**
 * Parses a file and saves its entries to a store. Later lines override earlier ones. Never throws.
 */
export function parsePeerStore(text: Buffer, store: PeerStore): Result<undefined, LineProblem> {
  for (let start = 0, number = 1; start < text.length; number += 1) {
    const lineEnd = text.indexOf('\n', start);
    const end = lineEnd < 0 ? text.length : lineEnd;
    // Decoding each line separately: a substring would keep the whole file in memory.
    const line = text.toString('utf8', start, end).trim();
    start = end + 1;
    if (number === 1 ? line === headerLine : parsePeerStoreLine(line, lineEnd >= 0, store))
      continue;
    const fix = number === 1 ? 'this is not a known-peers file; name another' : lineFix;
    return failure({ line: number, text: line.slice(0, LIMITS.quotedCharactersMax), fix });
  }
  return success(undefined);
}

/** Returns false if the line is invalid. */
function parsePeerStoreLine(line: string, isEnded: boolean, store: PeerStore): boolean {
  const [, hash, timestamp] = messagePattern.exec(line) ?? [];
  if (hash !== undefined && timestamp !== undefined) {
    if (isEnded) store.saveMessage({ hash, stampMs: timestampMs(timestamp) });
    return true;
  }
  if (line === '' || line.startsWith('#')) return true;
  const [kind, subject = '', detail, ...more] = line.split(' ');
  // A crash can cut the last line: `…:80` may be the beginning of `…:8081`. A line with a complete
  // fingerprint is valid, since some editors omit the last line end.
  if (!isEnded && !isFingerprint(detail ?? '')) return true;
  const id = parseNodeId(subject);
  if (id === undefined || more.length > 0) return false;
  if (kind === 'forgotten' && detail === undefined) store.removePeer(id);
  else if (kind !== 'peer') return false;
  else if (detail === undefined) store.savePeer({ id });
  else if (isFingerprint(detail)) store.savePeer({ id, fingerprint: detail });
  else return false;
  return true;
}
