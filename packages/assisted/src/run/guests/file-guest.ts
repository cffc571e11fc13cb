/**
 * A simple client for nodes that share files. It starts with the request of the classic programs,
 * and requests further blocks only if the answer says that there are more.
 */

import type { Address } from '@hearsay/common/address';
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileBlock,
  type FileRequest,
} from '@hearsay/peer/variants/files/file-message';
import type { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import type { FileRequestKind } from '../scenario/scenario.js';

/** Some programs send large answers only once a second. */
const requestTimeoutMs = 1_200;
/** A fetch is given up after so many requests in a row without new data. */
const failuresMax = 10;

interface GuestFetch {
  readonly id: string;
  readonly file: string;
  readonly provider: Address;
  readonly pieces: Buffer[];
  bytes: number;
  token?: string | undefined;
  answers: number;
  failures: number;
  timer?: NodeJS.Timeout;
}

export class FileGuest {
  private readonly fetches = new Map<string, GuestFetch>();
  private requestCount = 0;

  /** @param onFetched also gets the number of answers that the file came in. */
  constructor(
    private readonly socket: DatagramSocket,
    private readonly address: Address,
    private readonly onFetched: (file: string, contents: Buffer, answers: number) => void,
  ) {
    socket.onDatagram((_, bytes) => this.handleDatagram(Buffer.from(bytes)));
  }

  /**
   * Sends a request several times.
   *
   * @param file the file name, if the request has one.
   */
  sendRequests(what: FileRequestKind, to: Address, file: string, count: number): void {
    for (let asked = 0; asked < count; asked += 1) {
      this.requestCount += 1;
      // Must be unique, since a search keeps it when it is forwarded.
      const msgid = `${this.address.ip}:${this.address.port}/${this.requestCount}`;
      if (what === 'getfile' && asked === 0) this.startFetch(msgid, to, file);
      else if (what === 'ping' || what === 'getpeerlist') this.send({ msgtype: what, msgid }, to);
      else this.send({ msgtype: what, msgid, filename: file }, to);
    }
  }

  close(): void {
    for (const { timer } of this.fetches.values()) clearTimeout(timer);
    this.fetches.clear();
    this.socket.close();
  }

  private send(request: FileRequest, to: Address): void {
    this.socket.send(to, encodeFileMessage(request));
  }

  private startFetch(id: string, provider: Address, file: string): void {
    const fetch: GuestFetch = { id, file, provider, pieces: [], bytes: 0, answers: 0, failures: 0 };
    this.fetches.set(id, fetch);
    this.requestNext(fetch);
  }

  /** Requests the next block, and repeats the request after a timeout. */
  private requestNext(fetch: GuestFetch): void {
    const { id, file: filename, provider, bytes, token } = fetch;
    const more = token === undefined ? {} : { offset: bytes, token };
    this.send({ msgtype: 'getfile', msgid: id, filename, ...more }, provider);
    clearTimeout(fetch.timer);
    fetch.timer = setTimeout(() => this.retryOrEnd(fetch), requestTimeoutMs);
    fetch.timer.unref();
  }

  private retryOrEnd(fetch: GuestFetch): void {
    fetch.failures += 1;
    if (fetch.failures < failuresMax) this.requestNext(fetch);
    else this.endFetch(fetch);
  }

  private endFetch(fetch: GuestFetch): void {
    clearTimeout(fetch.timer);
    this.fetches.delete(fetch.id);
  }

  private handleDatagram(bytes: Buffer): void {
    const read = decodeFileMessage(bytes);
    if (!read.ok || read.value.msgtype !== 'filecontents') return;
    const fetch = this.fetches.get(String(read.value.replyto));
    if (fetch === undefined) return;
    if (read.value.error !== undefined) this.endFetch(fetch);
    else {
      const filecontents = fromBase64(bytes, read.value.filecontents);
      if (filecontents !== undefined) this.addBlock(fetch, { ...read.value, filecontents });
    }
  }

  private addBlock(fetch: GuestFetch, block: FileBlock): void {
    const { filecontents, offset = 0, size, token } = block;
    // Answer to a repeated request.
    if (offset !== fetch.bytes) return;
    fetch.token = token ?? fetch.token;
    if (filecontents.length > 0) {
      fetch.pieces.push(Buffer.from(filecontents));
      fetch.bytes += filecontents.length;
      fetch.answers += 1;
      fetch.failures = 0;
    }
    if (size === undefined || fetch.bytes >= size) {
      this.endFetch(fetch);
      this.onFetched(fetch.file, Buffer.concat(fetch.pieces), fetch.answers);
    } else if (filecontents.length > 0) this.requestNext(fetch);
    // The answer contained only a token; the number of such answers is limited.
    else this.retryOrEnd(fetch);
  }
}

/**
 * Returns the data if the datagram contains it as base64 text or bytes (as Python sends it).
 * Undefined otherwise, since a classic client could not read it.
 */
function fromBase64(datagram: Buffer, contents: Uint8Array): Buffer | undefined {
  // Some programs break base64 into lines.
  const datagramText = datagram.toString('latin1').replaceAll('\n', '');
  const outer = Buffer.from(contents);
  const inner = Buffer.from(outer.toString('latin1'), 'base64');
  return [outer, inner].find((one) => datagramText.includes(one.toString('base64')));
}
