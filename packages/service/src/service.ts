/**
 * The messaging service, as the peer sees it. This class builds the parts, and gives each event,
 * line and frame to the part that handles it. `Agent` is the side that programs see.
 *
 * The folders are layers, and each calls only those before it: `link`, `members`, `queries`,
 * `topic-lists`, `delivery`, `streams`, `flow`, `publishing`, `maps` and `handover`. So a published
 * message goes from `publishing` through `streams` to `link`. A received one enters here, and goes
 * through `streams` to `delivery`.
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
import { ServiceContext, type SigningOptions } from './context.js';
import { BatchValidation } from './delivery/batch-validation.js';
import { Delivery } from './delivery/delivery.js';
import { SubscriptionTable } from './delivery/subscription-table.js';
import { Validation } from './delivery/validation.js';
import { Flow } from './flow/flow.js';
import { Handover } from './handover/handover.js';
import type { Link } from './link/link.js';
import { Links } from './link/links.js';
import { StalledLinks } from './link/stalled-links.js';
import { CatchUp } from './maps/catch-up.js';
import type { MapStore } from './maps/map-file.js';
import { Maps } from './maps/maps.js';
import { ClassicNeighbors } from './members/classic-neighbors.js';
import { Members } from './members/members.js';
import { PendingMessages } from './publishing/pending-messages.js';
import { PublishRate, type RateOptions } from './publishing/publish-rate.js';
import { Publisher } from './publishing/publisher.js';
import { Receipts } from './publishing/receipts.js';
import { Answers } from './queries/answers.js';
import { AwaitedAnswers } from './queries/awaited-answers.js';
import { Broadcasts, isQueryLine } from './queries/broadcasts.js';
import { Detours } from './queries/detours.js';
import { Queries } from './queries/queries.js';
import { Receivers } from './queries/receivers.js';
import { Requests } from './queries/requests.js';
import { Routes } from './queries/routes.js';
import { NumberedLines } from './streams/numbered-lines.js';
import { Receiver } from './streams/receiver.js';
import { RoundTrips } from './streams/round-trips.js';
import type { Sender } from './streams/sender.js';
import { Streams } from './streams/streams.js';
import { discard } from './text-memory.js';
import { MatchingBudget } from './topic-lists/matching-budget.js';
import { OwnTopics } from './topic-lists/own-topics.js';
import { TopicIndex } from './topic-lists/topic-index.js';
import { TopicLists } from './topic-lists/topic-lists.js';
import { steps } from './turn.js';
import {
  type AgentWireMessage,
  agentExtension,
  type DirectMessage,
  decodeAgentMessage,
  hasAgentTitle,
  probeTitle,
  withData,
} from './wire/agent-message.js';
import type { StreamMessage } from './wire/stream-message.js';

export interface ServiceOptions extends SigningOptions {
  /** What the peer says about itself on the member list. */
  readonly profile?: Profile | undefined;
  /** The maps of an earlier process, and the file that keeps them. */
  readonly mapStore?: MapStore | undefined;
  /** The options that limit this peer's publishing. Without them, it has no limit. */
  readonly publishLimit?: RateOptions | undefined;
}

export class MessagingService implements Service {
  readonly context: ServiceContext;
  readonly links: Links;
  readonly members: Members;
  readonly queries: Queries;
  readonly requests: Requests;
  readonly topicLists: TopicLists;
  readonly table: SubscriptionTable;
  readonly validation: Validation;
  readonly streams: Streams;
  readonly roundTrips: RoundTrips;
  readonly publisher: Publisher;
  readonly flow: Flow;
  readonly pending: PendingMessages;
  readonly rate: PublishRate;
  readonly catchUp: CatchUp;
  readonly handover: Handover;
  /** This is undefined until a user or a neighbor uses a map. */
  maps: Maps | undefined;
  private readonly stalledLinks: StalledLinks;
  private readonly classic: ClassicNeighbors;
  private readonly broadcasts: Broadcasts;
  private readonly detours: Detours;
  private readonly routes: Routes;
  private readonly awaited: AwaitedAnswers;
  private readonly delivery: Delivery;
  private readonly receiver: Receiver;
  private readonly lines: NumberedLines;
  private readonly mapStore: MapStore | undefined;

  constructor(
    readonly host: ServiceHost,
    options: ServiceOptions,
  ) {
    const { profile = { version: 'unknown' } } = options;
    const context = new ServiceContext(host, options);
    const { peer, turn, memory } = context;
    this.context = context;
    this.mapStore = options.mapStore;

    // Links and members
    const runAt = (address: NodeId) => this.members.runAt(address);
    const ownTopics = new OwnTopics(context);
    this.links = new Links(context, runAt, this.handleFrame.bind(this));
    this.stalledLinks = new StalledLinks(peer, runAt);
    this.members = new Members(context, this.links, {
      profile,
      describeTopics: ownTopics.describe,
      onActivated: () => this.membersActivated(),
    });
    const { links, members } = this;
    const { list } = members;
    this.classic = new ClassicNeighbors(context, list, links, () => {
      this.lines.writeRetainedTexts();
      if (this.maps !== undefined) this.classic.warnOfMaps();
    });

    // Queries and requests
    this.awaited = new AwaitedAnswers(context, list, links);
    this.detours = new Detours(context, list, links, (...direct) => this.deliverDirect(...direct));
    this.routes = new Routes(context, list, this.detours, this.awaited);
    this.broadcasts = new Broadcasts(context);
    const { classic, awaited, routes } = this;
    const answers = new Answers(context, routes, awaited);
    const receivers = new Receivers(context, members, links);
    this.queries = new Queries(context, members, this.broadcasts, answers, awaited);
    this.requests = new Requests(context, list, receivers, this.queries, routes, awaited);

    // Topic lists and delivery
    const index = new TopicIndex(memory.shares.topics, peer.selfId);
    this.table = new SubscriptionTable(context, ownTopics, index, profile.topics);
    const budget = new MatchingBudget(peer, this.table.live.patterns, index.patterns);
    this.topicLists = new TopicLists(context, list, links, ownTopics, index, budget);
    this.validation = new Validation(context);
    this.delivery = new Delivery(context, this.table, budget, answers, links);
    const { table, topicLists, delivery } = this;
    turn.define(steps.subscriptions, () => {
      table.endTurn();
      topicLists.flush();
    });

    // Streams
    const validation = new BatchValidation(context, this.validation, topicLists, table);
    const streams = new Streams(context, {
      links,
      members,
      topicLists,
      validation,
      delivery,
      takesMore: (link, lane) => this.flow.takesMore(link, lane),
      onRoomChanged: () => this.flow.changed(),
    });
    const flow = new Flow(context, { members, table, topicLists, streams });
    this.streams = streams;
    this.flow = flow;
    this.receiver = new Receiver(context, streams);
    this.roundTrips = new RoundTrips(context, streams);
    this.lines = new NumberedLines(context, members, streams, classic);
    turn.define(steps.links, () => {
      links.runDue();
      streams.linksRan();
      flow.linksRan();
    });

    // Publishing
    const receipts = new Receipts(context, members, index, awaited, classic);
    this.rate = new PublishRate(peer.runtime, classic, options.publishLimit);
    this.publisher = new Publisher(context, topicLists, table, receipts, streams, this.lines, flow);
    this.pending = new PendingMessages(context, members, budget, this.publisher, this.rate);

    // Maps and closing
    this.catchUp = new CatchUp(context, members, links, classic, () => this.maps?.replication);
    this.handover = new Handover(
      context,
      streams,
      this.pending,
      this.roundTrips,
      classic,
      this.queries,
      () => this.maps,
    );
  }

  private membersActivated(): void {
    this.links.activate(this.agentNames);
    for (const neighbor of this.context.neighbors.list()) this.classic.look(neighbor);
    this.catchUp.changed();
  }

  useMaps(): Maps {
    if (this.maps !== undefined) return this.maps;
    if (this.classic.arePresent()) this.classic.warnOfMaps();
    this.maps = new Maps(this.context, this.members, this.links, this.catchUp, this.mapStore);
    if (!this.context.isStopped) this.members.list.activate();
    this.catchUp.mapsStarted();
    this.maps.replication.start(this.links);
    return this.maps;
  }

  // The peer

  peerChanged(change: PeerChange): void {
    switch (change) {
      case 'turn-ended':
        this.context.life.recordConnections();
        this.topicLists.budget.renew();
        this.streams.intake.resume();
        return this.context.turn.end();
      case 'started':
        return this.start();
      case 'typed':
        // A typed message never waits, but the library and the control socket yield to it.
        return void this.rate.take(true);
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
    const hasTopics = this.topicLists.own.size > 0;
    const isDescribed = name !== undefined || Object.keys(tags).length > 0 || hasTopics;
    if (isDescribed || this.context.peer.settings.announcesAtStart) this.members.list.activate();
    if (this.mapStore?.data.writers.size) this.useMaps();
  }

  /** Says goodbye, and ends all calls that wait. */
  private stop(isLeaving: boolean): void {
    const { life, turn, isStopped } = this.context;
    if (isStopped) return;
    // A neighbor would not wait for answers that come after the goodbye.
    this.routes.links.release();
    this.streams.hurry();
    turn.end();
    this.streams.leave();
    if (isLeaving) this.members.list.leave();
    life.enter('stopped');
    // The goodbye goes first, because a narrow link may never carry the data that still waits.
    for (const link of this.links.open.values()) link.release();
    this.pending.refuseAll(ended);
    this.flow.review();
    turn.stop();
    this.members.stop();
    this.awaited.endAll();
  }

  // Neighbors

  neighborChanged(neighbor: Neighbor, change: NeighborChange): void {
    const { links } = this;
    const isAnswer = change === 'answered';
    if (isAnswer) {
      this.context.life.recordConnections();
      this.catchUp.neighborAnswered(neighbor);
    }
    if (change === 'added') this.members.neighborSeen(neighbor, 'alive');
    if (!isAnswer || !links.isActive) this.catchUp.changed();
    if (!isAnswer) this.topicLists.checkNeedsSoon();
    const hasEnded = change === 'disconnected' || change === 'removed';
    if (hasEnded && links.isActive) this.stalledLinks.ended(neighbor);
    switch (change) {
      case 'added':
      case 'answered':
        return this.classic.look(neighbor);
      case 'suspect':
        return this.members.list.accuse(neighbor.id, change);
      case 'disconnected':
        return links.disconnected(neighbor);
      case 'dead':
        if (!this.classic.has(neighbor)) this.streams.absent.neighborDied(neighbor);
        return this.members.neighborSeen(neighbor, change);
      case 'left':
        return this.members.neighborSeen(neighbor, change);
      case 'removed':
        links.disconnected(neighbor);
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
    if (isMember && this.links.isActive) this.stalledLinks.failed(address, reason);
  }

  extensionsFor(neighbor: Neighbor): string[] {
    this.stalledLinks.connected(neighbor);
    // A new connection may lead to a restarted process.
    this.links.disconnected(neighbor);
    this.removePartner(neighbor);
    this.handover.closingMembers.connected(neighbor);
    const streams = this.links.offerTo(neighbor);
    return [...(streams ? [streams] : []), ...(this.members.list.isActive ? this.agentNames : [])];
  }

  private get agentNames(): string[] {
    return [agentExtension, ...this.context.neighbors.ownMarks()];
  }

  handleExtensions(neighbor: Neighbor, names: readonly string[]): void {
    this.links.offered(neighbor, names);
    if (!this.links.open.has(neighbor)) this.catchUp.neighborLacksMaps(neighbor);
    if (names.includes(agentExtension)) this.addPartner(neighbor);
    this.catchUp.changed();
    this.classic.look(neighbor);
  }

  private addPartner(neighbor: Neighbor): void {
    if (this.context.partners.has(neighbor)) return;
    this.members.list.activate();
    this.context.partners.add(neighbor);
    if (this.links.open.has(neighbor)) this.context.life.awaitConfirmation(neighbor);
    this.members.list.exchange.greet(neighbor);
  }

  private removePartner(neighbor: Neighbor): void {
    this.context.life.endConfirmation(neighbor);
    this.classic.neighborRemoved(neighbor);
    this.context.partners.delete(neighbor);
  }

  /** A query is over before it could be repaired. */
  get withheldLines() {
    return this.members.list.isActive ? isQueryLine : undefined;
  }

  // Frames

  /** @returns why the frame was dropped, if the neighbor is to blame. */
  private handleFrame(link: Link, message: StreamMessage, body: Buffer, bytes: number) {
    const { type } = message;
    const isCounted = type === 'data' || type === 'pass' || type === 'base' || type === 'map';
    if (
      isCounted &&
      !this.streams.acknowledgements.count(link, type === 'map' ? 'maps' : 'messages', bytes)
    )
      return 'more data than the window allows';
    if (message.type === 'data') return this.receiver.receiveData(link, message, body);
    return this.handleOtherFrame(this.streams.senders.get(link.neighbor) as Sender, message, body);
  }

  private handleOtherFrame(
    sender: Sender,
    message: Exclude<StreamMessage, { type: 'data' }>,
    body: Buffer,
  ): string | undefined {
    const { streams } = this;
    const { link } = sender;
    switch (message.type) {
      case 'base':
        return this.receiver.receiveBase(link, message);
      case 'end':
        return void this.receiver.receiveEnd(link, message);
      case 'notes':
        if (message.slow !== undefined) this.flow.receive(link, message.slow);
        return streams.receiveNotes(sender, message);
      case 'want':
        return streams.receiveWant(sender, message);
      case 'lacks':
        return void streams.table.find(message.stream)?.source.lacked(link);
      case 'forgot':
        return void streams.table.receiveSamples(link, message);
      case 'pass':
        return this.receiver.receivePass(link, message, body);
      case 'retell':
        return void streams.receiveRetell(sender, message);
      case 'keep':
        return void streams.receiveKeep(sender, message);
      case 'closing':
        this.catchUp.neighborCloses();
        this.handover.closingMembers.receive(link, message);
        if (message.lastRequest) this.awaited.declinedAfter(link.neighbor.id, message.lastRequest);
        return undefined;
      case 'staying':
        return void this.handover.closingMembers.receive(link, message);
      case 'map':
        if (message.level !== undefined) this.catchUp.recordLevel(link, message.level);
        return this.useMaps().replication.receive(link, message, body)
          ? undefined
          : 'malformed map message';
      case 'level':
        return void this.catchUp.heard(link, message.level);
      case 'congested':
        this.members.distantSuspects.reported(message.member);
        return void this.links.congestion.reported(link.neighbor, message.member);
      case 'detour':
        return void this.detours.receive(link.neighbor, message, body);
      case 'topics':
        sender.topicsChanged();
        return this.topicLists.receive(link, message, body);
      case 'sync':
        return void this.roundTrips.receiveSync(link, message);
      case 'synced':
        return void this.roundTrips.receiveSynced(link, message);
      case 'direct': {
        const problem = this.queries.receiveFrame(link.neighbor, message, body);
        // All that the frame has brought was copied.
        if (problem === undefined) discard(body);
        return problem;
      }
      case 'hello':
        streams.greeted(sender, message);
        this.topicLists.greeted(link);
        this.members.clocks.greeted(link.neighbor, streams.startMs - (link.startMs ?? 0));
        return void this.catchUp.heard(link);
      // The link handles these itself, and they never come in pieces.
      case 'ack':
      case 'read':
      case 'piece':
        return 'malformed stream message';
    }
  }

  // Lines

  gossipReceived(message: Message, line: string, sender: NodeId | undefined): void {
    if (message.text !== '') {
      const neighbor = sender === undefined ? undefined : this.context.neighbors.get(sender);
      if (this.lines.addToStream(line, message.receivedFrom, neighbor)) return;
    }
    this.delivery.deliverUnordered({ ...message });
  }

  receive(text: string, source: LineSource): boolean {
    // A peer that exchanges no members still answers that it is not the probed one.
    if (!this.members.list.isActive && !text.startsWith(probeTitle)) return false;
    if (source.neighbor && text.startsWith('Liveness Request:'))
      this.members.clocks.read(source.neighbor, text);
    if (!hasAgentTitle(text)) return false;
    const problem = this.handleLine(text, source);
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
    const whole = this.routes.join(connection, part);
    if (whole === undefined) return undefined;
    // A peer that is no neighbor can claim any address, so rate limits count its socket's IP.
    const source = neighbor?.id ?? connection.remote.ip;
    return this.deliverDirect(whole, source, connection.fingerprint);
  }

  private deliverDirect(whole: DirectMessage, source: string, signer: string | undefined) {
    if (whole.type === 'Answer') return this.awaited.receive(withData(whole));
    return this.queries.receiveRequest(withData(whole), source, signer);
  }

  private handleOfPartner(text: string, message: AgentWireMessage, neighbor: Neighbor) {
    const { members, topicLists, queries } = this;
    if (message.kind === 'member') {
      return members.list.receive(neighbor, message, (merge) =>
        topicLists.others.prepare(message, neighbor, () => {
          merge();
          this.classic.claimMerged(message.profile);
        }),
      );
    }
    if (message.kind === 'members') members.list.exchange.receiveSum(neighbor, message.sum);
    else if (message.kind === 'unreached')
      members.unreached.receive(neighbor, message.address, message.incarnation);
    else if (message.kind === 'broadcast') queries.receiveQuery(text, message, neighbor);
    return undefined;
  }
}
