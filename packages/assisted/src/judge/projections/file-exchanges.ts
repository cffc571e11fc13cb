/** Requests to nodes that share files, their answers, and the files that nodes have. */

import type { NodeName, RunEvent, RunEventOf } from '@hearsay/grader/history/run-event';
import type { Said } from './event-index.js';

export type SentFileMessage = Said<'files'>;

/** A request and its answers so far. */
export interface FileExchange {
  readonly request: SentFileMessage;
  readonly answers: SentFileMessage[];
}

const requestKinds: readonly string[] = ['ping', 'getpeerlist', 'search', 'getfile'];

export class FileExchanges {
  readonly all: FileExchange[] = [];
  readonly answers: SentFileMessage[] = [];
  /** The files that nodes have, or had at some time, with the original contents. */
  private readonly originals: RunEventOf<'has-file'>[] = [];
  private readonly latest = new Map<string, FileExchange>();

  apply(event: RunEvent): void {
    if (event.kind === 'has-file' && event.isRight) this.originals.push(event);
    if (event.kind !== 'said' || event.message.kind !== 'files') return;
    const sent = event as SentFileMessage;
    const { from, to, message } = sent;
    if (requestKinds.includes(message.what)) {
      const exchange = { request: sent, answers: [] };
      this.all.push(exchange);
      this.latest.set(`${from} ${to} ${message.id}`, exchange);
    } else {
      this.answers.push(sent);
      this.latest.get(`${to} ${from} ${message.id}`)?.answers.push(sent);
    }
  }

  providersOf(file: string): NodeName[] {
    return this.originals.filter((one) => one.file === file).map(({ node }) => node);
  }

  sizeOf(file: string): number | undefined {
    return this.originals.find((one) => one.file === file)?.bytes;
  }
}
