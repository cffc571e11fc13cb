/** Carries out the commands typed in the terminal. */

import { formatAddress, parseAddress } from '@hearsay/common/address';
import { quote } from '@hearsay/common/control-characters';
import { routeOf } from '@hearsay/common/log/message-route';
import { pluralize } from '@hearsay/common/pluralize';
import { describeUnknown } from '@hearsay/common/typed-line';
import type { PeerContext } from '../context.js';
import type { Gossip } from '../gossip/gossip.js';
import type { MessageList } from '../gossip/message-list.js';
import type { Liveness } from '../liveness/liveness.js';
import type { Discovery } from '../neighbors/discovery.js';
import type { Neighbors } from '../neighbors/neighbors.js';
import { isAscii } from '../variants/udp/dated-format.js';
import type { Variants } from '../variants/variants.js';
import { type ConsoleCommand, helpLines, parseCommand } from './command-parser.js';

interface ConsoleParts {
  readonly context: PeerContext;
  readonly discovery: Discovery;
  readonly neighbors: Neighbors;
  readonly messages: MessageList;
  readonly gossip: Gossip;
  readonly liveness: Liveness;
  readonly variants: Variants;
  sendTyped(text: string): string | undefined;
  leave(): void;
  stopping(reason: string): void;
}

export const noNeighborsText = 'no neighbors yet: no peer has received it';
const noFilesText = 'this peer shares no files: start it with --share DIR';

export class PeerConsole {
  constructor(
    private readonly parts: ConsoleParts,
    private readonly logFile: string | undefined,
  ) {}

  handleLine(line: string): void {
    const lines = this.run(parseCommand(line, this.help()));
    if (lines.length > 0) this.parts.context.runtime.print(lines);
  }

  /** Leaves out the commands that have nothing to work on in this peer's network. */
  private help(): string[] {
    const { context, discovery, variants } = this.parts;
    const useless = [
      ...(discovery.usesSeeds ? [] : ['/seeds']),
      ...(variants.files ? [] : ['/search', '/get', '/files']),
      ...(context.settings.transport === 'tls' ? [] : ['/forget']),
      ...(this.logFile ? [] : ['/log']),
    ];
    return helpLines.filter((line) => !useless.some((name) => line.startsWith(`${name} `)));
  }

  /** @returns the lines to print. */
  private run(command: ConsoleCommand): readonly string[] {
    switch (command.kind) {
      case 'gossip':
        return this.sendMessage(command.text);
      case 'help':
        return this.help();
      case 'seeds':
        return this.describeSeeds();
      case 'peers':
        return this.describePeers();
      case 'files':
        return this.parts.variants.files?.describe() ?? [noFilesText];
      case 'log':
        return [this.logFile ?? 'there is no log file'];
      case 'ml':
        return this.describeMessageList();
      case 'forget':
        return [this.forgetKey(command.text)];
      case 'search':
      case 'get':
        return this.searchOrFetch(command.kind, command.text);
      case 'unknown':
        return [describeUnknown(command)];
    }
    if (command.kind === 'leave') this.parts.leave();
    if (command.kind === 'quit') this.parts.stopping('quit');
    return [];
  }

  private sendMessage(text: string): string[] {
    const { udp } = this.parts.variants;
    const problem = this.parts.sendTyped(text);
    if (problem !== undefined) return [problem];
    if (this.parts.gossip.targets.size === 0) {
      return [udp?.silentPeersText ?? noNeighborsText];
    }
    const excluded = isAscii(text) ? [] : (udp?.activeClassicPeers() ?? []);
    if (excluded.length === 0) return [];
    return [`not sent to classic peers, because it is not ASCII: ${excluded.join(' ')}`];
  }

  private searchOrFetch(what: 'search' | 'get', file: string): string[] {
    const { context, variants } = this.parts;
    const { files } = variants;
    if (files === undefined) return [noFilesText];
    if (file === '') return [`/${what} NAME: give the name of a file`];
    files[what === 'get' ? 'fetch' : 'search'](file, (line) => context.runtime.print([line]));
    return [];
  }

  /** The rows are log records, so they are printed only if the user does not see the log. */
  private describeMessageList(): string[] {
    const rows = this.parts.gossip.listLog.writeNewest();
    if (!this.parts.context.settings.quiet) return [];
    return [
      `${pluralize(this.parts.messages.size, 'message')}, the newest ${rows.length}:`,
      ...rows.map((row) => {
        const route = routeOf(row).map((phrase) => phrase.join(' '));
        return [row.hash, quote(row.message), ...route].join('  ');
      }),
    ];
  }

  /** A list can be a minute old, so the answer waits for new lists. */
  private describeSeeds(): string[] {
    const { context, discovery } = this.parts;
    if (discovery.withNewLists === undefined) return discovery.describe();
    discovery.withNewLists(() => context.runtime.print(discovery.describe()));
    return [];
  }

  private describePeers(): string[] {
    const { context, neighbors, liveness, discovery, variants } = this.parts;
    const others = discovery.knownPeers.filter((id) => neighbors.get(id) === undefined);
    const list = others.length > 0 ? `: ${others.join(' ')}` : '';
    return [
      pluralize(neighbors.size, 'neighbor'),
      ...[...neighbors.list()].map((neighbor) => {
        const { id, kind, isDialedByUs, fingerprint } = neighbor;
        const strikes = `${liveness.strikesOf(neighbor)}/${context.settings.strikesMax} strikes`;
        const key = fingerprint === undefined ? '' : `  key ${fingerprint}`;
        return `${id}  ${kind}  connected ${isDialedByUs ? 'by' : 'to'} us  ${strikes}${key}`;
      }),
      ...(variants.udp?.describe() ?? []),
      `${pluralize(others.length, 'other')} known${list}`,
    ];
  }

  /** After this, the peer accepts the next key that it finds at that address. */
  private forgetKey(text: string): string {
    const address = parseAddress(text);
    if (!address.ok) return `/forget IP:PORT: ${address.error}`;
    const wasKnown = this.parts.neighbors.dialer.forgetKey(formatAddress(address.value));
    return wasKnown ? `forgotten: ${text}` : `no known key for ${text}`;
  }
}
