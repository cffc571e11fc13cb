/**
 * Encodes and decodes text messages. The first field determines the kind: a title, an IP
 * (registration or list) or a timestamp (gossip). Decoding never throws.
 *
 * A list with one address looks like a registration: code that expects a list calls {@link
 * parseNodeIds}.
 */

import {
  type Address,
  formatAddress,
  formatEndpoint,
  parseAddress,
  parseIp,
  parseNodeIds,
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
  type DeadNodeMessage,
  endsWithTag,
  type GossipMessage,
  hearsayTag,
  type LivenessRequest,
  type Message,
  type MessageRange,
  messageIdDigits,
  type WireFormat,
} from './message.js';
import { respell } from './spellings.js';

/** The error says why a text is not a message, and is logged. */
type Decoded = Result<Message, string>;

// Twelve digits are enough until the year 33658 and cannot overflow. Python prints up to nine
// decimals.
const timestampPattern = /^\d{1,12}(?:\.\d{1,9})?$/;
const rangePattern =
  /^(Compare|Holding):(\d{1,12}\.\d{1,9}):(\d{1,12}\.\d{1,9}):([0-9a-f]{0,15}):([0-9a-f,]*)$/;
const idPattern = `[0-9a-f]{${messageIdDigits}}`;
const idsPattern = new RegExp(`^${idPattern}(?:,${idPattern})*$`);
const sumsPattern = new RegExp(`^[0-9a-f]{${checksumDigits}}(?:,[0-9a-f]{${checksumDigits}}){15}$`);
const endpoint = String.raw`([\d.]+|\[[^\]]*\])(?::(\d+))?`;
const deadNodePattern = new RegExp(
  String.raw`^Dead Node( Forwarded)?:${endpoint}:(\d{1,12}(?:\.\d{1,9})?):` +
    `${endpoint}(:${hearsayTag})?$`,
);
/** Captures the title, timestamp, IP and port, and for a reply the responder's IP and port. */
const livenessPattern =
  /^Liveness (Request|Reply):(\d{1,12}(?:\.\d{1,9})?):([\d.]+|\[[^\]]*\])(?::(\d+))?(?::(\d+\.[\d.]+|\[[^\]]*\])(?::(\d+))?)?$/;
/** Captures the timestamp, IP, port, title, number, and the typed text, which can have colons. */
const gossipPattern =
  /^(\d{1,12}(?:\.\d{1,9})?):([\d.]+|\[[^\]]*\]):(?:(\d{1,5}):)?(GOSSIP)?(\d{1,16})(?::(.*))?$/s;
/** A reason has only printable ASCII, so that it stays short in the log. */
const refusalPattern = /^[ -~]{0,64}$/;
// biome-ignore lint/suspicious/noControlCharactersInRegex: they are what is looked for.
const controlPattern = /[\0-\x1f\x7f]/;
const beyondPrintableAsciiPattern = /[^ -~]/;
const extensionPattern = /^[A-Za-z0-9/.-]{1,32}$/;

function malformed(what: string): Decoded {
  return failure(`malformed ${what}`);
}

/** Decodes one message in any known spelling. Only dated gossip may have line ends. */
export function decode(text: string): Decoded {
  const message = decodeStandard(text);
  if (message.ok) return message;
  const { text: respelledText, requestTime } = respell(text);
  const respelled = decodeStandard(respelledText);
  if (!respelled.ok) return message;
  const isRequest = respelled.value.kind === 'liveness-request' && requestTime !== undefined;
  return isRequest ? success({ ...respelled.value, timestamp: requestTime }) : respelled;
}

/** Decodes a message that is spelled as in docs/reference/protocol.md. */
export function decodeStandard(text: string): Decoded {
  const colon = text.indexOf(':');
  const title =
    colon < 0 ? text : text.slice(0, text.startsWith('[') ? text.indexOf(']') + 1 : colon);
  const fields = colon < 0 ? '' : text.slice(colon + 1);
  switch (title) {
    case 'New Connect Request From':
      return decodeOwnAddress(fields, 'connect-request');
    case 'New Connect Accepted':
      return text === title ? success({ kind: 'connect-accepted' }) : malformed('acceptance');
    case 'New Connect Refused':
      if (!refusalPattern.test(fields)) return malformed('refusal');
      return success({ kind: 'connect-refused', reason: fields as ConnectRefusal });
    case 'Liveness Request':
    case 'Liveness Reply':
      return decodeLiveness(text, title.toLowerCase());
    case 'Dead Node':
    case 'Dead Node Forwarded':
      return decodeDeadNode(text);
    case 'Compare':
    case 'Holding':
      return decodeRange(text, title.toLowerCase());
    case 'Offered':
    case 'Wanted':
      if (!idsPattern.test(fields)) return malformed(title.toLowerCase());
      return success({ kind: title === 'Offered' ? 'offered' : 'wanted', ids: itemsOf(fields) });
    case 'Liveness Inquiry':
    case 'Liveness Testimony':
    case 'Liveness Silence':
      return decodeThirdPartyLiveness(fields, title);
    case 'Extensions':
      if (colon < 0 || !itemsOf(fields).every((name) => extensionPattern.test(name)))
        return malformed('extensions');
      return success({ kind: 'extensions', names: itemsOf(fields) });
  }
  if (timestampPattern.test(title)) return decodeGossip(text);
  if (isLocalTime(text.slice(0, localTimeLength))) return decodeDatedGossip(text);
  if (parseIp(title) === undefined) return failure('unknown message');
  if (!text.includes(',')) return decodeOwnAddress(text, 'register');
  const peers = parseNodeIds(text);
  return peers === undefined ? malformed('peer list') : success({ kind: 'peer-list', peers });
}

/** Decodes `ip:port`, which a Hearsay node follows with its tag. */
function decodeOwnAddress(text: string, kind: 'register' | 'connect-request'): Decoded {
  const isTagged = endsWithTag(text);
  const address = parseAddress(isTagged ? text.slice(0, -hearsayTag.length - 1) : text);
  if (!address.ok) return malformed(kind === 'register' ? 'registration' : 'connect request');
  if (kind === 'register') return success({ kind, peer: address.value, isTagged });
  return success({ kind, from: address.value, isTagged });
}

/** Decodes `Liveness Request:ts:ip[:port]` or `Liveness Reply:ts:ip[:port]:own ip[:own port]`. */
function decodeLiveness(text: string, what: string): Decoded {
  const [, title, timestamp = '', ipText = '', portText, ownIpText, ownPortText] =
    livenessPattern.exec(text) ?? [];
  const [ip, port] = [parseIp(ipText), optionalPort(portText)];
  if (ip === undefined || port === null) return malformed(what);
  if (title === 'Request') {
    if (ownIpText !== undefined) return malformed(what);
    return success({ kind: 'liveness-request', timestamp, ip, port });
  }
  const [ownIp, ownPort] = [parseIp(ownIpText ?? ''), optionalPort(ownPortText)];
  if (ownIp === undefined || ownPort === null) return malformed(what);
  return success({ kind: 'liveness-reply', timestamp, ip, port, ownIp, ownPort });
}

/** Returns undefined if the port is absent, and null if it is invalid. */
function optionalPort(text: string | undefined): number | undefined | null {
  return text === undefined ? undefined : (parsePort(text) ?? null);
}

/** Decodes `Dead Node:ip[:port]:ts:reporter's ip[:port]`, which may end with the tag. */
function decodeDeadNode(text: string): Decoded {
  const [, forwarded, ipText = '', portText, timestamp = '', byText = '', byPortText, tag] =
    deadNodePattern.exec(text) ?? [];
  const [ip, port] = [parseIp(ipText), optionalPort(portText)];
  const [reporterIp, reporterPort] = [parseIp(byText), optionalPort(byPortText)];
  if (ip === undefined || port === null || reporterIp === undefined || reporterPort === null)
    return malformed('dead report');
  return success({
    kind: 'dead-node',
    isForwarded: forwarded !== undefined,
    ip,
    port,
    timestamp,
    reporterIp,
    reporterPort,
    isTagged: tag !== undefined,
  });
}

/** Decodes `Compare:from:to:prefix:sum,…` or `Holding:from:to:prefix:id,…`. */
function decodeRange(text: string, what: string): Decoded {
  const [, title, from = '', to = '', prefix = '', list = ''] = rangePattern.exec(text) ?? [];
  if (title === 'Compare' && sumsPattern.test(list))
    return success({ kind: 'compare', from, to, prefix, sums: itemsOf(list) });
  if (title !== 'Holding' || (list !== '' && !idsPattern.test(list))) return malformed(what);
  return success({ kind: 'holding', from, to, prefix, ids: itemsOf(list) });
}

/** Splits a list at its commas. An empty text has no items. */
export function itemsOf(list: string): string[] {
  return list === '' ? [] : list.split(',');
}

/** Decodes `ts:ip:n`, `ts:ip:port:n`, `ts:ip:port:GOSSIPn` or `ts:ip:port:GOSSIPn:text`. */
function decodeGossip(text: string): Decoded {
  const [, timestamp = '', ipText = '', portText, title, numberText, typed] =
    gossipPattern.exec(text) ?? [];
  const ip = parseIp(ipText);
  const port = optionalPort(portText);
  const number = Number(numberText);
  if (ip === undefined || port === null || number > LIMITS.messageNumberMax)
    return malformed('gossip');
  const isTitled = title !== undefined;
  if (typed !== undefined && (!isTitled || port === undefined || !suitsGossipLine(text)))
    return malformed('gossip');
  return success({ kind: 'gossip', timestamp, ip, port, number, isTitled, text: typed });
}

/** Whether a line of gossip may have these characters. @param headerBytes the rest of the line. */
export function suitsGossipLine(text: string, headerBytes = 0): boolean {
  if (!beyondPrintableAsciiPattern.test(text)) return true;
  return !controlPattern.test(text) && isShortInLogs(text, headerBytes);
}

/** An escaped character takes six or more in every peer's log, so a text may not have many. */
function isShortInLogs(text: string, headerBytes = 0): boolean {
  const isPlain = !beyondPrintableAsciiPattern.test(text);
  return isPlain || headerBytes + quote(text).length <= 2 * LIMITS.messageBytesMax;
}

function decodeDatedGossip(text: string): Decoded {
  // A line end is allowed, since some users pipe text into a socket; a long run of escaped
  // characters is not.
  if (!isShortInLogs(text)) return malformed('dated gossip');
  const sentAt = text.slice(0, localTimeLength);
  return success({ kind: 'dated-gossip', sentAt, text: text.slice(localTimeLength) });
}

/** Decodes the `ip:port` of an indirect probe's message. An inquiry may also name a key. */
function decodeThirdPartyLiveness(fields: string, title: string): Decoded {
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
      return message.peers.join(',');
    case 'connect-request':
      return `New Connect Request From:${formatAddress(message.from)}${tagOf(message)}`;
    case 'connect-accepted':
      return 'New Connect Accepted';
    case 'connect-refused':
      return `New Connect Refused:${message.reason}`;
    case 'liveness-request':
      return `Liveness Request:${message.timestamp}:${formatEndpoint(message.ip, message.port)}`;
    case 'liveness-reply': {
      const { timestamp, ip, port, ownIp, ownPort } = message;
      const responder = formatEndpoint(ownIp, ownPort);
      return `Liveness Reply:${timestamp}:${formatEndpoint(ip, port)}:${responder}`;
    }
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
  responder: Address,
  format: WireFormat,
): string {
  const reply = { kind: 'liveness-reply', timestamp, ip, ownIp: responder.ip } as const;
  return encode(format === 'literal' ? reply : { ...reply, port, ownPort: responder.port });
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
