/** Carries out the commands typed in the terminal. */

import { formatAddress, parseAddress } from '@hearsay/common/address';
import { quote } from '@hearsay/common/control-characters';
import { pluralize } from '@hearsay/common/pluralize';
import type { PeerContext } from '../context.js';
import type { FileSharing } from '../files/file-sharing.js';
import type { Gossip } from '../gossip/gossip.js';
import { isAscii } from '../gossip/message-format.js';
import type { HistoryEntry, MessageList } from '../gossip/message-list.js';
import type { Repair } from '../gossip/repair.js';
import type { Liveness } from '../liveness/liveness.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import type { UdpGossip } from '../udp/udp-gossip.js';
import {
  type ConsoleCommand,
  type ConsoleView,
  helpLines,
  parseCommand,
} from './command-parser.js';

export interface ConsoleParts {
  readonly context: PeerContext;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly liveness: Liveness;
  readonly messages: MessageList;
  readonly gossip: Gossip;
  readonly repair: Repair;
  readonly udpGossip: UdpGossip | undefined;
  readonly files: FileSharing | undefined;
}

export interface ConsoleOptions {
  /** Whether the user does not see the log records. */
  readonly isQuiet?: boolean | undefined;
  readonly logFile?: string | undefined;
}

interface ExitActions {
  leave(): void;
  quit(): void;
}

const noFilesText = 'this peer shares no files: start it with --share DIR';

export class PeerConsole {
  constructor(
    private readonly parts: ConsoleParts,
    private readonly options: ConsoleOptions,
    private readonly exitActions: ExitActions,
  ) {}

  handleLine(line: string): void {
    const command = parseCommand(line);
    switch (command.kind) {
      case 'nothing':
        return;
      case 'gossip':
        return this.sendMessage(command.text);
      case 'show':
        return this.show(command.what);
      case 'leave':
        return this.exitActions.leave();
      case 'quit':
        return this.exitActions.quit();
      case 'forget':
        return this.print(forgetLines(this.parts.context, command.address));
      case 'search':
      case 'get':
        return this.searchOrFetch(command.kind, command.file);
      case 'unknown':
        return this.print([unknownCommandText(command)]);
    }
  }

  private print(lines: readonly string[]): void {
    this.parts.context.runtime.print(lines);
  }

  private sendMessage(text: string): void {
    const { repair, gossip, udpGossip, neighbors } = this.parts;
    // Without neighbors, repair spreads the message later.
    repair.join();
    const problem = gossip.publish(text);
    const excludedPeers = isAscii(text) ? [] : (udpGossip?.activeClassicPeers() ?? []);
    if (problem !== undefined) this.print([problem]);
    else if ((udpGossip ?? neighbors).size === 0)
      this.print([udpGossip?.silentPeersText ?? 'no neighbors yet: no peer has received it']);
    else if (excludedPeers.length > 0)
      this.print([
        `not sent to classic peers, because it is not ASCII: ${excludedPeers.join(' ')}`,
      ]);
  }

  private searchOrFetch(what: 'search' | 'get', file: string): void {
    const { files } = this.parts;
    if (files === undefined) return this.print([noFilesText]);
    if (file === '') return this.print([`/${what} NAME: give the name of a file`]);
    if (what === 'get') files.fetch(file, (line) => this.print([line]));
    else files.search(file, (line) => this.print([line]));
  }

  private show(what: ConsoleView): void {
    const { context, discovery, neighbors, liveness, udpGossip, files } = this.parts;
    switch (what) {
      case 'help':
        return this.print(helpLines);
      case 'seeds':
        return this.print(discovery.describe());
      case 'peers':
        return this.print(peersLines(context, neighbors, liveness, discovery, udpGossip));
      case 'files':
        return this.print(files?.describe() ?? [noFilesText]);
      case 'log':
        return this.print([this.options.logFile ?? 'there is no log file']);
      case 'ml':
        return this.showMessageList();
    }
  }

  /** The rows are log records. Print them only if the user does not see these. */
  private showMessageList(): void {
    const rows = this.parts.gossip.listLog.writeNewest();
    if (this.options.isQuiet !== true) return;
    this.print(messageListLines(rows, this.parts.messages.size));
  }
}

function unknownCommandText({ name, suggestions }: ConsoleCommand & { kind: 'unknown' }): string {
  const suggestion = suggestions.length === 0 ? '' : ` Did you mean ${suggestions.join(' or ')}?`;
  return `unknown command ${name}.${suggestion} /help lists all commands`;
}

/** `/ml`. @param count messages in the list. */
function messageListLines(rows: readonly HistoryEntry[], count: number): string[] {
  return [
    `${pluralize(count, 'message')}, the newest ${rows.length}:`,
    ...rows.map(({ hashed, from, sentTo }) => {
      const to = sentTo.join(' ') || 'no neighbor';
      return `${hashed.hash}  ${quote(hashed.text)}  from ${from}  to ${to}`;
    }),
  ];
}

/** `/peers` */
function peersLines(
  { settings }: PeerContext,
  neighbors: Neighbors,
  liveness: Liveness,
  discovery: Discovery,
  udpGossip: UdpGossip | undefined,
): string[] {
  const others = discovery.knownPeers.filter((id) => neighbors.get(id) === undefined);
  return [
    pluralize(neighbors.size, 'neighbor'),
    ...[...neighbors.list()].map((neighbor) => {
      const { id, kind, isDialedByUs, fingerprint } = neighbor;
      const strikes = `${liveness.strikesOf(neighbor)}/${settings.strikesMax} strikes`;
      const key = fingerprint === undefined ? '' : `  key ${fingerprint}`;
      return `${id}  ${kind}  connected ${isDialedByUs ? 'by' : 'to'} us  ${strikes}${key}`;
    }),
    ...(udpGossip?.describe() ?? []),
    `${pluralize(others.length, 'other')} known${others.length > 0 ? `: ${others.join(' ')}` : ''}`,
  ];
}

/** `/forget`: the next key at that address is accepted. */
function forgetLines({ knownKeys }: PeerContext, text: string): string[] {
  const address = parseAddress(text);
  if (!address.ok) return [`/forget IP:PORT: ${address.error.fix}`];
  const isForgotten = knownKeys.forget(formatAddress(address.value));
  return [isForgotten ? `forgotten: ${text}` : `no known key for ${text}`];
}
