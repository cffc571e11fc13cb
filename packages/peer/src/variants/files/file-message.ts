/**
 * The datagrams of nodes that share files: one msgpack map each. A request has a `msgid`, which the
 * answer repeats as `replyto`. The field names are those of the classic programs (system 4 of the
 * requirements), so any msgpack client can use them.
 *
 * Optional fields are Hearsay's own, for files larger than one datagram and for searches that are
 * forwarded. Clients that do not use them never receive them.
 *
 * A map is never valid UTF-8, so text datagrams (udp/datagram.ts) can use the same port.
 */

import { type Address, parseIp, portMax } from '@hearsay/common/address';
import { isBytes } from '@hearsay/common/bytes';
import { type Fields, isObject } from '@hearsay/common/json';
import { attempt, failure, type Result, success } from '@hearsay/common/result';
import { decode, Encoder } from '@msgpack/msgpack';
import { fieldBytes, isPlausibleMsgpack } from './msgpack-scan.js';

/** Chosen by the client and returned unchanged. */
export type RequestId = string | number | bigint | Uint8Array | RawMsgpack;

/**
 * A value kept as the received bytes, because encoding it again would change them: invalid UTF-8
 * from old libraries, 64-bit integers, floats, arrays and so on.
 */
export class RawMsgpack {
  /** @param value the decoded ID, or the bytes of invalid UTF-8; undefined for other types. */
  constructor(
    readonly bytes: Uint8Array,
    readonly value: Exclude<RequestId, RawMsgpack> | undefined,
  ) {}
}

export type FileRequest =
  | { readonly msgtype: 'ping'; readonly msgid: RequestId }
  | { readonly msgtype: 'getpeerlist'; readonly msgid: RequestId }
  | SearchRequest
  | FileBlockRequest;

export interface SearchRequest {
  readonly msgtype: 'search';
  readonly msgid: RequestId;
  readonly filename: string;
  /** Constant while the search is forwarded, so that each node handles it once. */
  readonly searchid?: string | undefined;
  /** How many more times the search may be forwarded. */
  readonly hops?: number | undefined;
}

/** Requests a file, or one block of it if `offset` is set. */
export interface FileBlockRequest {
  readonly msgtype: 'getfile';
  readonly msgid: RequestId;
  readonly filename: string;
  readonly offset?: number | undefined;
  /** Bytes before base64 encoding; 0 requests only the file's size and hash. */
  readonly length?: number | undefined;
  /** Received from the provider: proves that the client can receive at its address. */
  readonly token?: string | undefined;
  /** Whether the client accepts bytes instead of base64. */
  readonly binary?: boolean | undefined;
  /** The expected version; blocks of another version are useless. */
  readonly sha256?: string | undefined;
}

export type FileReply =
  | { readonly msgtype: 'pong'; readonly replyto: RequestId }
  | {
      readonly msgtype: 'peerlist';
      readonly replyto: RequestId;
      readonly peers: readonly Address[];
    }
  | { readonly msgtype: 'searchresult'; readonly replyto: RequestId; readonly atpeer: Address }
  | FileBlock;

export interface FileBlock {
  readonly msgtype: 'filecontents';
  readonly replyto: RequestId;
  /** Sent as base64, unless the client accepts bytes. */
  readonly filecontents: Uint8Array;
  /** The block's position; absent if this is the whole file. */
  readonly offset?: number | undefined;
  /** Bytes of the whole file. */
  readonly size?: number | undefined;
  /** SHA-256 of the whole file, hexadecimal; absent until it has been computed. */
  readonly sha256?: string | undefined;
  /** The client returns it with its next request. */
  readonly token?: string | undefined;
  /** Why there is no content. */
  readonly error?: string | undefined;
}

export type FileMessage = FileRequest | FileReply;

/** Maximum length of a received `msgid` or `token`, in bytes or characters. */
const idLengthMax = 64;
/** Maximum encoded size of a `msgid` of any type. */
const idBytesMax = 4 * idLengthMax;
/** Four times the usual limit of file systems for one path component. */
const fileNameCharactersMax = 1_020;
/** Maximum number of list items, map fields, and nested lists and maps. */
const entriesMax = 4_096;

const decoderOptions = {
  useBigInt64: true,
  maxArrayLength: entriesMax,
  maxMapLength: entriesMax,
  maxExtLength: idLengthMax,
};

/** Shared, with a buffer that fits any datagram, so that it never grows. */
let encoder: Encoder | undefined;

/** Whether the first bytes are those of a msgpack map. */
export function isFileMessage([first = 0, second = 0]: Uint8Array): boolean {
  const isLongMap = (first === 0xde || first === 0xdf) && (second & 0xc0) !== 0x80;
  return (first & 0xf0) === 0x80 || isLongMap;
}

/**
 * Encodes a message.
 * @param isBinary whether the client accepts bytes instead of base64.
 */
export function encodeFileMessage(message: FileMessage, isBinary = false): Uint8Array {
  return new Uint8Array(encodeToSharedBuffer(message, isBinary));
}

/** Like `encodeFileMessage`, without copying: the next call overwrites this buffer. */
export function encodeToSharedBuffer(message: FileMessage, isBinary = false): Uint8Array {
  // Only a peer that shares files has to load msgpack.
  encoder ??= new Encoder({ useBigInt64: true, ignoreUndefined: true, initialBufferSize: 65_536 });
  if (!('replyto' in message && message.replyto instanceof RawMsgpack)) {
    return encoder.encodeSharedRef(toWireFields(message, isBinary));
  }
  const { bytes } = message.replyto;
  const others = encoder.encodeSharedRef({
    ...toWireFields(message, isBinary),
    replyto: undefined,
  });
  // The first byte is the number of fields, at most 15.
  const head = Buffer.of((others[0] as number) + 1);
  return Buffer.concat([head, encodeAside('replyto'), bytes, others.subarray(1)]);
}

/** Separate from `encoder`, whose buffer may hold a datagram that is still being sent. */
let idEncoder: Encoder | undefined;

function encodeAside(value: unknown): Uint8Array {
  idEncoder ??= new Encoder({ useBigInt64: true });
  return idEncoder.encodeSharedRef(value);
}

function toWireFields(message: FileMessage, isBinary: boolean): object {
  switch (message.msgtype) {
    case 'peerlist':
      return { ...message, peers: message.peers.map(toPair) };
    case 'searchresult':
      return { ...message, atpeer: toPair(message.atpeer) };
    case 'filecontents': {
      const { buffer, byteOffset, byteLength } = message.filecontents;
      const filecontents = isBinary
        ? message.filecontents
        : Buffer.from(buffer, byteOffset, byteLength).toString('base64');
      const { offset, size } = message;
      return { ...message, filecontents, offset: toWireInteger(offset), size: toWireInteger(size) };
    }
    case 'getfile':
      return { ...message, offset: toWireInteger(message.offset) };
    default:
      return message;
  }
}

/**
 * The library encodes numbers above 32 bits as floats, which other languages do not accept as
 * integers.
 */
function toWireInteger(number: number | undefined): number | bigint | undefined {
  return number === undefined || number < 2 ** 32 ? number : BigInt(number);
}

function toPair({ ip, port }: Address): readonly [string, number] {
  return [ip, port];
}

/** Decodes a datagram. The error is a short reason. Never throws. */
export function decodeFileMessage(bytes: Uint8Array): Result<FileMessage, string> {
  const isPlausible = isPlausibleMsgpack(bytes, entriesMax);
  const fields = isPlausible ? attempt(() => decode(bytes, decoderOptions)) : undefined;
  if (fields === undefined) return failure('not msgpack');
  if (!isObject(fields)) return failure('not a map');
  const { msgtype } = fields;
  switch (msgtype) {
    case 'ping':
    case 'getpeerlist':
    case 'search':
    case 'getfile': {
      const msgid = parseRequestId(fields, 'msgid', bytes);
      if (msgid === undefined) return failure(`${msgtype} without a msgid`);
      return requestOf(msgtype, fields, msgid);
    }
    case 'pong':
    case 'peerlist':
    case 'searchresult':
    case 'filecontents': {
      const replyto = plainId(fields.replyto) ?? parseRequestId(fields, 'replyto', bytes);
      if (replyto === undefined) return failure(`${msgtype} without a replyto`);
      return replyOf(msgtype, fields, replyto);
    }
    default:
      return failure('unknown msgtype');
  }
}

function requestOf(
  msgtype: FileRequest['msgtype'],
  fields: Fields,
  msgid: RequestId,
): Result<FileRequest, string> {
  if (msgtype === 'ping' || msgtype === 'getpeerlist') return success({ msgtype, msgid });
  const { filename } = fields;
  const isName = typeof filename === 'string' && filename.length <= fileNameCharactersMax;
  if (!isName || filename === '') return failure(`${msgtype} without a filename`);
  if (msgtype === 'search') {
    const searchid = parseShortText(fields.searchid);
    return success({ msgtype, msgid, filename, searchid, hops: parseCount(fields.hops) });
  }
  return success({
    msgtype,
    msgid,
    filename,
    offset: parseCount(fields.offset),
    length: parseCount(fields.length),
    token: parseShortText(fields.token),
    binary: fields.binary === true,
    sha256: parseSha256(fields.sha256),
  });
}

function replyOf(
  msgtype: FileReply['msgtype'],
  fields: Fields,
  replyto: RequestId,
): Result<FileReply, string> {
  switch (msgtype) {
    case 'pong':
      return success({ msgtype, replyto });
    case 'peerlist': {
      const { peers } = fields;
      if (!Array.isArray(peers)) return failure('peerlist without peers');
      const known = peers.map(parsePair).filter((peer) => peer !== undefined);
      return success({ msgtype, replyto, peers: known });
    }
    case 'searchresult': {
      const atpeer = parsePair(fields.atpeer);
      if (atpeer === undefined) return failure('searchresult without atpeer');
      return success({ msgtype, replyto, atpeer });
    }
    case 'filecontents': {
      const size = parseCount(fields.size);
      const filecontents = contentsOf(fields.filecontents, size === undefined);
      if (filecontents === undefined) return failure('filecontents without contents');
      return success({
        msgtype,
        replyto,
        filecontents,
        size,
        offset: parseCount(fields.offset),
        sha256: parseSha256(fields.sha256),
        token: parseShortText(fields.token),
        error: parseShortText(fields.error),
      });
    }
  }
}

/**
 * Returns the ID in the form in which an answer must repeat it. That is the decoded value if it
 * encodes to the same bytes again, and otherwise the received bytes.
 */
function parseRequestId(
  fields: Fields,
  key: 'msgid' | 'replyto',
  datagram: Uint8Array,
): RequestId | undefined {
  const value = fields[key];
  const received = fieldBytes(datagram, key);
  const isLong = (typeof value === 'string' || isBytes(value)) && !isShortEnough(value);
  if (received === undefined || received.length > idBytesMax || isLong) return undefined;
  const id = hasLostBytes(value) ? bytesOfText(received) : plainId(value);
  const isCanonical = id !== undefined && Buffer.compare(encodeAside(id), received) === 0;
  return isCanonical ? id : new RawMsgpack(new Uint8Array(received), id);
}

function plainId(value: unknown): Exclude<RequestId, RawMsgpack> | undefined {
  if (typeof value === 'number' || typeof value === 'bigint') return value;
  // A copy, since the original would keep the whole datagram in memory.
  if (isBytes(value)) return isShortEnough(value) ? new Uint8Array(value) : undefined;
  return hasLostBytes(value) ? undefined : parseShortText(value);
}

/** The library replaces invalid UTF-8, so different IDs can become the same text. */
function hasLostBytes(value: unknown): boolean {
  return typeof value === 'string' && value.includes('\ufffd');
}

/** The content of an encoded text. Its header has 2, 3 or 5 bytes in the long forms, or else 1. */
function bytesOfText(encoded: Uint8Array): Uint8Array {
  const headerBytes = [2, 3, 5][(encoded[0] ?? 0) - 0xd9] ?? 1;
  return new Uint8Array(encoded.subarray(headerBytes));
}

function isShortEnough({ length }: string | Uint8Array): boolean {
  return length <= idLengthMax;
}

function parseShortText(value: unknown): string | undefined {
  return typeof value === 'string' && isShortEnough(value) ? value : undefined;
}

function parseCount(value: unknown): number | undefined {
  const number = typeof value === 'bigint' ? Number(value) : value;
  return Number.isSafeInteger(number) && (number as number) >= 0 ? (number as number) : undefined;
}

function parseSha256(value: unknown): string | undefined {
  return typeof value === 'string' && /^[0-9a-f]{64}$/.test(value) ? value : undefined;
}

/** @param isClassic whether the sender only supports base64. */
function contentsOf(value: unknown, isClassic: boolean): Uint8Array | undefined {
  if (typeof value === 'string') return Buffer.from(value, 'base64');
  if (!isBytes(value)) return undefined;
  // Python programs send base64 as bytes.
  return isClassic ? Buffer.from(Buffer.from(value).toString('latin1'), 'base64') : value;
}

function parsePair(value: unknown): Address | undefined {
  const [host, number] = Array.isArray(value) ? value : [];
  const ip = typeof host === 'string' ? parseIp(host) : undefined;
  // Some libraries encode every integer with 64 bits.
  const port = parseCount(number) ?? 0;
  return ip !== undefined && port >= 1 && port <= portMax ? { ip, port } : undefined;
}
