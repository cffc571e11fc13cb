/**
 * The messages between seeds that decide by majority. Each seed dials each other one. It sends
 * votes, certificates and digests over that connection, and gets the answers there. So unsigned
 * messages that need trust come only from an address of config.txt.
 *
 * - The greeting `Dead Node:0.0.0.0:1:timestamp:ip:port:Hearsay/1` comes first, without a line end.
 *   The answer is `Voter Key:fingerprint`, or `Voter Key Refused` if TLS shows a changed key.
 * - `Vote:ip:port:kind:step:round` ends with a signature, and gets no answer. The round must be
 *   within `clockSkewMs` of the receiver's clock.
 * - `Certificate:ip:port:kind:step:round` ends with the signature of each vote. The receiver
 *   acknowledges a valid removal with `Removal Held:ip:port:step`. It asks for new votes with
 *   `Renewal Request:ip:port` if too few signatures are from keys that it accepts, for example
 *   because seeds have restarted with new keys.
 * - `Digest:sums` has one hexadecimal checksum for each bucket of listed peers. The answer
 *   `Differences:buckets` requests the certificates in those buckets. Let H be the first 32 bits of
 *   a text's SHA-256. A peer belongs to the bucket H(`ip:port`) modulo `digestBuckets`, and a
 *   bucket's checksum is the XOR of H(`ip:port:step`) over its peers.
 */
import { type Address, type NodeId, parseNodeId } from '@hearsay/common/address';
import { type Fingerprint, isFingerprint } from '@hearsay/common/fingerprint';
import { encode, itemsOf } from '@hearsay/common/protocol/codec';
import { type DeadNodeMessage, deadReport } from '@hearsay/common/protocol/message';

export type PeerKind = 'hearsay' | 'classic';

/** What a seed signs: in this round, its own probe found the peer as the step says. */
export interface Statement {
  readonly peer: NodeId;
  readonly peerKind: PeerKind;
  /** An odd step says that the peer answers and is listed, an even one that it is removed. */
  readonly step: number;
  /** The second since the epoch in which the round was opened. */
  readonly round: number;
}

export interface SignedStatement extends Statement {
  /** Each is a suffix that signs {@link statementText}. A vote has one. */
  readonly signatures: readonly string[];
}

/** What a seed sends over a connection that it has dialed. */
type VotingRequest =
  | ({ readonly kind: 'vote' | 'certificate' } & SignedStatement)
  | { readonly kind: 'digest'; readonly sums: readonly string[] };

/** What a seed answers over a connection that another seed has dialed. */
export type VotingAnswer =
  | { readonly kind: 'key'; readonly key: Fingerprint }
  | { readonly kind: 'key-refusal' }
  | { readonly kind: 'differences'; readonly buckets: readonly number[] }
  | { readonly kind: 'removal-held'; readonly peer: NodeId; readonly step: number }
  | { readonly kind: 'renewal-request'; readonly peer: NodeId };

/** The listed peers are compared in this many parts. */
export const digestBuckets = 64;

const endpoint = String.raw`([\d.]+:\d+|\[[^\]]*\]:\d+)`;
const signature = String.raw`:Signed:[\w-]{43}:[\w-]{86}`;
const statementPattern = new RegExp(
  String.raw`^(Vote|Certificate):${endpoint}:(hearsay|classic):([1-9]\d{0,14}):([1-9]\d{0,11})` +
    `((?:${signature})+)$`,
);
const digestPattern = new RegExp(`^Digest:[0-9a-f]{8}(?:,[0-9a-f]{8}){${digestBuckets - 1}}$`);
const differencesPattern = /^Differences:(\d\d?(?:,\d\d?)*)?$/;
const heldPattern = new RegExp(String.raw`^Removal Held:${endpoint}:(\d{1,15})$`);
const renewalPattern = new RegExp(`^Renewal Request:${endpoint}$`);
const keyRefusalText = 'Voter Key Refused';
const signatureBytes = ':Signed::'.length + 43 + 86;

export function isListing(step: number): boolean {
  return step % 2 === 1;
}

/** The text that is signed. With a signature appended it is a vote. */
export function statementText({ peer, peerKind, step, round }: Statement): string {
  return `Vote:${peer}:${peerKind}:${step}:${round}`;
}

export function certificateText(certificate: SignedStatement): string {
  const fields = statementText(certificate).slice('Vote'.length);
  return `Certificate${fields}${certificate.signatures.join('')}`;
}

/** The bytes that the signatures of all seeds add to a message. */
export function signaturesBytesMax(seedCount: number): number {
  return seedCount * signatureBytes;
}

/** Returns undefined if the text is no request. Never throws. */
export function decodeRequest(text: string): VotingRequest | undefined {
  if (digestPattern.test(text))
    return { kind: 'digest', sums: itemsOf(text.slice('Digest:'.length)) };
  const [, title, peer = '', peerKind, step, round, rest = ''] = statementPattern.exec(text) ?? [];
  const signatures = rest.split(/(?=:Signed:)/);
  if (!isNodeId(peer) || (title === 'Vote' && signatures.length > 1)) return undefined;
  return {
    kind: title === 'Vote' ? 'vote' : 'certificate',
    peer,
    peerKind: peerKind as PeerKind,
    step: Number(step),
    round: Number(round),
    signatures,
  };
}

/** Returns undefined if the text is no answer. Never throws. */
export function decodeAnswer(text: string): VotingAnswer | undefined {
  const key = text.slice('Voter Key:'.length);
  if (text.startsWith('Voter Key:') && isFingerprint(key)) return { kind: 'key', key };
  if (text === keyRefusalText) return { kind: 'key-refusal' };
  if (differencesPattern.test(text))
    return { kind: 'differences', buckets: itemsOf(text.slice('Differences:'.length)).map(Number) };
  const [, peer = '', step] = heldPattern.exec(text) ?? renewalPattern.exec(text) ?? [];
  if (!isNodeId(peer)) return undefined;
  return step === undefined
    ? { kind: 'renewal-request', peer }
    : { kind: 'removal-held', peer, step: Number(step) };
}

export function encodeAnswer(answer: VotingAnswer): string {
  switch (answer.kind) {
    case 'key':
      return `Voter Key:${answer.key}`;
    case 'key-refusal':
      return keyRefusalText;
    case 'differences':
      return `Differences:${answer.buckets.join(',')}`;
    case 'removal-held':
      return `Removal Held:${answer.peer}:${answer.step}`;
    case 'renewal-request':
      return `Renewal Request:${answer.peer}`;
  }
}

export function digestText(sums: readonly string[]): string {
  return `Digest:${sums.join(',')}`;
}

/**
 * The first message to another seed is a dead report about an address that no peer has. A classic
 * seed would take any other text for a registration.
 */
export function greetingText(self: Address, wallMs: number): string {
  return encode({ ...deadReport(noPeer, self, wallMs), isTagged: true });
}

export function isGreeting({ ip, port, isTagged }: DeadNodeMessage): boolean {
  return isTagged && ip === noPeer.ip && port === noPeer.port;
}

const noPeer: Address = { ip: '0.0.0.0', port: 1 };

/** Only one spelling of an address can be signed, or one peer could be listed twice. */
export function isNodeId(text: string): boolean {
  return parseNodeId(text) === text;
}
