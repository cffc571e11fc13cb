/**
 * File sharing of a peer (`--share`). All messages are UDP datagrams. Over their TCP connections,
 * neighbors only tell each other at which port they share files.
 */
import {
  type Address,
  formatAddress,
  type NodeId,
  parsePort,
  sameAddress,
} from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import { quote } from '@hearsay/common/control-characters';
import { withDefaults } from '@hearsay/common/limits';
import type { DownloadTarget, FileStore } from '@hearsay/common/node/file-store';
import { formatSeconds } from '@hearsay/common/number-format';
import { bytesText } from '@hearsay/common/sizes';
import type { PeerContext } from '../../context.js';
import type { Neighbor, ProtocolExtension } from '../../neighbors/neighbor.js';
import { AddressTokens } from './address-tokens.js';
import {
  type FileContext,
  requestFileInfo,
  SecretTokens,
  sendFileMessage,
} from './file-context.js';
import { type FetchedFile, FileFetch } from './file-fetch.js';
import { decodeFileMessage, type FileBlock, type FileMessage } from './file-message.js';
import { FilePeers } from './file-peers.js';
import { FileSearches } from './file-searches.js';
import { FileServer } from './file-server.js';
import { FILE_LIMITS } from './limits.js';
import type { FindProviders } from './provider-search.js';
import { hashingText } from './transfer-progress.js';

export interface FileSharingOptions {
  readonly store: FileStore;
  /** Downloads go to the shared folder. */
  readonly downloadTarget: DownloadTarget;
  /** The UDP port for requests. */
  readonly port: number;
  /** Peers named by the user that may share files. */
  readonly namedPeers: readonly Address[];
  /** Random text from which tokens and request IDs are derived. */
  readonly secret: string;
}

/** Prefix of the port in the list of extensions. */
const extensionPrefix = 'files/';

/** Shows a line to the user who typed a command. */
type Print = (line: string) => void;

export class FileSharing implements ProtocolExtension {
  private readonly fileContext: FileContext;
  private readonly self: Address;
  private readonly filePeers: FilePeers;
  private readonly searches: FileSearches;
  private readonly addressTokens: AddressTokens;
  private readonly fileServer: FileServer;
  /** Addresses at which neighbors share files. */
  private readonly neighbors = new Map<NodeId, Address>();
  /** The downloads in progress, by the name of the file. */
  private readonly fetches = new Map<string, FileFetch>();
  /** Requests for details to providers found by `/search`. */
  private readonly providerQueries: BoundedMap<string, { provider: Address; print: Print }>;

  constructor(
    private readonly context: PeerContext,
    private readonly options: FileSharingOptions,
  ) {
    const { runtime, timers, log, settings } = context;
    const limits = withDefaults(FILE_LIMITS, context.limits);
    const { store, port, namedPeers, secret } = options;
    this.fileContext = { runtime, timers, limits, secretTokens: new SecretTokens(secret) };
    this.providerQueries = new BoundedMap(limits.searchesMax);
    this.self = { ip: context.self.ip, port };
    this.filePeers = new FilePeers(this.fileContext, {
      self: this.self,
      namedPeers,
      neighbors: () => [...this.neighbors.values()],
      intervalMs: settings.livenessIntervalMs,
      strikesMax: settings.strikesMax,
    });
    this.searches = new FileSearches(this.fileContext, {
      filePeers: () => this.filePeers.list(),
      searchForwarded: (file, peers, asker) => {
        log.write({ event: 'search-passed', file, peers, from: formatAddress(asker) });
      },
    });
    this.addressTokens = new AddressTokens(this.fileContext);
    this.fileServer = new FileServer(this.fileContext, store, this.addressTokens, log);
  }

  start(): void {
    this.filePeers.start();
  }

  // Neighbors

  extensionNameFor(): string {
    return `${extensionPrefix}${this.self.port}`;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    const name = names.find((one) => one.startsWith(extensionPrefix)) ?? '';
    const port = parsePort(name.slice(extensionPrefix.length));
    if (port === undefined) return;
    this.neighbors.set(neighbor.id, { ip: neighbor.address.ip, port });
    this.filePeers.addNeighbors();
  }

  /** A former neighbor may still share files, so it stays in the list of file peers. */
  neighborRemoved({ id }: Neighbor): void {
    this.neighbors.delete(id);
  }

  // Datagrams

  readDatagram(from: Address, bytes: Uint8Array): void {
    const message = decodeFileMessage(bytes);
    if (message.ok) return this.handleFileMessage(from, message.value);
    const text = Buffer.from(bytes).toString('latin1');
    this.context.log.recordDropped(message.error, text, formatAddress(from), bytes.length);
  }

  private handleFileMessage(from: Address, message: FileMessage): void {
    switch (message.msgtype) {
      case 'ping':
        return sendFileMessage(this.fileContext, from, { msgtype: 'pong', replyto: message.msgid });
      case 'getpeerlist': {
        if (!this.addressTokens.mayAnswerBriefly(from)) return;
        const peers = this.filePeers.list().filter((one) => !sameAddress(one, from));
        const replyto = message.msgid;
        sendFileMessage(this.fileContext, from, { msgtype: 'peerlist', replyto, peers });
        // A node that asks for the list may share files too.
        return this.filePeers.addCandidate(from);
      }
      case 'search': {
        const isHere = this.options.store.find(message.filename) !== undefined;
        return this.searches.handleRequest(message, from, isHere ? this.self : undefined);
      }
      case 'getfile':
        return this.fileServer.handleRequest(message, from);
      case 'pong':
      case 'peerlist':
        return this.filePeers.handleReply(from, message);
      case 'searchresult':
        return this.searches.handleResult(message.replyto, message.atpeer, from);
      case 'filecontents':
        for (const fileFetch of this.fetches.values()) if (fileFetch.receive(message)) return;
        this.handleProviderAnswer(message);
    }
  }

  // Console commands

  /** @param print called with a line for each provider, or once if there is none. */
  search(filename: string, print: Print): void {
    const { timers, limits, secretTokens } = this.fileContext;
    const noneTimer = timers.create(() => print(`no peer that was asked has ${quote(filename)}`));
    noneTimer.after(limits.findMs);
    this.findProviders(filename, (provider) => {
      noneTimer.clear();
      print(`${quote(filename)} is at ${formatAddress(provider)}`);
      const msgid = secretTokens.nextToken();
      requestFileInfo(this.fileContext, provider, msgid, filename);
      this.providerQueries.set(msgid, { provider, print });
    });
  }

  private handleProviderAnswer({ replyto, size, sha256 }: FileBlock): void {
    const query = typeof replyto === 'string' ? this.providerQueries.get(replyto) : undefined;
    if (query === undefined) return;
    this.providerQueries.delete(replyto as string);
    const isChecking = size !== undefined && sha256 === undefined;
    if (isChecking) query.print(hashingText(formatAddress(query.provider), size));
  }

  /** @param print called with the result. */
  fetch(filename: string, print: Print): void {
    // Two downloads would write to the same partial file.
    if (this.fetches.has(filename)) {
      return print(`${quote(filename)} is already being downloaded`);
    }
    const { fetchesMax } = this.fileContext.limits;
    if (this.fetches.size >= fetchesMax) {
      return print(`${fetchesMax} downloads are in progress: wait for one to finish`);
    }
    const fileFetch = new FileFetch(this.fileContext, {
      filename,
      downloadTarget: this.options.downloadTarget,
      find: this.findProviders,
      ended: (outcome) => {
        this.fetches.delete(filename);
        print(this.logEnd(filename, outcome));
      },
    });
    this.fetches.set(filename, fileFetch);
  }

  /** Lines for `/files`. */
  describe(): string[] {
    const others = this.filePeers.list().map(formatAddress);
    const { files, isComplete } = this.options.store.list();
    return [
      ...files.map(({ name, size }) => `${quote(name)}  ${bytesText(size)}`),
      ...(isComplete ? [] : ['(more files are not listed)']),
      ...[...this.fetches.values()].map((fileFetch) => fileFetch.describe()),
      `${files.length === 0 ? 'no files shared' : 'shared'} at ${formatAddress(this.self)}`,
      `other peers that share files: ${others.join(' ') || 'none yet'}`,
    ];
  }

  /** Partial downloads are kept. */
  stop(): void {
    for (const fileFetch of this.fetches.values()) fileFetch.stop();
  }

  private readonly findProviders: FindProviders = (file, found) =>
    this.searches.start(file, (provider) => {
      this.context.log.writeRequired({
        event: 'file-found',
        file,
        holder: formatAddress(provider),
      });
      found(provider);
    });

  private logEnd(file: string, outcome: FetchedFile | string): string {
    const { runtime } = this.context;
    if (typeof outcome === 'string') {
      runtime.record({ event: 'file-missed', file, reason: outcome });
      return `the file ${quote(file)} was not downloaded: ${outcome}`;
    }
    const { size: bytes, sha256: hash, tookMs, senders: holders } = outcome;
    const ms = Math.round(tookMs);
    runtime.record({ event: 'file-got', file, bytes, hash, ms, holders });
    // There are no senders if the file is empty or was complete before.
    const from = holders.length > 0 ? ` from ${holders.join(' ')}` : '';
    return `${quote(file)} downloaded: ${bytesText(bytes)} in ${formatSeconds(ms)}${from}`;
  }
}
