/** Formats of gossip: numbered messages with their author (A7), also without ports or signed. */

import { type Address, formatEndpoint, type NodeId } from '@hearsay/common/address';
import type { Message as DeliveredMessage } from '@hearsay/common/api';
import type { Fingerprint } from '@hearsay/common/fingerprint';
import { type LogRecord, wasRequested } from '@hearsay/common/log/records';
import { encode } from '@hearsay/common/protocol/codec';
import {
  formatTimestamp,
  type Message,
  timestampMs,
  timestampWithRun,
} from '@hearsay/common/protocol/message';
import { readSigned, type Signer } from '@hearsay/common/signatures';
import type { HashedMessage } from './seen-messages.js';

export interface OwnMessage {
  readonly self: Address;
  readonly number: number;
  readonly wallMs: number;
  /** Text that a user typed. */
  readonly text?: string | undefined;
  /** The run of the stream in which the message has its number, if it is in one. */
  readonly run?: number | undefined;
}

export interface MessageInfo {
  /** Timestamp of the message, by the author's clock. */
  readonly stampMs: number;
  readonly author?: NodeId;
  readonly isClassicSafe: boolean;
  /** Further fields for the log record. */
  readonly logFields?: { readonly sentAt?: string; readonly text?: string };
  /** This is present if the network demands signed messages. */
  readonly proof?: SignatureCheck;
}

export interface SignatureCheck {
  /** Fingerprint of the signing key; undefined if there is no signature. */
  readonly signer: Fingerprint | undefined;
  /** Verifies the signature, which is slow. */
  isGenuine(): boolean;
}

const noSignature: SignatureCheck = { signer: undefined, isGenuine: () => false };

export interface EncodedMessage {
  readonly message: string;
  readonly stampMs: number;
  readonly isClassicSafe: boolean;
}

export interface MessageFormat {
  /** Resolution of the timestamps. */
  readonly timestampStepMs: number;
  /** Undefined if the same text was sent so often that `isKnown` holds for each timestamp. */
  write(own: OwnMessage, isKnown: (text: string) => boolean): EncodedMessage | undefined;
  /** Undefined if the message has another format. @param text the message as it was received. */
  read(message: Message, text: string, wallMs: number): MessageInfo | undefined;
}

/** `ts:ip:port:GOSSIPn`, followed by the typed text. */
export const numberedFormat: MessageFormat = {
  timestampStepMs: 1,

  write({ self, number, wallMs, text, run }) {
    const timestamp = run === undefined ? formatTimestamp(wallMs) : timestampWithRun(wallMs, run);
    const message = encode({ kind: 'gossip', timestamp, ...self, number, isTitled: true, text });
    const stampMs = run === undefined ? wallMs : timestampMs(timestamp);
    return { message, stampMs, isClassicSafe: true };
  },

  read(message) {
    if (message.kind !== 'gossip') return undefined;
    const { timestamp, ip, port } = message;
    const author = formatEndpoint(ip, port);
    // Messages of three fields make a classic peer close its connection.
    return { stampMs: timestampMs(timestamp), author, isClassicSafe: port !== undefined };
  },
};

/** The assignment's `ts:ip:n`. It has no place for a text, so a text keeps the numbered format. */
export const literalFormat: MessageFormat = {
  timestampStepMs: numberedFormat.timestampStepMs,

  write(own, isKnown) {
    if (own.text !== undefined) return numberedFormat.write(own, isKnown);
    const { self, number, wallMs } = own;
    // Two peers at one IP may send the same number in the same millisecond. Their messages would
    // count as one, so the digits below the millisecond are those of the port.
    const timestamp = formatTimestamp(wallMs) + String(self.port).padStart(5, '0');
    const message = encode({ kind: 'gossip', timestamp, ip: self.ip, number, isTitled: false });
    return { message, stampMs: timestampMs(timestamp), isClassicSafe: true };
  },

  read(message, text, wallMs) {
    const info = numberedFormat.read(message, text, wallMs);
    // The user has chosen this format, so the classic programs of this network read it too.
    return info && { ...info, isClassicSafe: true };
  },
};

/** The numbered format, followed by a signature. @param read can be replaced by a cache. */
export function signedFormat(signer: Signer, read = readSigned): MessageFormat {
  return {
    timestampStepMs: numberedFormat.timestampStepMs,

    write(own, isKnown) {
      const encoded = numberedFormat.write(own, isKnown) as EncodedMessage;
      return { ...encoded, message: encoded.message + signer.sign(encoded.message) };
    },

    read(message, whole, wallMs) {
      const info = numberedFormat.read(message, whole, wallMs);
      if (info === undefined) return undefined;
      const signedText = read(whole);
      if (signedText === undefined) return { ...info, proof: noSignature };
      const typed = typedPattern.exec(signedText.text)?.[1];
      return {
        ...info,
        proof: signedText,
        ...(typed !== undefined && { logFields: { text: typed } }),
      };
    },
  };
}

const typedPattern = /:GOSSIP\d+:(.*)$/s;

/** The text that the author has given to a message, without header and signature. */
function typedTextOf(message: Message, { logFields, proof }: MessageInfo): string {
  const isNumbered = message.kind === 'gossip' && proof === undefined;
  return (isNumbered ? message.text : logFields?.text) ?? '';
}

/** A received message as the library hands it to a program. */
export function forProgram(
  { hash: id }: HashedMessage,
  message: Message,
  info: MessageInfo,
  author: NodeId | undefined,
  receivedFrom: string,
): DeliveredMessage {
  const text = typedTextOf(message, info);
  return { text, author, receivedFrom, sentAt: info.stampMs, id, signer: info.proof?.signer };
}

/** The log record of a new message, with the further fields of its format. */
export function receivedRecord(
  { text, hash }: HashedMessage,
  { logFields, proof }: MessageInfo,
  from: string,
  isRequested: boolean,
): LogRecord {
  const record = { event: 'gossip-received', message: text, hash, from } as const;
  const signer = proof?.signer;
  const isPlain = logFields === undefined && signer === undefined && !isRequested;
  if (isPlain) return record;
  const requested = isRequested && { [wasRequested]: true };
  return { ...record, ...logFields, ...(signer && { signer }), ...requested };
}

const digitNine = 0x39;

/** Gossip begins with its time, and most other messages begin with a letter. */
export function mayBeGossip(text: string): boolean {
  return text.charCodeAt(0) <= digitNine;
}
