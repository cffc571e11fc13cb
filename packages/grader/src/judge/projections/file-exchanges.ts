/**
 * Requests to nodes that share files, the answers, and the files that were requested and received.
 */
import type {
  FileMessageSummary,
  NodeName,
  RunEvent,
  RunEventOf,
} from '../../history/run-event.js';

export interface SentFileMessage {
  readonly from: NodeName;
  readonly to: NodeName;
  readonly message: FileMessageSummary;
  readonly event: RunEventOf<'said'>;
}

/** A request and its answers so far. */
export interface ObservedFileRequest extends SentFileMessage {
  readonly answers: SentFileMessage[];
}

const requestKinds: ReadonlySet<FileMessageSummary['what']> = new Set([
  ...(['ping', 'getpeerlist', 'search', 'getfile'] as const),
]);

export class FileExchanges {
  readonly requests: ObservedFileRequest[] = [];
  readonly answers: SentFileMessage[] = [];
  /** Files that nodes have, or had at some time. */
  readonly owned: RunEventOf<'has-file'>[] = [];
  private readonly latestRequests = new Map<string, ObservedFileRequest>();

  apply(event: RunEvent): void {
    if (event.kind === 'has-file') this.owned.push(event);
    if (event.kind !== 'said' || event.message.kind !== 'files') return;
    const { from, to, message } = event;
    const fileMessage = { from, to, message, event };
    if (requestKinds.has(message.what)) {
      const request = { ...fileMessage, answers: [] };
      this.requests.push(request);
      this.latestRequests.set(`${from} ${to} ${message.id}`, request);
    } else {
      this.answers.push(fileMessage);
      this.latestRequests.get(`${to} ${from} ${message.id}`)?.answers.push(fileMessage);
    }
  }

  /** The nodes with the original file. */
  providersOf(file: string): NodeName[] {
    return this.owned.filter((one) => one.file === file && one.isRight).map(({ node }) => node);
  }

  /** The size of the original file. */
  sizeOf(file: string): number | undefined {
    return this.owned.find((one) => one.file === file && one.isRight)?.bytes;
  }
}
