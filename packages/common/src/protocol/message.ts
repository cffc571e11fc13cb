/**
 * The messages of the network. Their texts are those of most public programs of the assignment;
 * docs/reference/protocol.md compares them with the assignment.
 *
 * Timestamps are kept as text, because a reply must repeat them exactly.
 */

import type { Address, NodeId } from '../address.js';
import type { Fingerprint } from '../fingerprint.js';
import type { ConnectRefusal } from '../reasons.js';

/** `1700000000.123`: seconds since the epoch, as received. */
export type Timestamp = string;

export type Message =
  /** peer → seed, `ip:port`: register this peer and send the list. Idempotent. */
  | { readonly kind: 'register'; readonly peer: Address; readonly isTagged: boolean }
  /** seed → peer, `a:1,b:2,me:3`: the list, with the receiver last. */
  | { readonly kind: 'peer-list'; readonly peers: readonly NodeId[] }
  /** peer → peer, `New Connect Request From:ip:port`: become neighbors. */
  | { readonly kind: 'connect-request'; readonly from: Address; readonly isTagged: boolean }
  /** `New Connect Accepted` */
  | { readonly kind: 'connect-accepted' }
  /** `New Connect Refused:reason`, only to Hearsay peers; for others the connection is closed. */
  | { readonly kind: 'connect-refused'; readonly reason: ConnectRefusal }
  /** `Liveness Request:ts:ip:port`; classic programs may omit the port. */
  | LivenessRequest
  /** `Liveness Reply:ts:ip:port:myip:myport`: repeats the request's fields; ports may be absent. */
  | LivenessReply
  /** `ts:ip:port:GOSSIPn` and its variants; forwarded byte for byte. */
  | GossipMessage
  /** `DD/MM/YYYY HH:MM:SStext`, in networks that gossip by datagram. */
  | DatedGossip
  /** peer → seed, `Dead Node:ip:port:ts:reporterip:reporterport`; ports may be absent. */
  | DeadNodeMessage
  /** `Extensions:name,name`: what this node supports beyond version 1. */
  | { readonly kind: 'extensions'; readonly names: readonly string[] }
  /** `Compare:from:to:prefix:sums` and `Holding:from:to:prefix:ids`, for the extension `repair`. */
  | RangeChecksums
  | RangeContents
  /** `Offered:ids`: the sender has these messages. `Wanted:ids`: send these messages. */
  | { readonly kind: 'offered' | 'wanted'; readonly ids: readonly MessageId[] }
  /** `Liveness Inquiry:ip:port`, with TLS followed by `:fingerprint`: is that node alive? */
  | LivenessInquiry
  /** `Liveness Testimony:ip:port`: it is. `Liveness Silence:ip:port`: it does not answer. */
  | { readonly kind: 'liveness-testimony' | 'liveness-silence'; readonly of: Address };

/** The first 64 bits of a message's SHA-256, hexadecimal. */
export type MessageId = string;

export const messageIdDigits = 16;

/** A checksum has 32 bits and is written in hexadecimal. */
export const checksumDigits = 8;

export function messageIdOf(hash: string): MessageId {
  return hash.slice(0, messageIdDigits);
}

/** Messages created from `from` until before `to` whose IDs begin with `prefix`. */
export interface MessageRange {
  readonly from: Timestamp;
  readonly to: Timestamp;
  /** The prefix is hexadecimal, and may be empty. */
  readonly prefix: string;
}

/** One checksum of the IDs for each of the 16 next digits. Equal checksums mean equal messages. */
export interface RangeChecksums extends MessageRange {
  readonly kind: 'compare';
  readonly sums: readonly string[];
}

/** The IDs of all messages that a peer has in a range. */
export interface RangeContents extends MessageRange {
  readonly kind: 'holding';
  readonly ids: readonly MessageId[];
}

/** Asks whether the receiver is alive (A10). */
export interface LivenessRequest {
  readonly kind: 'liveness-request';
  readonly timestamp: Timestamp;
  readonly ip: string;
  readonly port?: number | undefined;
}

/** Repeats the fields of a request, and adds the responder's address. */
export interface LivenessReply extends Omit<LivenessRequest, 'kind'> {
  readonly kind: 'liveness-reply';
  readonly ownIp: string;
  readonly ownPort?: number | undefined;
}

/** Asks a neighbor to probe another node (A16). */
export interface LivenessInquiry {
  readonly kind: 'liveness-inquiry';
  readonly of: Address;
  /** The key that must answer there. */
  readonly fingerprint?: Fingerprint | undefined;
}

/** A message for all peers: its timestamp, author and number (A7). */
export interface GossipMessage {
  readonly kind: 'gossip';
  readonly timestamp: Timestamp;
  readonly ip: string;
  /** Absent in the assignment's short form `ts:ip:n`. */
  readonly port?: number | undefined;
  readonly number: number;
  /** Whether the number is written as `GOSSIPn`, which classic programs require. */
  readonly isTitled: boolean;
  /** Text typed by a user. */
  readonly text?: string | undefined;
}

/** A message for all peers in the format of the classic datagram program. */
export interface DatedGossip {
  readonly kind: 'dated-gossip';
  /** `20/12/2026 18:53:21`, in the author's time zone. */
  readonly sentAt: string;
  /** Follows the time without a separator. */
  readonly text: string;
}

/** Reports a dead peer, with the reporter's address (A11). */
export interface DeadNodeMessage {
  readonly kind: 'dead-node';
  /** Whether a seed has accepted and forwarded this report; then others do not forward it again. */
  readonly isForwarded: boolean;
  readonly ip: string;
  readonly port?: number | undefined;
  readonly timestamp: Timestamp;
  readonly reporterIp: string;
  readonly reporterPort?: number | undefined;
  /**
   * Whether it ends with {@link hearsayTag}: then a seed sent it, which does not know yet whether
   * the receiver is a Hearsay seed.
   */
  readonly isTagged: boolean;
}

/** The value of `--format`. */
export type WireFormat = 'ports' | 'literal';

/** The assignment's literal messages name a node by its IP alone. */
export function nameIn(format: WireFormat, address: Address): { ip: string; port?: number } {
  return format === 'literal' ? { ip: address.ip } : address;
}

/** A report as its first sender writes it. */
export function deadReport(dead: Address, reporter: Address, wallMs: number): DeadNodeMessage {
  const by = { reporterIp: reporter.ip, reporterPort: reporter.port };
  const timestamp = formatTimestamp(wallMs);
  return { kind: 'dead-node', ...dead, timestamp, ...by, isForwarded: false, isTagged: false };
}

/** Added to a Hearsay node's first message to a node of unknown kind. */
export const hearsayTag = 'Hearsay/1';

/** Offered by a seed with `--decide majority`, right before a registration's first list (A16). */
export const majorityExtension = 'majority';

/** Sent before a list by a peer that is asked like a seed, but must not be taken for one. */
export const noSeedExtension = 'no-seed';

/** A message that ends with the tag is complete without a line end. */
export function endsWithTag(text: string): boolean {
  return text.endsWith(`:${hearsayTag}`);
}

/** Always has decimals, so that a timestamp cannot be mistaken for a port. */
export function formatTimestamp(wallMs: number): Timestamp {
  return (wallMs / 1_000).toFixed(3);
}

/** Milliseconds since the epoch. */
export function timestampMs(timestamp: Timestamp): number {
  return Number(timestamp) * 1_000;
}

/** The assignment's gossip has no field for a stream's run, so the run follows the milliseconds. */
export function timestampWithRun(wallMs: number, run: number): Timestamp {
  return formatTimestamp(wallMs) + String(run).padStart(6, '0');
}
