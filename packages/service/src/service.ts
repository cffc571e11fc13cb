/**
 * The messaging service, as the peer sees it. This class builds the parts, and gives each event,
 * line and frame to the part that handles it. `Agent` is the side that programs see.
 *
 * The service sends nothing until its user or a neighbor uses it. Then it offers two extensions:
 * `agent` has the lines of members and queries, and `streams` has the frames of topics and maps.
 */

import type { NodeId } from '@hearsay/common/address';
import type { Message } from '@hearsay/common/api';
import type {
  LineSource,
  Neighbor,
  NeighborChange,
  PeerChange,
  Service,
  ServiceHost,
} from '@hearsay/common/node/service';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import { ended } from './checks.js';
import { Bridge } from './compat/bridge.js';
import { OldNodes } from './compat/old-nodes.js';
import { TopicLists } from './compat/topic-lists.js';
import { ServiceContext, type SigningOptions } from './context.js';
import { Handover } from './handover/handover.js';
import { Broadcasts } from './link/broadcasts.js';
import { StalledLinks } from './link/stalled-links.js';
import { CatchUp } from './maps/catch-up.js';
import type { MapStore } from './maps/map-file.js';
import { Maps } from './maps/maps.js';
import { Members } from './members/members.js';
import { Answers } from './queries/answers.js';
import { Detours } from './queries/detours.js';
import { Queries } from './queries/queries.js';
import { Requests } from './queries/requests.js';
import { Receiver } from './streams/receiver.js';
import type { Sender } from './streams/sender.js';
import { Streams } from './streams/streams.js';
import { Delivery } from './topics/delivery.js';
import { NumberedLines } from './topics/numbered-lines.js';
import { PublishQueue } from './topics/publish-queue.js';
import { Publisher } from './topics/publisher.js';
import { Receipts } from './topics/receipts.js';
import { RoundTrips } from './topics/round-trips.js';
import { Subscriptions } from './topics/subscriptions.js';
import {
  type AgentWireMessage,
  agentExtension,
  type DirectMessage,
  decodeAgentMessage,
  hasAgentTitle,
  probeTitle,
} from './wire/agent-message.js';
import { decodeStreamMessage, type StreamMessage } from './wire/stream-message.js';

const malformed = 'malformed stream message';
const countedTypes = new Set<StreamMessage['type']>(['data', 'base', 'pass', 'map']);

/** These parts decide how published messages travel. A caller may give its own subclasses. */
const usualCarriers = { Streams, NumberedLines, Bridge };
export type Carriers = typeof usualCarriers;

export interface ServiceOptions extends SigningOptions {
  /** What the peer says about itself on the member list. */
  readonly profile?: Profile | undefined;
  /** The maps of an earlier process, and the file that keeps them. */
  readonly mapStore?: MapStore | undefined;
  readonly carriers?: Carriers | undefined;
}

export class MessagingService implements Service {
  readonly context: ServiceContext;
  readonly members: Members;
  readonly subscriptions: Subscriptions;
  readonly broadcasts: Broadcasts;
  readonly answers: Answers;
  readonly queries: Queries;
  readonly requests: Requests;
  readonly streams: Streams;
  private readonly receiver: Receiver;
  readonly roundTrips: RoundTrips;
  readonly delivery: Delivery;
  readonly lines: NumberedLines;
  readonly publisher: Publisher;
  readonly queue: PublishQueue;
  readonly handover: Handover;
  readonly oldNodes: OldNodes;
  readonly bridge: Bridge;
  readonly catchUp: CatchUp;
  /** This is undefined until a user or a neighbor uses a map. */
  maps: Maps | undefined;
  readonly detours: Detours;
  private readonly stalledLinks: StalledLinks;
  private readonly topicLists: TopicLists;
  private readonly mapStore: MapStore | undefined;

  constructor(
    readonly host: ServiceHost,
    options: ServiceOptions,
  ) {
    const { profile = { version: 'unknown' }, carriers = usualCarriers } = options;
    const context = new ServiceContext(host, options);
    this.context = context;
    this.mapStore = options.mapStore;
    this.members = new Members(context, profile, () => {
      this.streams.activate([agentExtension]);
      for (const neighbor of host.neighbors.list()) this.oldNodes.look(neighbor);
      this.catchUp.changed();
    });
    const { list } = this.members;
    this.subscriptions = new Subscriptions(context, list);
    this.broadcasts = new Broadcasts(context);
    this.stalledLinks = new StalledLinks(context.peer, (address) => this.members.runAt(address));
    this.detours = new Detours(
      context,
      list,
      (neighbor) => this.streams.senders.get(neighbor)?.channel,
      (...direct) => this.deliverDirect(...direct),
    );
    this.answers = new Answers(context, list, this.detours);
    this.queries = new Queries(context, this.members, this.broadcasts, this.answers);
    this.topicLists = new TopicLists(context.peer, list, this.answers, this.subscriptions.others);
    this.delivery = new Delivery(context, list, this.subscriptions, this.answers, (one) =>
      this.lines.addToGossip(one),
    );
    this.requests = new Requests(context, this.members, this.queries, this.answers);
    this.streams = new carriers.Streams(context, {
      reader: this.delivery,
      members: this.members,
      subscriptions: this.subscriptions,
      receive: (sender, payload) => this.receiveFrame(sender, payload),
    });
    this.roundTrips = new RoundTrips(context.peer, this.streams, this.subscriptions);
    this.receiver = new Receiver(context, this.streams);
    this.lines = new carriers.NumberedLines(context, this.members, this.streams);
    this.oldNodes = new OldNodes(context, list, this.streams, () => {
      this.bridge.writeRetainedLines();
      if (this.maps !== undefined) this.oldNodes.warnOfMaps();
    });
    const { members, subscriptions, broadcasts, answers, delivery, streams, lines, oldNodes } =
      this;
    this.catchUp = new CatchUp(context, members, streams, oldNodes);
    this.bridge = new carriers.Bridge(
      context,
      broadcasts,
      answers,
      delivery,
      streams,
      lines,
      oldNodes,
    );
    const receipts = new Receipts(context, members, subscriptions.index, answers);
    this.publisher = new Publisher(
      context,
      subscriptions,
      delivery,
      receipts,
      streams,
      lines,
      this.bridge,
    );
    this.queue = new PublishQueue(context, members, streams, this.publisher);
    this.streams.retention.waitingBytes = () => this.queue.bytes;
    this.handover = new Handover(context, streams, this.queue, oldNodes);
  }

  useMaps(): Maps {
    if (this.maps !== undefined) return this.maps;
    if (this.oldNodes.arePresent) this.oldNodes.warnOfMaps();
    this.maps = new Maps(this.context, this.members, this.streams, this.catchUp, this.mapStore);
    this.handover.maps = this.maps;
    if (!this.context.isStopped) this.members.list.activate();
    this.catchUp.mapsStarted(this.maps);
    this.context.peer.runtime.requestBatchEnd();
    return this.maps;
  }

  // The peer

  peerChanged(change: PeerChange): void {
    switch (change) {
      case 'turn-ended':
        return this.flush();
      case 'started':
        return this.start();
      case 'typed':
        // A typed message never waits, but the library and the control socket yield to it.
        return void this.queue.takeTurn();
      case 'resumed':
        return this.members.resetAfterPause();
      case 'leaving':
      case 'stopped':
        return this.stop(change === 'leaving');
    }
  }

  /** A peer that has a name, a tag or a topic announces itself at once. */
  private start(): void {
    const { name, tags = {} } = this.members.list.profile;
    const hasTopics = this.subscriptions.own.size > 0;
    const isDescribed = name !== undefined || Object.keys(tags).length > 0 || hasTopics;
    if (isDescribed || this.context.peer.settings.announcesAtStart) this.members.list.activate();
    if (this.mapStore?.data.writers.size) this.useMaps();
  }

  /** Sends what this turn has brought. A flooded line goes ahead of its copy in the stream. */
  private flush(): void {
    this.subscriptions.budget.renew();
    this.subscriptions.flush();
    this.answers.links.flush();
    this.broadcasts.forwardPending();
    this.maps?.flush();
    this.catchUp.flush();
    this.streams.flush();
    this.roundTrips.flush();
    this.handover.check();
    this.detours.flush();
  }

  /** Says goodbye, and ends all calls that wait. */
  private stop(isLeaving: boolean): void {
    if (this.context.isStopped) return;
    // A neighbor would not wait for answers that come after the goodbye.
    this.answers.links.flush(true);
    this.maps?.flush();
    this.streams.leave();
    if (isLeaving) this.members.list.leave();
    this.context.isStopped = true;
    // The goodbye goes first, because a narrow link may never carry the data that still waits.
    for (const { channel } of this.streams.senders.values()) channel.pacer?.release();
    this.queue.refuseAll(ended);
    this.flush();
    this.maps?.stop();
    this.members.stop();
    this.answers.endAll();
  }

  // Neighbors

  neighborChanged(neighbor: Neighbor, change: NeighborChange): void {
    if (change === 'answered') this.catchUp.answered(neighbor);
    else this.catchUp.changed();
    this.subscriptions.neighborChanged(neighbor, change);
    const hasEnded = change === 'disconnected' || change === 'removed';
    if (hasEnded && this.roundTrips.isWaiting) this.context.peer.runtime.requestBatchEnd();
    if (hasEnded && this.streams.isActive) this.stalledLinks.ended(neighbor);
    switch (change) {
      case 'added':
      case 'answered':
        return this.oldNodes.look(neighbor);
      case 'suspect':
        return this.members.list.accuse(neighbor.id, change);
      case 'disconnected':
        return this.streams.neighborRemoved(neighbor);
      case 'dead':
      case 'left':
        return this.members.neighborGone(neighbor.id, change);
      case 'removed':
        this.streams.neighborRemoved(neighbor);
        this.removePartner(neighbor);
        return this.members.clocks.neighborRemoved(neighbor);
    }
  }

  dialStalled(address: NodeId, hasClosed: boolean): void {
    const { overlay, transport } = this.context.peer.settings;
    // A classic peer that is full gives no answer either.
    const isMember =
      overlay === 'mesh' || transport === 'tls' || this.members.list.entries.has(address);
    const reason = hasClosed ? 'connections close at once' : 'connections get no answer';
    if (isMember && this.streams.isActive) this.stalledLinks.failed(address, reason);
  }

  extensionsFor(neighbor: Neighbor): string[] {
    this.stalledLinks.connected(neighbor);
    const streams = this.streams.resetChannel(neighbor);
    // A new connection may lead to a restarted process.
    this.removePartner(neighbor);
    const agent = this.members.list.isActive ? agentExtension : undefined;
    return [streams, agent].filter((name) => name !== undefined);
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    this.streams.handleExtensions(neighbor, names);
    if (names.includes(agentExtension)) this.addPartner(neighbor);
    this.catchUp.offered(neighbor);
    this.oldNodes.look(neighbor);
  }

  private addPartner(neighbor: Neighbor): void {
    if (this.context.partners.has(neighbor)) return;
    this.members.list.activate();
    this.context.partners.add(neighbor);
    if (this.streams.senders.has(neighbor)) this.context.unconfirmed.add(neighbor);
    this.members.list.exchange.greet(neighbor);
    this.bridge.contents.partnerAdded(neighbor);
  }

  private removePartner(neighbor: Neighbor): void {
    this.context.unconfirmed.delete(neighbor);
    this.oldNodes.neighborRemoved(neighbor);
    if (this.context.partners.delete(neighbor)) this.bridge.contents.partnerRemoved(neighbor);
  }

  withheldFrom(neighbor: Neighbor) {
    if (!this.members.list.isActive) return undefined;
    return (text: string) => this.broadcasts.isWithheld(neighbor, text);
  }

  // Frames

  private receiveFrame(sender: Sender, given: Buffer): void {
    const { channel } = sender;
    let [payload, frame] = [given, decodeStreamMessage(given)];
    if (frame?.message.type === 'piece') {
      const whole = channel.join(frame.message, frame.part);
      if (whole === undefined) return;
      if (whole !== false) [payload, frame] = [whole, decodeStreamMessage(whole)];
    }
    const bytes = payload.length;
    const problem = frame ? this.handleFrame(sender, frame.message, frame.part, bytes) : malformed;
    if (problem === undefined) return;
    const { peer, trust } = this.context;
    peer.log.recordDropped(problem, payload.toString('latin1', 0, 64), channel.neighbor.id, bytes);
    trust.recordOffence(channel.neighbor, 'invalid messages');
  }

  /** @returns why the frame was dropped, if the neighbor is to blame. */
  private handleFrame(
    sender: Sender,
    message: StreamMessage,
    body: Buffer,
    bytes: number,
  ): string | undefined {
    const { streams, context } = this;
    const { channel } = sender;
    const isCounted = countedTypes.has(message.type);
    if (!isCounted || this.roundTrips.isWaiting) context.peer.runtime.requestBatchEnd();
    if (isCounted && !streams.inflow.count(channel, message, bytes))
      return 'more data than the window allows';
    switch (message.type) {
      case 'data':
        return this.receiver.receiveData(channel, message, body);
      case 'base':
        return this.receiver.receiveBase(channel, message);
      case 'end':
        return void this.receiver.receiveEnd(channel, message);
      case 'notes':
        return streams.receiveNotes(sender, message);
      case 'want':
        return streams.receiveWant(sender, message);
      case 'lacks':
        return void streams.table.find(message.stream)?.source.lacked(channel);
      case 'forgot':
        return void streams.table.receiveSamples(message.streams);
      case 'pass':
        return this.receiver.receivePass(channel, message, body);
      case 'retell':
        return void streams.receiveRetell(sender, message);
      case 'keep':
        return void streams.receiveKeep(sender, message);
      case 'closing':
      case 'staying':
        return void this.handover.closingMembers.receive(channel, message);
      case 'map':
        return this.useMaps().replication.receive(channel, message, body)
          ? undefined
          : 'malformed map message';
      case 'level':
        return void this.catchUp.heard(channel, message.level);
      case 'detour':
        return void this.detours.receive(channel.neighbor, message, body);
      case 'topics':
        sender.topicsChanged();
        return this.subscriptions.receive(channel, message, body);
      case 'sync':
        return void this.roundTrips.receiveSync(sender, message);
      case 'synced':
        return void this.roundTrips.receiveSynced(sender, message);
      case 'direct':
        return this.queries.receiveFrame(channel.neighbor, message, body);
      case 'hello':
        streams.greeted(sender, message);
        this.subscriptions.greeted(channel);
        this.members.clocks.greeted(channel.neighbor, streams.startMs - (channel.startMs ?? 0));
        return void this.catchUp.heard(channel);
      case 'ack':
        return void channel.acknowledged(message);
      case 'read':
        return void channel.confirmed(message);
      case 'piece':
        return malformed;
    }
  }

  // Lines

  gossipReceived(message: Message, line: string, sender: NodeId | undefined): void {
    if (message.text !== '') {
      const neighbor = sender === undefined ? undefined : this.context.neighbors.get(sender);
      if (this.lines.addToStream(line, undefined, message.receivedFrom, neighbor)) return;
    }
    this.delivery.deliverUnordered({ ...message });
  }

  receive(text: string, source: LineSource): boolean {
    // A peer that exchanges no members still answers that it is not the probed one.
    if (!this.members.list.isActive && !text.startsWith(probeTitle)) return false;
    if (source.neighbor && text.startsWith('Liveness Request:'))
      this.members.clocks.read(source.neighbor, text);
    const isTooLong = this.bridge.contents.isTooLong(text);
    if (!isTooLong && !hasAgentTitle(text)) return false;
    const problem = isTooLong ? 'too long' : this.handleLine(text, source);
    if (problem !== undefined) this.context.peer.log.recordDropped(problem, text, source.from);
    return true;
  }

  /** This method and the next three return why the message was dropped, if it was. */
  private handleLine(text: string, source: LineSource): string | undefined {
    const { connection, neighbor } = source;
    if (neighbor !== undefined && this.broadcasts.receiveCopy(text, neighbor)) return undefined;
    const message = decodeAgentMessage(text);
    if (message === undefined) return 'malformed agent message';
    if (message.kind === 'probe') return void this.members.answerProbe(connection, message.run);
    if (message.kind === 'direct') return this.handleDirect(message, source);
    if (neighbor === undefined || !this.context.partners.has(neighbor))
      return 'agent was not offered';
    return this.handleOfPartner(text, message, neighbor);
  }

  private handleDirect(part: DirectMessage, { connection, neighbor }: LineSource) {
    const isOwnName =
      neighbor === undefined
        ? this.context.trust.maySignFor(part.from, connection.fingerprint)
        : neighbor.id === part.from;
    if (!isOwnName) return "in another peer's name";
    const whole = this.answers.join(connection, part);
    if (whole === undefined) return undefined;
    // A peer that is no neighbor can claim any address, so rate limits count its socket's IP.
    const source = neighbor?.id ?? connection.remote.ip;
    return this.deliverDirect(whole, source, connection.fingerprint);
  }

  private deliverDirect(whole: DirectMessage, source: string, signer: string | undefined) {
    const { queries, answers, topicLists } = this;
    if (whole.type === 'Answer') return void answers.receive(whole);
    if (whole.type === 'Request') return queries.receiveRequest(whole, source, signer);
    return queries.refusalOf(`topics ${source}`) ?? topicLists.receive(whole.from, whole.body.text);
  }

  private handleOfPartner(text: string, message: AgentWireMessage, neighbor: Neighbor) {
    const { members, bridge, queries } = this;
    if (message.kind === 'member') {
      return members.list.receive(neighbor, message, (merge) =>
        this.topicLists.complete(message, neighbor, () => {
          merge();
          if (message.profile.hasOldNeighbor) this.oldNodes.check();
        }),
      );
    }
    if (message.kind === 'members') members.list.exchange.receiveSum(neighbor, message.sum);
    else if (message.kind === 'unreached')
      members.unreached.receive(neighbor, message.address, message.incarnation);
    else if (message.kind === 'content' || message.kind === 'block')
      bridge.contents.receive(neighbor, message);
    else if (message.kind === 'broadcast') {
      const { body } = message;
      if (body.type === 'Query') queries.receiveQuery(text, message, body, neighbor);
      else bridge.receive(text, message, body, neighbor);
    }
    return undefined;
  }
}
