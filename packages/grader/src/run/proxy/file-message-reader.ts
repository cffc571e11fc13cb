/**
 * Parses the messages of nodes that share files. A large file causes thousands of blocks and
 * requests a second, so only some are reported, each with the sum of those before it.
 */
import { type Address, formatAddress } from '@hearsay/common/address';
import {
  decodeFileMessage,
  type FileMessage,
  RawMsgpack,
  type RequestId,
} from '@hearsay/common/protocol/file-message';
import type { FileMessageSummary, NodeName } from '../../history/run-event.js';
import { excerptOf } from '../../program/adapters/message-splitter.js';

/** Minimum time between two reported blocks on the same route. */
const blockReportIntervalMs = 100;

interface DescribedMessage {
  readonly message: FileMessageSummary | { readonly kind: 'other' };
  readonly text: string;
}

interface UnreportedBlocks {
  sinceMs: number;
  bytes: number;
}

export class FileMessageReader {
  private readonly unreported = new Map<string, UnreportedBlocks>();

  constructor(private readonly nameOf: (address: Address) => NodeName | undefined) {}

  /** Undefined if the datagram is not to be reported. */
  read(from: NodeName, to: NodeName, bytes: Uint8Array): DescribedMessage | undefined {
    const decoded = decodeFileMessage(bytes);
    if (!decoded.ok)
      return { message: { kind: 'other' }, text: `invalid message: ${decoded.error}` };
    const message = decoded.value;
    const contents = message.msgtype === 'filecontents' ? message.filecontents.length : 0;
    const isBlock = 'offset' in message && (message.offset ?? 0) > 0;
    const reportedBytes = isBlock ? this.countBlock(`${from} → ${to}`, contents) : contents;
    if (reportedBytes === undefined) return undefined;
    return { message: this.summaryOf(message, bytes.length, reportedBytes), text: textOf(message) };
  }

  /** Returns the sum of bytes if a report is due. */
  private countBlock(route: string, bytes: number): number | undefined {
    const nowMs = performance.now();
    const before = this.unreported.get(route);
    const sum = (before?.bytes ?? 0) + bytes;
    const isDue = before === undefined || nowMs - before.sinceMs >= blockReportIntervalMs;
    if (isDue) this.unreported.set(route, { sinceMs: nowMs, bytes: 0 });
    else before.bytes = sum;
    return isDue ? sum : undefined;
  }

  private summaryOf(
    message: FileMessage,
    datagramBytes: number,
    contentsBytes: number,
  ): FileMessageSummary {
    const { msgtype: what } = message;
    const name = (address: Address): NodeName => this.nameOf(address) ?? formatAddress(address);
    const id = idText('msgid' in message ? message.msgid : message.replyto);
    const common = { kind: 'files', what, id, datagramBytes } as const;
    switch (message.msgtype) {
      case 'search':
        return { ...common, file: message.filename, search: message.searchid };
      case 'getfile':
        return { ...common, file: message.filename, isKnown: message.token !== undefined };
      case 'peerlist':
        return { ...common, peers: message.peers.map(name) };
      case 'searchresult':
        return { ...common, peers: [name(message.atpeer)] };
      case 'filecontents':
        return { ...common, contentsBytes, fileBytes: message.size };
      default:
        return common;
    }
  }
}

/** The same text for a request and its answer, even if they encode the ID differently. */
function idText(id: RequestId): string {
  if (id instanceof RawMsgpack) return idText(id.value ?? id.bytes);
  return id instanceof Uint8Array ? Buffer.from(id).toString('hex') : String(id);
}

/** For example `search msgid=7 filename=notes.txt`. */
function textOf({ msgtype, ...fields }: FileMessage): string {
  const fieldTexts = Object.entries(fields).flatMap(([key, value]) => {
    if (value === undefined || value === false) return [];
    if (key === 'filecontents') return [`filecontents=(${value.length} bytes)`];
    if (key === 'atpeer') return [`atpeer=${formatAddress(value)}`];
    if (key === 'peers') return [`peers=${value.map(formatAddress).join(',')}`];
    return [`${key}=${idText(value)}`];
  });
  return excerptOf([msgtype, ...fieldTexts].join(' '));
}
