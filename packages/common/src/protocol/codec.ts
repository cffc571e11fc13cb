/**
 * Encodes and decodes text messages. The first field determines the kind: a title, an IP
 * (registration or list) or a timestamp (gossip). Decoding never throws.
 *
 * A list with one address looks like a registration: code that expects a list calls {@link
 * decodePeerList}.
 */

import {
  type Address,
  formatAddress,
  formatEndpoint,
  parseAddress,
  parseIp,
  parsePort,
} from '../address.js';
import { quote } from '../control-characters.js';
import { isFingerprint } from '../fingerprint.js';
import { LIMITS } from '../limits.js';
import type { ConnectRefusal } from '../reasons.js';
import { failure, type Result, success } from '../result.js';
import { isLocalTime, localTimeLength } from './local-time.js';
import {
  checksumDigits,
  type DatedGossip,
  type DeadNodeMessage,
  endsWithTag,
  type GossipMessage,
  hearsayTag,
  type LivenessReply,
  type LivenessRequest,
  type Message,
  type MessageRange,
  messageIdDigits,
} from './message.js';
import { respell } from './spellings.js';

/** Why a text is not a message; `reason` is logged. */
export interface DecodeError {
  readonly code: 'unknown' | 'malformed';
  readonly reason: string;
}

// Twelve digits are enough until the year 33658 and cannot overflow. Python prints up to nine
// decimals.
const timestampPattern = /^\d{1,12}(?:\.\d{1,9})?$/;
const rangePattern =
  /^(Compare|Holding):(\d{1,12}\.\d{1,9}):(\d{1,12}\.\d{1,9}):([0-9a-f]{0,15}):([0-9a-f,]*)$/;
const idPattern = `[0-9a-f]{${messageIdDigits}}`;
const idsPattern = new RegExp(`^${idPattern}(?:,${idPattern})*$`);
/** Title, timestamp, IP, port, and for a reply the responder's IP and port. */
const livenessPattern =
  /^Liveness (Request|Reply):(\d{1,12}(?:\.\d{1,9})?):([\d.]+|\[[^\]]*\])(?::(\d+))?(?::(\d+\.[\d.]+|\[[^\]]*\])(?::(\d+))?)?$/;
/** Timestamp, IP, port, title, number, and the typed text, which can contain colons. */
const gossipPattern =
  /^(\d{1,12}(?:\.\d{1,9})?):([\d.]+|\[[^\]]*\]):(?:(\d{1,5}):)?(GOSSIP)?(\d{1,16})(?::(.*))?$/s;
/** Printable ASCII only, so that the reason stays short in the log. */
const refusalPattern = /^[ -~]{0,64}$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const controlPattern = /[\0-\x1f\x7f]/;
const beyondAsciiPattern = /[^\0-\x7f]/;
const extensionPattern = /^[A-Za-z0-9/.-]{1,32}$/;

/**
 * A message under construction. Setting optional fields one by one is much faster than spreading an
 * object for each.
 */
type Mutable<M> = { -readonly [K in keyof M]: M[K] };

const unknown = failure<DecodeError>({ code: 'unknown', reason: 'unknown message' });

function malformed(what: string): Result<never, DecodeError> {
  return failure({ code: 'malformed', reason: `malformed ${what}` });
}

/** Splits at colons, except inside the brackets of an IPv6 address. */
function splitFields(text: string): string[] {
  if (!text.includes('[')) return text.split(':');
  const fields: string[] = [];
  let start = 0;
  while (start <= text.length) {
    const bracket = text[start] === '[' ? text.indexOf(']', start) : -1;
    const colon = text.indexOf(':', Math.max(start, bracket));
    const end = colon < 0 ? text.length : colon;
    fields.push(text.slice(start, end));
    start = end + 1;
  }
  return fields;
}

/** Decodes one message in any known spelling. Only dated gossip may have line ends. */
export function decode(text: string): Result<Message, DecodeError> {
  const message = decodeStandard(text);
  if (message.ok) return message;
  const { text: respelledText, requestTime } = respell(text);
  const respelled = decodeStandard(respelledText);
  if (!respelled.ok) return message;
  const isRequest = respelled.value.kind === 'liveness-request' && requestTime !== undefined;
  return isRequest ? success({ ...respelled.value, timestamp: requestTime }) : respelled;
}

/** Decodes a message that is spelled as in docs/PROTOCOL.md. */
export function decodeStandard(text: string): Result<Message, DecodeError> {
  const colon = text.indexOf(':');
  const title =
    colon < 0 ? text : text.slice(0, text.startsWith('[') ? text.indexOf(']') + 1 : colon);
  switch (title) {
    case 'New Connect Request From':
      return decodeConnectRequest(text, colon);
    case 'New Connect Accepted':
      return text === title ? success({ kind: 'connect-accepted' }) : malformed('acceptance');
    case 'New Connect Refused':
      return decodeRefusal(colon < 0 ? '' : text.slice(colon + 1));
    case 'Liveness Request':
    case 'Liveness Reply':
      return decodeLiveness(text, title.toLowerCase());
    case 'Dead Node':
    case 'Dead Node Forwarded':
      return decodeDeadNode(splitFields(text));
    case 'Compare':
    case 'Holding':
      return decodeRange(text, title.toLowerCase());
    case 'Offered':
    case 'Wanted':
      return decodeIds(text.slice(colon + 1), title.toLowerCase() as 'offered' | 'wanted');
    case 'Liveness Inquiry':
    case 'Liveness Testimony':
    case 'Liveness Silence':
      return decodeThirdPartyLiveness(text.slice(colon + 1), title);
    case 'Extensions':
      return colon < 0 ? malformed('extensions') : decodeExtensions(text.slice(colon + 1));
  }
  if (timestampPattern.test(title)) return decodeGossip(text);
  if (isLocalTime(text.slice(0, localTimeLength))) return decodeDatedGossip(text);
  if (parseIp(title) === undefined) return unknown;
  return text.includes(',') ? decodePeerList(text) : decodeRegister(text);
}

function stripTag(text: string): string {
  return endsWithTag(text) ? text.slice(0, -hearsayTag.length - 1) : text;
}

function decodeRegister(text: string): Result<Message, DecodeError> {
  const peer = parseAddress(stripTag(text));
  if (!peer.ok) return malformed('registration');
  return success({ kind: 'register', peer: peer.value, isTagged: endsWithTag(text) });
}

function decodeConnectRequest(text: string, colon: number): Result<Message, DecodeError> {
  const from = parseAddress(stripTag(text).slice(colon + 1));
  if (!from.ok) return malformed('connect request');
  return success({ kind: 'connect-request', from: from.value, isTagged: endsWithTag(text) });
}

function decodeRefusal(reason: string): Result<Message, DecodeError> {
  if (!refusalPattern.test(reason)) return malformed('refusal');
  return success({ kind: 'connect-refused', reason: reason as ConnectRefusal });
}

/** Decodes `a:1,b:2,…`, even with only one address. Empty items are skipped. */
export function decodePeerList(text: string): Result<Message & { kind: 'peer-list' }, DecodeError> {
  const peers: Address[] = [];
  for (const item of text.split(',')) {
    if (item === '') continue;
    const peer = parseAddress(item);
    if (!peer.ok) return malformed('peer list');
    peers.push(peer.value);
  }
  return peers.length > 0 ? success({ kind: 'peer-list', peers }) : unknown;
}

/** `Liveness Request:ts:ip[:port]` · `Liveness Reply:ts:ip[:port]:own ip[:own port]` */
function decodeLiveness(text: string, what: string): Result<Message, DecodeError> {
  const [, title, timestamp = '', ipText = '', portText, ownIpText, ownPortText] =
    livenessPattern.exec(text) ?? [];
  const [ip, port] = [parseIp(ipText), optionalPort(portText)];
  if (ip === undefined || port === null) return malformed(what);
  if (title === 'Request') {
    if (ownIpText !== undefined) return malformed(what);
    const request: Mutable<LivenessRequest> = { kind: 'liveness-request', timestamp, ip };
    if (port !== undefined) request.port = port;
    return success(request);
  }
  const [ownIp, ownPort] = [parseIp(ownIpText ?? ''), optionalPort(ownPortText)];
  if (ownIp === undefined || ownPort === null) return malformed(what);
  const reply: Mutable<LivenessReply> = { kind: 'liveness-reply', timestamp, ip, ownIp };
  if (port !== undefined) reply.port = port;
  if (ownPort !== undefined) reply.ownPort = ownPort;
  return success(reply);
}

/** Undefined if the port is absent, null if it is invalid. */
function optionalPort(text: string | undefined): number | undefined | null {
  return text === undefined ? undefined : (parsePort(text) ?? null);
}

function decodeDeadNode(fields: string[]): Result<Message, DecodeError> {
  const isTagged = fields.at(-1) === hearsayTag;
  const [title, ipText = '', ...rest] = isTagged ? fields.slice(0, -1) : fields;
  const ip = parseIp(ipText);
  // The field after the IP is a port only if a timestamp follows it.
  const port =
    rest.length > 1 && timestampPattern.test(rest[1] ?? '') ? parsePort(rest[0] ?? '') : undefined;
  const [timestamp = '', reporterText = '', reporterPortText, ...more] =
    port === undefined ? rest : rest.slice(1);
  const reporterIp = parseIp(reporterText);
  const reporterPort = parsePort(reporterPortText ?? '');
  if (
    ip === undefined ||
    reporterIp === undefined ||
    !timestampPattern.test(timestamp) ||
    (reporterPortText !== undefined && reporterPort === undefined) ||
    more.length > 0
  ) {
    return malformed('dead report');
  }
  return success({
    kind: 'dead-node',
    isForwarded: title === 'Dead Node Forwarded',
    ip,
    ...(port === undefined ? {} : { port }),
    timestamp,
    reporterIp,
    ...(reporterPort === undefined ? {} : { reporterPort }),
    isTagged,
  });
}

function decodeExtensions(list: string): Result<Message, DecodeError> {
  const names = list === '' ? [] : list.split(',');
  if (!names.every((name) => extensionPattern.test(name))) return malformed('extensions');
  return success({ kind: 'extensions', names });
}

/** `Compare:from:to:prefix:sum,…` · `Holding:from:to:prefix:id,…` */
function decodeRange(text: string, what: string): Result<Message, DecodeError> {
  const [, title, from = '', to = '', prefix = '', list = ''] = rangePattern.exec(text) ?? [];
  const items = list === '' ? [] : list.split(',');
  const lengths = new Set(items.map(({ length }) => length));
  if (
    title === 'Compare' &&
    items.length === 16 &&
    lengths.size === 1 &&
    lengths.has(checksumDigits)
  ) {
    return success({ kind: 'compare', from, to, prefix, sums: items });
  }
  const areIds = lengths.size === 0 || (lengths.size === 1 && lengths.has(messageIdDigits));
  if (title !== 'Holding' || !areIds) return malformed(what);
  return success({ kind: 'holding', from, to, prefix, ids: items });
}

function decodeIds(list: string, kind: 'offered' | 'wanted'): Result<Message, DecodeError> {
  return idsPattern.test(list) ? success({ kind, ids: list.split(',') }) : malformed(kind);
}

/** `ts:ip:n` · `ts:ip:port:n` · `ts:ip:port:GOSSIPn` · `ts:ip:port:GOSSIPn:text` */
function decodeGossip(text: string): Result<Message, DecodeError> {
  const [, timestamp = '', ipText = '', portText, title, numberText, typed] =
    gossipPattern.exec(text) ?? [];
  const ip = parseIp(ipText);
  const port = portText === undefined ? undefined : parsePort(portText);
  const number = Number(numberText);
  const isValid = ip !== undefined && (portText === undefined) === (port === undefined);
  if (!isValid || number > LIMITS.messageNumberMax) return malformed('gossip');
  const isTitled = title !== undefined;
  const message: Mutable<GossipMessage> = { kind: 'gossip', timestamp, ip, number, isTitled };
  if (port !== undefined) message.port = port;
  if (typed === undefined) return success(message);
  if (!isTitled || port === undefined || !isLoggable(text)) return malformed('gossip');
  message.text = typed;
  return success(message);
}

/**
 * Refuses control characters, each of which takes six characters in every peer's log, and texts
 * with many other escaped characters.
 */
function isLoggable(text: string): boolean {
  return !controlPattern.test(text) && isShortInLogs(text);
}

function isShortInLogs(text: string): boolean {
  const isPlain = !controlPattern.test(text) && !beyondAsciiPattern.test(text);
  return isPlain || quote(text).length <= 2 * LIMITS.messageBytesMax;
}

function decodeDatedGossip(text: string): Result<DatedGossip, DecodeError> {
  // A line end is allowed, since some users pipe text into a socket; a long run of escaped
  // characters is not.
  if (!isShortInLogs(text)) return malformed('dated gossip');
  const sentAt = text.slice(0, localTimeLength);
  return success({ kind: 'dated-gossip', sentAt, text: text.slice(localTimeLength) });
}

/** `Liveness Inquiry:ip:port[:key]` · `Liveness Testimony:ip:port` · `Liveness Silence:ip:port` */
function decodeThirdPartyLiveness(fields: string, title: string): Result<Message, DecodeError> {
  const isInquiry = title === 'Liveness Inquiry';
  const fingerprint = fields.slice(fields.lastIndexOf(':') + 1);
  const hasKey = isInquiry && isFingerprint(fingerprint);
  const of = parseAddress(hasKey ? fields.slice(0, -fingerprint.length - 1) : fields);
  if (!of.ok) return malformed(title.toLowerCase());
  if (isInquiry) {
    return success({ kind: 'liveness-inquiry', of: of.value, ...(hasKey && { fingerprint }) });
  }
  const kind = title === 'Liveness Silence' ? 'liveness-silence' : 'liveness-testimony';
  return success({ kind, of: of.value });
}

/** Encodes a message without a line end. */
export function encode(message: Message): string {
  switch (message.kind) {
    case 'register':
      return formatAddress(message.peer) + tagOf(message);
    case 'peer-list':
      return message.peers.map(formatAddress).join(',');
    case 'connect-request':
      return `New Connect Request From:${formatAddress(message.from)}${tagOf(message)}`;
    case 'connect-accepted':
      return 'New Connect Accepted';
    case 'connect-refused':
      return `New Connect Refused:${message.reason}`;
    case 'liveness-request':
      return `Liveness Request:${message.timestamp}:${formatEndpoint(message.ip, message.port)}`;
    case 'liveness-reply':
      return encodeLivenessReply(message, { ip: message.ownIp, port: message.ownPort });
    case 'gossip':
      return encodeGossip(message);
    case 'dated-gossip':
      return message.sentAt + message.text;
    case 'liveness-inquiry': {
      const key = message.fingerprint === undefined ? '' : `:${message.fingerprint}`;
      return `Liveness Inquiry:${formatAddress(message.of)}${key}`;
    }
    case 'liveness-silence':
      return `Liveness Silence:${formatAddress(message.of)}`;
    case 'liveness-testimony':
      return `Liveness Testimony:${formatAddress(message.of)}`;
    case 'dead-node':
      return encodeDeadNode(message);
    case 'extensions':
      return `Extensions:${message.names.join(',')}`;
    case 'compare':
      return `Compare:${rangeText(message)}:${message.sums.join(',')}`;
    case 'holding':
      return `Holding:${rangeText(message)}:${message.ids.join(',')}`;
    case 'offered':
      return `Offered:${message.ids.join(',')}`;
    case 'wanted':
      return `Wanted:${message.ids.join(',')}`;
  }
}

/** Repeats the request's fields and adds the responder's address (A10). */
export function encodeLivenessReply(
  { timestamp, ip, port }: Pick<LivenessRequest, 'timestamp' | 'ip' | 'port'>,
  responder: { readonly ip: string; readonly port: number | undefined },
): string {
  const [requester, responderText] = [
    formatEndpoint(ip, port),
    formatEndpoint(responder.ip, responder.port),
  ];
  return `Liveness Reply:${timestamp}:${requester}:${responderText}`;
}

function rangeText({ from, to, prefix }: MessageRange): string {
  return `${from}:${to}:${prefix}`;
}

function tagOf(message: { readonly isTagged: boolean }): string {
  return message.isTagged ? `:${hearsayTag}` : '';
}

function encodeGossip(message: GossipMessage): string {
  const { timestamp, ip, port, number, isTitled, text } = message;
  const head = `${timestamp}:${formatEndpoint(ip, port)}:${isTitled ? 'GOSSIP' : ''}${number}`;
  return text === undefined ? head : `${head}:${text}`;
}

function encodeDeadNode(message: DeadNodeMessage): string {
  const title = message.isForwarded ? 'Dead Node Forwarded' : 'Dead Node';
  const dead = formatEndpoint(message.ip, message.port);
  const reporter = formatEndpoint(message.reporterIp, message.reporterPort);
  return `${title}:${dead}:${message.timestamp}:${reporter}${tagOf(message)}`;
}
