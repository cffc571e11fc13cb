/**
 * Checks the datagrams of file sharing when they are sent: searches must end, and no attacker may
 * make a node flood a victim that asked for nothing.
 */
import type { NodeId } from '@hearsay/common/address';
import {
  decodeFileMessage,
  type FileMessage,
  type SearchRequest,
} from '@hearsay/peer/variants/files/file-message';
import type { Member } from '../cluster/cluster-member.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { clockRateMax } from '../plans/plan.js';
import type { ReportBreach } from './properties.js';

/** The way of one search through the network. */
interface SearchTrace {
  /** The node that started it. */
  readonly origin: NodeId;
  /** By node: the maximum hop count with which a search reached it. */
  readonly hopsByNode: Map<NodeId, number>;
  /** By process: when it sent the search, in ms of the simulator's time, and to which nodes. */
  readonly sendsByProcess: Map<number, { readonly atMs: number; readonly to: Set<NodeId> }>;
}

/** What one process knows about one address. */
interface KnownAddress {
  readonly tokens: Set<string>;
  isProven: boolean;
  /** The last long answer to an unverified address, in ms of the simulator's time. */
  lastLongReplyMs: number;
}

export class FileMonitor {
  /** Datagrams about files so far. */
  count = 0;
  private readonly searches = new Map<string, SearchTrace>();
  private readonly knownAddresses = new Map<string, KnownAddress>();

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly report: ReportBreach,
  ) {}

  sent(from: NodeId, to: NodeId, bytes: Uint8Array): void {
    this.count += 1;
    const read = decodeFileMessage(bytes);
    if (!read.ok) return;
    const message = read.value;
    const [sender, receiver] = [this.cluster.memberAt(from), this.cluster.memberAt(to)];
    if (receiver !== undefined && 'token' in message && 'msgid' in message) {
      const client = this.knownAddress(receiver, from);
      if (client.tokens.has(message.token ?? '')) client.isProven = true;
    }
    if (message.msgtype === 'search') this.checkSearch(sender, from, to, message);
    if (sender !== undefined && 'replyto' in message) {
      this.checkReply(sender, to, message, bytes.length);
    }
  }

  private checkReply(sender: Member, to: NodeId, message: FileMessage, length: number): void {
    const { nowMs } = this.cluster.simulator;
    const client = this.knownAddress(sender, to);
    if ('token' in message && message.token !== undefined) client.tokens.add(message.token);
    const { unverifiedReplyBytesMax, unverifiedPauseMs } = this.cluster.limits;
    if (length <= unverifiedReplyBytesMax || client.isProven) return;
    const pauseMs = nowMs - client.lastLongReplyMs;
    client.lastLongReplyMs = nowMs;
    if (pauseMs >= unverifiedPauseMs / clockRateMax) return;
    const found = `${length} bytes to ${to} only ${pauseMs} ms after the last`;
    this.report('no-flood', [sender], found);
  }

  private checkSearch(
    sender: Member | undefined,
    origin: NodeId,
    to: NodeId,
    { searchid = '', hops = Number.POSITIVE_INFINITY }: SearchRequest,
  ): void {
    const { nowMs } = this.cluster.simulator;
    const search: SearchTrace = this.searches.get(searchid) ?? {
      origin,
      hopsByNode: new Map(),
      sendsByProcess: new Map(),
    };
    this.searches.set(searchid, search);
    if (sender !== undefined) {
      const { searchHopsMax } = this.cluster.limits;
      const hopsMax =
        search.origin === origin ? searchHopsMax : (search.hopsByNode.get(origin) ?? 0) - 1;
      const before = search.sendsByProcess.get(sender.processNumber) ?? {
        atMs: nowMs,
        to: new Set(),
      };
      search.sendsByProcess.set(sender.processNumber, before);
      const isRepeat = before.atMs !== nowMs || before.to.has(to);
      before.to.add(to);
      if (isRepeat) this.report('search-once', [sender], `sent to ${to} again`);
      if (hops > hopsMax) {
        const found = `its hop count is ${hops}, and should be at most ${hopsMax}`;
        this.report('search-once', [sender], found);
      }
    }
    search.hopsByNode.set(to, Math.max(hops, search.hopsByNode.get(to) ?? 0));
  }

  private knownAddress({ processNumber }: Member, id: NodeId): KnownAddress {
    const key = `${processNumber} ${id}`;
    const known = this.knownAddresses.get(key) ?? {
      tokens: new Set(),
      isProven: false,
      lastLongReplyMs: Number.NEGATIVE_INFINITY,
    };
    this.knownAddresses.set(key, known);
    return known;
  }
}
