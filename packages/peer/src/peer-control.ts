/** What a program can ask of a peer in its own process. The console is the same for people. */
import type { NodeId } from '@hearsay/common/address';
import { decode } from '@hearsay/common/protocol/codec';
import { failure, type Result, success } from '@hearsay/common/result';
import type { Agent } from './agent/agent.js';
import type { AgentExtension } from './agent/agent-extension.js';
import { PeerAgent } from './agent/peer-agent.js';
import type { ConsoleParts } from './console/peer-console.js';
import type { DeliveredMessage } from './gossip/gossip.js';
import type { EncodedMessage } from './gossip/message-format.js';
import type { HistoryEntry } from './gossip/message-list.js';
import { PublishAllowance } from './publish-allowance.js';

export class PeerControl {
  /** Liveness requests of nodes that are not neighbors. */
  probesAnswered = 0;
  readonly agent: Agent;
  readonly allowance: PublishAllowance;
  private headerBytes: number | undefined;

  /** @param timersChanged must follow each call that may have set a timer. */
  constructor(
    private readonly parts: ConsoleParts & { readonly agent: AgentExtension },
    private readonly startLeaving: () => void,
    private readonly timersChanged: () => void,
  ) {
    this.allowance = new PublishAllowance(parts.context.runtime);
    this.agent = new PeerAgent(parts.context, parts.agent, this, timersChanged);
  }

  /** From now on, repair also brings the messages that the peer misses while it is alone. */
  subscribe(listener: (message: DeliveredMessage) => void): void {
    this.parts.gossip.listeners.push(listener);
    this.parts.repair.join();
    this.timersChanged();
  }

  /** Requests new lists if they lack this neighbor: until then its rate limit is low. */
  lookUp(neighbor: NodeId): void {
    if (this.parts.neighbors.get(neighbor)?.isUnlisted !== true) return;
    this.parts.discovery.refreshSoon();
    this.timersChanged();
  }

  /** Whether the first lists have arrived, and each chosen neighbor has answered or failed. */
  get hasJoined(): boolean {
    const { discovery, neighbors } = this.parts;
    if (discovery.isJoining === true || neighbors.isConnecting) return false;
    return [...neighbors.list()].every(
      ({ kind, hasAnswered }) => hasAnswered || kind === 'classic',
    );
  }

  /** Whether each seed has dialed back, after which it names this peer to others. */
  get isListed(): boolean {
    return this.probesAnswered >= this.parts.discovery.registeredSeeds.length;
  }

  get neighbors(): { address: NodeId; fingerprint: string | undefined }[] {
    const { neighbors, udpGossip } = this.parts;
    const ids = [...neighbors.ids(), ...(udpGossip?.activeClassicPeers() ?? [])];
    return ids.map((address) => ({ address, fingerprint: neighbors.get(address)?.fingerprint }));
  }

  get knownPeers(): readonly NodeId[] {
    return this.parts.discovery.knownPeers;
  }

  /** What the longest header and the signature leave of a message. */
  get textBytesMax(): number {
    // Measured once, since with TLS that takes a signature.
    this.headerBytes ??= Buffer.byteLength(this.longestMessage(''));
    return this.parts.context.limits.messageBytesMax - this.headerBytes;
  }

  /** Whether other peers would accept a message with this text. */
  isDecodable(text: string): boolean {
    return decode(this.longestMessage(text)).ok;
  }

  /** @returns the number of neighbors that the text was sent to, or why it was not sent. */
  publish(text: string): Result<number, string> {
    const { gossip } = this.parts;
    const sentBefore = gossip.sent;
    const problem = gossip.publish(text);
    this.timersChanged();
    return problem === undefined ? success(gossip.sent - sentBefore) : failure(problem);
  }

  /** The message that `publish` has just sent, as other peers see it. */
  ownMessage(text: string): DeliveredMessage {
    const { context, messages, agent } = this.parts;
    const [{ hashed, receivedAtMs: sentAt }] = messages.history.newest(1) as [HistoryEntry];
    const { selfId: author } = context;
    return { text, author, receivedFrom: author, sentAt, id: hashed.hash, signer: agent.signer };
  }

  /** Sends the messages that diffusion holds back. */
  flush(): void {
    this.parts.gossip.flush();
    this.timersChanged();
  }

  /** Whether neighbors have acknowledged all datagrams. */
  get isAcknowledged(): boolean {
    return this.parts.udpGossip?.acknowledgements.areOutstanding !== true;
  }

  /** Tells the seeds and neighbors. The peer exits after `leaveMs`. */
  leave(): void {
    this.startLeaving();
    this.timersChanged();
  }

  get hasConnections(): boolean {
    return this.parts.context.connections.count > 0;
  }

  private longestMessage(text: string): string {
    const { self, runtime, limits } = this.parts.context;
    const own = { self, number: limits.messageNumberMax, wallMs: runtime.wallMs(), text };
    return (this.parts.gossip.format.write(own, () => false) as EncodedMessage).message;
  }
}
