/**
 * The agent's side toward the network: the extension `agent`. It gives each of its messages to one
 * of its parts. A peer offers it only once its user or a neighbor uses it, so it is free otherwise.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Connection } from '@hearsay/common/node/connections';
import {
  type AgentWireMessage,
  agentExtension,
  decodeAgentMessage,
  encodeAgentMessage,
  hasAgentTitle,
  probeAnswers,
  probeTitle,
} from '@hearsay/common/protocol/agent-message';
import type { WithheldFilter } from '../gossip/repair.js';
import type { ConnectionSource, Neighbor, ProtocolExtension } from '../neighbors/neighbor.js';
import { Streams } from '../streams/streams.js';
import { AgentContext, type AgentOptions, type AgentParts } from './agent-context.js';
import { Answers } from './answers.js';
import { Bridge } from './bridge.js';
import { Broadcasts } from './broadcasts.js';
import { Delivery } from './delivery.js';
import { Maps } from './maps.js';
import { Members } from './members.js';
import { OldNodes } from './old-nodes.js';
import { Queries } from './queries.js';
import { TopicLists } from './topic-lists.js';

export class AgentExtension implements ProtocolExtension {
  readonly members: Members;
  readonly streams: Streams;
  readonly delivery: Delivery;
  readonly bridge: Bridge;
  readonly oldNodes: OldNodes;
  readonly queries: Queries;
  readonly broadcasts: Broadcasts;
  /** This is undefined until a user or a neighbor uses a map. */
  maps: Maps | undefined;
  isStopped = false;
  onStop: (() => void) | undefined;
  readonly context: AgentContext;
  readonly answers: Answers;
  private readonly topicLists: TopicLists;

  constructor(
    parts: AgentParts,
    private readonly options: AgentOptions,
  ) {
    const context = new AgentContext(parts, options);
    this.context = context;
    this.members = new Members(context, options.profile ?? { version: 'unknown' }, () => {
      this.streams.activate([agentExtension]);
      for (const neighbor of parts.neighbors.list()) this.oldNodes.look(neighbor);
    });
    const { list } = this.members;
    this.broadcasts = new Broadcasts(context);
    this.answers = new Answers(context, list);
    this.topicLists = new TopicLists(context.peer, list, this.answers);
    this.delivery = new Delivery(context, list, this.answers);
    const { broadcasts, answers, delivery } = this;
    this.streams = new Streams(context.peer, parts.neighbors, {
      reader: delivery,
      receiveMap: (...frame) => this.useMaps().replication.receive(...frame),
      sign: options.signer && ((text) => context.signed(text)),
      verify: options.signer && ((...args) => context.forgeryReason(...args)),
    });
    this.bridge = new Bridge(context, list, broadcasts, answers, delivery, this.streams);
    this.oldNodes = new OldNodes(context, list, this.streams, () => {
      this.bridge.backfill();
      this.maps?.reportOldNodes();
    });
    this.queries = new Queries(context, this.members, this.broadcasts, this.answers);
  }

  /** A peer that has a name, a tag, a topic or the profile `lan` announces itself at once. */
  start(): void {
    const { name, tags = {}, topics = {} } = this.members.list.profile;
    const isDescribed = name !== undefined || Object.keys({ ...tags, ...topics }).length > 0;
    if (isDescribed || this.context.peer.settings.preset === 'lan') this.members.list.activate();
    if (this.options.mapStore?.data.writers.size) this.useMaps();
  }

  useMaps(): Maps {
    if (this.maps !== undefined) return this.maps;
    this.maps = new Maps(this, this.options.mapStore);
    if (!this.isStopped) this.members.list.activate();
    this.context.peer.runtime.requestBatchEnd();
    return this.maps;
  }

  /** Ends all calls that wait. */
  stop(): void {
    this.isStopped = true;
    this.onStop?.();
    this.flush();
    this.maps?.stop();
    this.members.stop();
    this.answers.endAll();
  }

  /** Sends what this turn has brought. A flooded line goes ahead of its copy in the stream. */
  flush(): void {
    this.broadcasts.forwardPending();
    this.maps?.flush();
    this.streams.flush();
  }

  leave(): void {
    this.maps?.flush();
    this.streams.leave();
    this.members.list.leave();
    this.stop();
  }

  /** @returns which messages repair must hide from a neighbor, or undefined for none. */
  withheldFrom(neighbor: Neighbor): WithheldFilter {
    if (!this.members.list.isActive) return undefined;
    return (text) => this.broadcasts.isWithheld(neighbor, text);
  }

  extensionNameFor(neighbor: Neighbor): string | undefined {
    // A new connection may lead to a restarted process.
    this.neighborRemoved(neighbor);
    return this.members.list.isActive ? agentExtension : undefined;
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    if (names.includes(agentExtension) && !this.context.partners.has(neighbor)) this.add(neighbor);
    this.oldNodes.look(neighbor);
  }

  private add(neighbor: Neighbor): void {
    this.members.list.activate();
    this.context.partners.add(neighbor);
    neighbor.forwardByConnection(encodeAgentMessage(this.members.list.own.claim));
    if (this.streams.senders.has(neighbor)) this.context.unconfirmed.add(neighbor);
    this.members.list.sendSum(neighbor);
    this.bridge.contents.partnerAdded(neighbor);
  }

  neighborRemoved(neighbor: Neighbor): void {
    this.context.unconfirmed.delete(neighbor);
    this.oldNodes.neighborRemoved(neighbor);
    if (this.context.partners.delete(neighbor)) this.bridge.contents.partnerRemoved(neighbor);
  }

  /** @returns false if the text is not for the agent. */
  receive(text: string, source: ConnectionSource): boolean {
    // A peer that exchanges no members still answers that it is not the probed one.
    if (!this.members.list.isActive && !text.startsWith(probeTitle)) return false;
    const { limits, log } = this.context.peer;
    const isLong =
      this.bridge.contents.hasFetched &&
      !text.startsWith('Block:') &&
      Buffer.byteLength(text) > limits.messageBytesMax;
    if (!isLong && !hasAgentTitle(text)) return false;
    const problem = isLong ? 'too long' : this.handle(text, source);
    if (problem === undefined) return true;
    log.recordDropped(problem, text, source.from);
    return true;
  }

  /** @returns why the message was dropped, if it was. */
  private handle(text: string, { connection, neighbor }: ConnectionSource): string | undefined {
    if (neighbor !== undefined && this.broadcasts.receiveCopy(text, neighbor)) return undefined;
    const message = decodeAgentMessage(text);
    if (message === undefined) return 'malformed agent message';
    if (message.kind === 'probe') {
      const isHere = message.run === this.members.list.own.run;
      this.context.peer.connections.send(connection, probeAnswers[isHere ? 'here' : 'absent']);
      this.members.unreached.forgetOwnFailures();
      return undefined;
    }
    if (message.kind === 'direct') {
      if (!this.mayAnswerFor(message.from, connection, neighbor)) return "in another peer's name";
      const whole = this.answers.join(connection, message);
      // A peer that is no neighbor can claim any address, so rate limits count its socket's IP.
      const source = neighbor?.id ?? connection.remote.ip;
      if (whole?.type === 'Topics')
        return (
          this.queries.refusalOf(`topics ${source}`) ??
          this.topicLists.receive(whole.from, whole.body.text)
        );
      if (whole?.type === 'Request')
        return this.queries.receive(whole, source, connection.fingerprint);
      return whole && void this.answers.receive(whole);
    }
    if (neighbor === undefined || !this.context.partners.has(neighbor))
      return 'agent was not offered';
    return this.handleOfPartner(text, message, neighbor);
  }

  private mayAnswerFor(id: NodeId, { fingerprint }: Connection, neighbor: Neighbor | undefined) {
    if (neighbor !== undefined) return neighbor.id === id;
    return this.context.peer.knownKeys.maySignFor(id, fingerprint);
  }

  private handleOfPartner(text: string, message: AgentWireMessage, neighbor: Neighbor) {
    const { members, bridge, queries } = this;
    if (message.kind === 'member') {
      return members.list.receive(neighbor, message, (merge) =>
        this.topicLists.complete(message, neighbor.id, () => {
          merge();
          if (message.profile.hasOldNeighbor) this.oldNodes.check();
        }),
      );
    }
    if (message.kind === 'members') members.list.receiveSum(neighbor, message.sum);
    else if (message.kind === 'unreached')
      members.unreached.receive(neighbor, message.address, message.incarnation);
    else if (message.kind === 'content')
      bridge.contents.receive(neighbor, message.what, message.id);
    else if (message.kind === 'block') {
      const { id, index, data } = message;
      if (data === undefined) bridge.contents.sendBlock(neighbor, id, index);
      else bridge.contents.receiveBlock(neighbor, id, index, data);
    } else if (message.kind === 'broadcast') {
      const { body, author } = message;
      if (body.type !== 'Query') return bridge.receive(text, message, body, neighbor) as undefined;
      const limitOf = () => queries.refusalOf(author);
      const arrival = this.broadcasts.receive(text, message, neighbor, limitOf);
      arrival?.forward();
      if (arrival !== undefined) queries.answer(arrival.envelope, body);
    }
    return undefined;
  }
}
