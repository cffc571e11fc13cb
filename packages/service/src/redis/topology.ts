/**
 * Decides which clients are told the port's own address when they ask for the cluster's nodes.
 *
 * Behind a forwarded port that address is wrong, and may even belong to another server. The port
 * cannot see a forwarder, and no reply means "the address that you have dialed" to all clients.
 * A client that its user has set up for Redis Cluster needs the address, and is told it. But two
 * libraries ask every server, and move to the address in the reply. The port recognizes them by
 * their names, or by their handshakes, since old versions send no name and users can change it.
 */

import type { Agent } from '../agent.js';
import type { Words } from './request-parser.js';

/** What this file needs of a client. */
interface Asker {
  readonly software: { readonly 'lib-name': string };
  readonly port: { readonly agent: Agent };
}

type AskingLibrary = 'StackExchange.Redis' | 'rueidis';

export type TopologyQuestion = 'slots' | 'nodes' | 'shards';

/** `address` names this port, `empty` names no node, and `refusal` is an error. */
type TopologyAnswer = 'address' | 'empty' | 'refusal';

const revealingCommands = new Set(['config', 'info', 'client|tracking']);
/** The words that reveal a library are shorter, and a huge word must not be copied. */
const wordBytesMax = 32;

/** valkey-go is a fork of rueidis. */
function libraryNamed(name: string): AskingLibrary | undefined {
  if (name.startsWith('SE.Redis')) return 'StackExchange.Redis';
  return /^(rueidis|valkey$)/.test(name) ? 'rueidis' : undefined;
}

export class Topology {
  private revealed: AskingLibrary | undefined;
  private previous = '';
  private lastQuestion: TopologyQuestion | undefined;

  constructor(private readonly client: Asker) {}

  /** Sees each request, including those with a command that the port lacks. */
  notice(name: string, words: Words): void {
    if (!revealingCommands.has(name)) return;
    const start = words.slice(0, 4).map((word) => word.slice(0, wordBytesMax));
    const request = start.join(' ').toLowerCase();
    const asksForRoleAndMode = this.previous === 'info replication' && request === 'info server';
    if (asksForRoleAndMode || /^config get (slave|replica)-read-only$/.test(request))
      this.revealed = 'StackExchange.Redis';
    // Other libraries send this only for their users, after they have named themselves.
    if (request === 'client tracking on optin' && this.client.software['lib-name'] === '')
      this.revealed = 'rueidis';
    this.previous = request;
  }

  /**
   * rueidis sends the same requests with one address as with several, but with several it can
   * fail at a refusal. So wherever it may have those of other peers, it gets an empty list, with
   * which it stays at its addresses. Only a cluster client repeats its question, for example
   * because it needs the node of a shard channel.
   */
  answer(question: TopologyQuestion): TopologyAnswer {
    const library = libraryNamed(this.client.software['lib-name']) ?? this.revealed;
    if (library === 'StackExchange.Redis') return 'refusal';
    if (library === undefined || question === 'nodes') return 'address';
    if (question === this.lastQuestion) return 'address';
    this.lastQuestion = question;
    return this.client.port.agent.knowsOfOthers ? 'empty' : 'refusal';
  }
}
