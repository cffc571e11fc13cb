/**
 * Plays the users of the agent. They subscribe, change their tags, publish and ask at random, and
 * check everything that the agent tells them against what the others have really done.
 */

import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import type { Message, Query, Tags } from '@hearsay/common/api';
import { binaryHeadBytes, binaryMark } from '@hearsay/common/protocol/framing';
import { Random } from '@hearsay/common/random';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { PublishOptions } from '@hearsay/service/types';
import { decodeStreamMessage, type StreamMessage } from '@hearsay/service/wire/stream-message';
import { isRunning, type PeerMember } from '../cluster/cluster-member.js';
import { generateContent } from '../cluster/generated-content.js';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import { sample } from '../distribution.js';
import { lyingPeer } from '../faults/lying-peer.js';
import type { SimulatedSocket } from '../network/simulated-socket.js';
import type { Plan } from '../plans/plan.js';
import { DatingMonitor } from '../properties/dating-monitor.js';
import { DelayMonitor } from '../properties/delay-monitor.js';
import { nodeLabel, type UnmetProperty } from '../properties/properties.js';
import type { SafetyChecker } from '../properties/safety-checker.js';
import { SequenceChecker } from '../properties/sequence-checker.js';
import { Publication, spam, User } from '../properties/user.js';
import { ReaderWorkload } from './reader-workload.js';
import { SubscriptionWorkload } from './subscription-workload.js';

/** The values of the tag `group`, by which queries choose their members. */
const groups = ['a', 'b'];
/** Every fourth answer is this long, so that it is sent in several parts. */
const longAnswerCharacters = 2_000;
/** All peers subscribe to this topic at the end of a run. */
const finalTopic = 'final';

export class AgentWorkload {
  /** Messages and queries that were sent, their deliveries, and the answers that came back. */
  readonly counts = { messages: 0, largeMessages: 0, deliveries: 0, queries: 0, answers: 0 };
  readonly sequences: SequenceChecker;
  readonly delays: DelayMonitor;
  readonly subscriptions: SubscriptionWorkload | undefined;
  readonly readers: ReaderWorkload | undefined;
  private readonly dating: DatingMonitor;
  private readonly publications = new Map<string, Publication>();
  private readonly users = new Map<PeerMember, User>();
  private readonly topics: readonly string[];
  /** Every answer that a user has given, as its address, the query and the text. */
  private readonly answers = new Set<string>();
  private readonly random: Random;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: NonNullable<Plan['agent']>,
    private readonly checker: SafetyChecker,
  ) {
    this.random = new Random(cluster.plan.rng ^ 0xa6e7);
    this.topics = Array.from({ length: options.topics }, (_, n) => `topic-${n + 1}`);
    this.sequences = new SequenceChecker(cluster, checker);
    this.dating = new DatingMonitor(cluster, this.sequences.users);
    this.delays = new DelayMonitor(cluster, checker, this.sequences);
    this.subscriptions =
      options.subscriptions &&
      new SubscriptionWorkload(
        cluster,
        options.subscriptions,
        checker,
        this.sequences,
        (user, text, topic) => {
          this.counts.messages += 1;
          return this.publish(user, text, { topic });
        },
      );
    this.readers =
      options.readers &&
      new ReaderWorkload(cluster, options.readers, checker, (user, ending, given, done) => {
        this.counts.messages += 1;
        this.publish(user, `message ${this.counts.messages}${ending}`, given, undefined, done);
      });
    cluster.onPeerStarted.push((peer, node) => this.addUser(peer, node));
    cluster.onJob.push((peer) => {
      const user = this.userOf(peer);
      const before = user.published.length;
      if (!peer.instance?.tamper) this.publishBurst(user, 8, false);
      const calls = user.published.slice(before);
      return () => calls.every(({ endedMs }) => endedMs < Infinity);
    });
  }

  /** Shows the oracle what a connection carries. @param bytes one frame or line. */
  sent(socket: SimulatedSocket, bytes: Uint8Array): void {
    if (!this.cluster.isMesh) return;
    const frame = streamMessageIn(bytes);
    this.subscriptions?.resends.sent(socket, bytes, frame?.type);
    if (frame !== undefined) this.dating.sent(socket, frame);
  }

  /** Lets the user of a random peer make a random call. */
  makeRandomCall(): void {
    const peer = this.random.pick(this.cluster.running(this.cluster.peers));
    const topic = this.random.pick(this.topics);
    const group = this.random.pick(groups);
    const call = this.random.pick<(user: User) => void>([
      (user) => this.toggle(user, topic),
      (user) => this.setGroup(user, group),
      (user) => this.publishText(user, topic),
      (user) => this.publishLarge(user, this.random.pick([topic, undefined])),
      (user) => this.ask(user, this.random.pick([{ group }, {}])),
      ...(this.options.busyMs > 0 ? [(user: User) => this.stopReading(user)] : []),
      ...Array(this.options.requests ? 2 : 0).fill((user: User) => this.request(user)),
      ...Array(this.options.burstMax > 0 ? 5 : 0).fill((user: User) => this.publishBurst(user)),
      ...Array(this.readers ? 6 : 0).fill((user: User) => this.readers?.feed(user, topic)),
    ]);
    // The pick is undefined while no peer runs. Liars and classic relays only forward.
    if (peer !== undefined && !peer.instance?.tamper && !peer.isClassic) this.inProcess(peer, call);
  }

  /**
   * Members whose list is wrong about a peer of their component, or has a dead peer as alive. One
   * user watches the members, which must be enough to make all peers exchange their lists.
   */
  wrongMemberLists(component: readonly PeerMember[]): UnmetProperty[] {
    for (const peer of component.slice(0, 1)) this.userOf(peer).agent.watchMembers();
    return component.flatMap((peer): UnmetProperty | [] => {
      const members = this.userOf(peer).agent.members();
      const list = new Map(members.map((one) => [one.address, one]));
      const wrong = this.cluster.peers.find((other) => {
        const { status, tags, version } = list.get(other.id) ?? {};
        if (!isRunning(other)) return status === 'alive' || status === 'suspect';
        if (!component.includes(other)) return false;
        const hasTags = JSON.stringify(tags) === JSON.stringify(this.userOf(other).tags);
        return !(status === 'alive' && hasTags && version);
      });
      if (wrong === undefined) return [];
      const state = isRunning(wrong)
        ? `runs with ${JSON.stringify(this.userOf(wrong).tags)}`
        : 'is dead';
      const { status = 'missing', tags = {} } = list.get(wrong.id) ?? {};
      const entry = `${status} with ${JSON.stringify(tags)}`;
      const found = `${nodeLabel(wrong)} ${state}, but on the member list it is ${entry}`;
      return { property: 'members-agree', members: [peer], found };
    });
  }

  /** The programs that will read nothing for so long that a receipt or a message may expire. */
  longPauses(): UnmetProperty[] {
    const { cluster, options } = this;
    const expiryMs = Math.min(cluster.limits.deliveryMs, options.settings?.retentionMs ?? Infinity);
    const lateMs = cluster.simulator.nowMs + expiryMs / 2;
    const members = cluster.running(cluster.peers).filter((peer) => {
      const pause = this.checker.routes.stationOf(peer.instance).pauses.at(-1);
      return pause?.untilMs === Infinity && pause.sinceMs + options.busyMs > lateMs;
    });
    const found = 'their programs do not read';
    return members.length > 0 ? [{ property: 'agent-reaches-all', members, found }] : [];
  }

  /**
   * Sends a message on a topic, a large message and a query to the honest users of a component.
   * @returns a function that tells what is still missing.
   */
  sendFinalCalls(peers: readonly PeerMember[]): () => UnmetProperty[] {
    const component = peers.filter(({ instance, isClassic }) => !instance?.tamper && !isClassic);
    if (component.length === 0) return () => [];
    for (const peer of component) this.toggle(this.userOf(peer), finalTopic);
    const anyUser = () => this.userOf(this.random.pick(component));
    const [receipts, answers] = [new Set<NodeId>(), new Set<NodeId>()];
    const text = this.publishText(anyUser(), finalTopic).name;
    const large = this.publishLarge(anyUser(), undefined, (missing) => {
      for (const { id } of component) if (!missing.includes(id)) receipts.add(id);
    });
    this.ask(anyUser(), {}, (address) => answers.add(address));
    const { oracle } = this.checker;
    const goals: Record<string, (peer: PeerMember) => boolean> = {
      'lack the message on a topic': (peer) => oracle.hasReached(text, peer),
      'lack the large message': (peer) => oracle.hasReached(large, peer),
      'have not confirmed the large message': ({ id }) => receipts.has(id),
      'have not answered the query': ({ id }) => answers.has(id),
    };
    return () =>
      Object.entries(goals).flatMap(([problem, isMet]): UnmetProperty | [] => {
        const members = component.filter((peer) => !isMet(peer));
        const found = `${members.length} of ${component.length} peers ${problem}`;
        return members.length === 0 ? [] : { property: 'agent-reaches-all', members, found };
      });
  }

  /**
   * Each part of a component publishes a text without a topic, which classic relays forward too.
   * @param parts the peers of one component, as `servicePartsOf` groups them.
   * @returns a function that tells what is still missing.
   */
  sendFinalTexts(parts: readonly (readonly PeerMember[])[]): () => UnmetProperty[] {
    const isHonest = (user: User) => this.sequences.users.includes(user);
    const groups = parts.map((part) => part.map((peer) => this.userOf(peer)).filter(isHonest));
    const texts = groups
      .filter((users) => users.length > 0)
      .map((users) => this.publishText(this.random.pick(users)));
    return () =>
      texts.flatMap((text): UnmetProperty | [] => {
        const lacking = groups.flat().filter(({ program }) => this.sequences.lacks(program, text));
        const members = lacking.map(({ peer }) => peer);
        const found = `${members.length} peers have neither ${text.name} nor a gap for it`;
        return members.length === 0 ? [] : { property: 'reaches-all', members, found };
      });
  }

  /** Some users start without a topic or a tag: their peers must join in when a neighbor does. */
  private addUser(peer: PeerMember, node: ServicePeer): void {
    const { agent } = node;
    const { validators, lie } = this.options;
    const validates = validators > 0 && this.random.fraction() < validators;
    const allTopics = [...this.topics, finalTopic, ...(this.subscriptions?.topics ?? [])];
    const user = new User(
      this.checker.routes.stationOf(peer.instance),
      agent,
      validates,
      allTopics,
    );
    this.users.set(peer, user);
    if (lie && peer.instance && peer === this.cluster.peers[0])
      peer.instance.tamper = lyingPeer(lie, new Random(peer.processNumber), peer.signer);
    else this.sequences.users.push(user);
    this.inProcess(peer, () => {
      agent.listen((event) => {
        if (event.event === 'message') {
          this.checkMessage(user, event.message);
          this.readers?.received(user, event.message);
        }
        if (event.event !== 'gap') return;
        this.sequences.checkGap(user, event.gap);
        user.gapMs.set(event.gap.author, this.cluster.simulator.nowMs);
      });
      for (const topic of user.validates ? this.topics : []) {
        agent.validate(topic, ({ text }, decide) => {
          const judge = () => decide(text.startsWith(spam) ? 'ignore' : 'accept');
          if (this.random.pick([true, false])) judge();
          else user.instance?.run(judge);
        });
      }
      agent.respond((query, reply) => {
        reply({ text: this.answer(user, query) });
        return true;
      });
      for (const topic of this.topics)
        if (this.random.pick([true, false])) this.toggle(user, topic);
      if (this.random.pick([true, false])) this.setGroup(user, this.random.pick(groups));
      this.subscriptions?.addUser(user);
      this.readers?.addUser(user);
    });
  }

  private toggle(user: User, topic: string): void {
    user.toggle([topic], this.cluster.simulator.nowMs);
  }

  /** The tag `since` makes each change visible, even if the group stays the same. */
  private setGroup(user: User, group: string): void {
    const tags = { group, since: String(this.cluster.simulator.nowMs) };
    if (user.agent.setTags(tags).ok) user.tags = tags;
  }

  private publishText(user: User, topic?: string): Publication {
    this.counts.messages += 1;
    return this.publish(user, `message ${this.counts.messages}`, { topic });
  }

  private stopReading({ agent, instance, station }: User): void {
    const { simulator } = this.cluster;
    const setReading = (isReading: boolean) => {
      station.setReading(isReading, simulator.nowMs);
      agent.flow.setBusy(!isReading);
    };
    setReading(false);
    simulator.clock.after(this.options.busyMs, () => instance?.run(() => setReading(true)));
  }

  /** Texts and bytes of mixed sizes, with and without topics and receipts. */
  private publishBurst(
    user: User,
    count = this.options.burstMax ** this.random.fraction(),
    mayWait = true,
  ): void {
    for (let n = 0; n < count; n += 1) {
      this.counts.messages += 1;
      const topic = this.random.pick([...this.topics, undefined]);
      const word = topic !== undefined && this.random.below(8) === 0 ? spam : 'message';
      const text = `${word} ${this.counts.messages}`.padEnd(
        this.random.pick([0, 0, 0, 300, 3_000]),
        '.',
      );
      const content = this.random.pick([text, text, Buffer.from(text)]);
      this.publish(user, content, { topic, receipts: mayWait && this.random.below(16) === 0 });
    }
  }

  private publishLarge(user: User, topic?: string, onEnd?: (missing: NodeId[]) => void): string {
    this.counts.largeMessages += 1;
    const name = `large message ${this.counts.largeMessages}`;
    const filling = generateContent(name, Math.round(sample(this.options.largeBytes, this.random)));
    const content = Buffer.concat([Buffer.from(name), filling]);
    return this.publish(user, content, { topic, receipts: 'large' }, onEnd).name;
  }

  private publish(
    user: User,
    content: string | Buffer,
    options: PublishOptions,
    onEnd?: (missing: NodeId[]) => void,
    onResult?: () => void,
  ): Publication {
    const [{ peer, agent, published }, { topic }] = [user, options];
    const { oracle, report } = this.checker;
    const name = nameOf(content, peer.id, topic);
    const { nowMs } = this.cluster.simulator;
    oracle.addBroadcast(peer, name);
    const publication = new Publication(name, user, topic ?? '', nowMs, Buffer.byteLength(content));
    published.push(publication);
    this.publications.set(name, publication);
    this.sequences.publications.push(publication);
    this.delays.published(publication);
    agent.publish(content, { ...options, waitsForTurn: this.options.burstMax > 0 }, (result) => {
      publication.endedMs = this.cluster.simulator.nowMs;
      // A call that ends without `unconfirmed` in its error has sent nothing.
      publication.isRefused = !result.ok && !result.error.unconfirmed;
      onResult?.();
      if (!result.ok) return;
      publication.isAccepted = true;
      const { deliveredTo = 0, missing = [] } = result.value;
      const receivers = publication.receivers.length;
      if (deliveredTo > receivers) {
        const found = `${deliveredTo} receipts for ${name}, which ${receivers} peers have`;
        report('answers-true', [peer], found);
      }
      // A member that has just unsubscribed sends no receipt.
      const silent = missing.filter(
        ({ address, reason }) =>
          reason === 'silent' && publication.receivers.some((one) => one.address === address),
      );
      if (silent.length > 0 && this.checker.troubles.isMeshWhole(nowMs))
        report('calls-succeed', [peer], `${silent[0]?.address} has not confirmed ${name}`);
      onEnd?.(missing.map(({ address }) => address));
    });
    return publication;
  }

  private checkMessage(user: User, message: Message): void {
    const { peer, program } = user;
    const { text, data, topic, author = '', receivedFrom: from, signer } = message;
    // The gossip of the assignment is checked by its log records.
    if (topic === undefined && data === undefined && !text.startsWith('message')) return;
    const name = nameOf(data ?? text, author, topic);
    if (author !== peer.id) {
      this.counts.deliveries += 1;
      this.checker.checkDelivery(peer, { message: name, from, signer });
    }
    const publication = this.publications.get(name);
    if (publication !== undefined) this.sequences.checkMessage(program, publication);
  }

  private ask({ peer, agent }: User, tags: Tags, onAnswer?: (address: NodeId) => void): void {
    this.counts.queries += 1;
    const text = `query ${this.counts.queries}`;
    this.checker.oracle.addBroadcast(peer, nameOf(text, peer.id));
    const { nowMs } = this.cluster.simulator;
    agent.ask(text, { tags }, (result) => {
      // A member whose tag has just changed does not answer a query for its former group.
      const [silent] = result.ok && tags.group === undefined ? result.value.silent : [];
      if (silent !== undefined && this.checker.troubles.isMeshWhole(nowMs))
        this.checker.report('calls-succeed', [peer], `${silent.address} is silent on ${text}`);
      for (const answer of result.ok ? result.value.answers : []) {
        this.counts.answers += 1;
        onAnswer?.(answer.address);
        if (this.answers.has(`${answer.address} ${text} ${answer.text}`)) continue;
        const beginning = answer.text.slice(0, 50);
        const found = `${answer.address} has not answered ${text} with "${beginning}"`;
        this.checker.report('answers-true', [peer], found);
      }
    });
  }

  private request({ peer, agent }: User): void {
    const { oracle, troubles, report } = this.checker;
    const other = this.random.pick(this.cluster.peers);
    const [{ id }, { nowMs }] = [other, this.cluster.simulator];
    this.counts.queries += 1;
    const text = `query ${this.counts.queries}`;
    oracle.addBroadcast(peer, nameOf(text, peer.id));
    agent.request(id, text, {}, (result) => {
      if (result.ok && !this.answers.has(`${id} ${text} ${result.value.text}`))
        report('answers-true', [peer, other], `the answer to ${text} is not what was replied`);
      if (!result.ok && troubles.isMeshWhole(nowMs))
        report('calls-succeed', [peer, other], `${text}: ${result.error.message}`);
    });
  }

  private answer({ peer, tags }: User, query: Query): string {
    const { text, author, signer } = query;
    const { group } = query.tags;
    const name = nameOf(text, author);
    if (group !== undefined && group !== tags.group) {
      this.checker.report('delivered-if-wanted', [peer], `${name}, which is for group ${group}`);
    }
    if (author !== peer.id)
      this.checker.checkDelivery(peer, { message: name, from: author, signer });
    const length = this.random.below(4) === 0 ? longAnswerCharacters : 0;
    const answer = `${peer.name} on ${text}.`.padEnd(length, ' and so on');
    this.answers.add(`${peer.id} ${text} ${answer}`);
    return answer;
  }

  /** Makes a call as an event of the process, so a suspended or slow one makes it later. */
  private inProcess(peer: PeerMember, call: (user: User) => void): void {
    const user = this.userOf(peer);
    peer.instance?.run(() => call(user));
  }

  private userOf(peer: PeerMember): User {
    return this.users.get(peer) as User;
  }
}

/** Most of the traffic is lines, and failing to decode those as frames would be slow. */
function streamMessageIn(bytes: Uint8Array): StreamMessage | undefined {
  if (bytes[0] !== binaryMark) return undefined;
  return decodeStreamMessage(Buffer.from(bytes.subarray(binaryHeadBytes)))?.message;
}

/** A message with another content, author or topic has another name, which no user has sent. */
function nameOf(content: string | Uint8Array, author: string, topic?: string): string {
  const [words] = /^[a-z ]*\d*/.exec(Buffer.from(content.slice(0, 30)).toString()) ?? [];
  const what = `${words} (${hash('sha256', content, 'hex').slice(0, 16)})`;
  return `${what} of ${author}${topic === undefined ? '' : ` on ${topic}`}`;
}
