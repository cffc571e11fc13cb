/**
 * The nodes of a run that the lab plays itself: guest peers, guest seeds, and a client that asks
 * the seeds for their lists. The proxy treats them like any other node.
 *
 * If the adapter has `examples`, as a draft does, the steps use the program's own nodes:
 * - `invite`: the guest repeats a real peer's first messages, and forwards no gossip.
 * - `ask`: the client repeats a real peer's request. If no seed sends a list, one more real peer
 *   starts, which is not judged.
 * - `send: glued`: the proxy writes two gossip messages of a real peer together, once.
 * - `send: dead-report`: without an example, the guest tries the assignment's format, and no
 *   failure counts.
 * - `guest-seeds`: real seeds run. In the messages of seed N, guest N replaces every other peer.
 */

import type { Socket } from 'node:net';
import type { Address } from '@hearsay/common/address';
import type { Random } from '@hearsay/common/random';
import { excerptOf } from '@hearsay/grader/history/excerpts';
import type { MessageId, NodeName } from '@hearsay/grader/history/run-event';
import type { Timing } from '@hearsay/grader/history/run-history';
import type { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { DatagramSocket } from '@hearsay/runtime/sockets/datagram-socket';
import type { CompleteMessage } from '../../adapters/message-splitter.js';
import type { MessageWriter } from '../../adapters/message-writer.js';
import type { PartialAddress } from '../../adapters/partial-address.js';
import type { EventRecorder } from '../event-recorder.js';
import type { ProxyNetwork } from '../proxy/proxy-network.js';
import { type FileRequestKind, isFileRequestKind, StepError } from '../scenario/scenario.js';
import {
  AdversarialClient,
  type AdversarialMessage,
  type SendRequest,
} from './adversarial-client.js';
import { FileGuest } from './file-guest.js';
import { GossipGlue } from './gossip-glue.js';
import { GuestClient, waitFor } from './guest-client.js';
import { type GuestBehavior, GuestPeer, gossipIdOf } from './guest-peer.js';
import { Openings } from './openings.js';
import type { SharedFiles } from './shared-files.js';

export interface GuestNodesOptions {
  readonly writer: MessageWriter;
  readonly ports: RunPorts;
  readonly proxy: ProxyNetwork;
  readonly recorder: EventRecorder;
  readonly random: Random;
  readonly files: SharedFiles;
  readonly timing: Timing;
}

/** Name of the lab's own client. */
export const labName = 'lab';
/** Gossip intervals to wait for the gossip of real peers, some of which begin late. */
const gossipWaits = 9;
/** Gossip intervals for which the first of two glued messages waits for the second. */
const holdIntervals = 2.5;
/** So many of the first messages show whether the peers take up gossip. */
const samplesMax = 10;
/** A run has spare ports for so many addresses of the lab's client. */
const identitiesMax = 4;

/** These messages go to the neighbors of the guest. */
const needsNeighbor = new Set<AdversarialMessage>(['gossip', 'glued', 'halved', 'flood']);

export class GuestNodes {
  private readonly peers = new Map<NodeName, AdversarialClient>();
  private readonly seeds: GuestSeed[] = [];
  private readonly fileGuests = new Map<NodeName, FileGuest>();

  /** Guests whose ordinary messages were taken up. */
  private readonly heardGuests = new Set<NodeName>();
  /** The gossip messages that the proxy has seen, with their first senders. */
  private readonly gossipIds = new Map<MessageId, NodeName>();
  /** This is undefined if the templates suffice. */
  private readonly openings: Openings | undefined;
  private readonly client: ListClient;
  private askCount = 0;
  /** The seeds that have named a peer since the client last asked, in whatever format. */
  private readonly listingSeeds = new Set<NodeName>();

  constructor(private readonly options: GuestNodesOptions) {
    const { writer, proxy, ports } = options;
    proxy.onMessage = (from, { parsed, raw }) => {
      const isGuest = from === labName || from.startsWith('guest');
      if (!isGuest && parsed.kind !== 'other') writer.learn(parsed.kind, raw);
      if (parsed.kind === 'gossip') this.gossipIds.getOrInsert(parsed.id, from);
    };
    if (writer.isImitating) this.openings = new Openings(proxy);
    proxy.onPiece = (piece) => {
      this.openings?.record(piece);
      const named = piece.to === labName ? proxy.nodesIn(piece.text) : [];
      if (named.some((node) => node.startsWith('peer'))) this.listingSeeds.add(piece.from);
    };
    this.client = new ListClient(writer, ports.addressOf(labName));
  }

  /** How a guest or the proxy has disturbed the run; what a program did then is not its fault. */
  get problem(): string | undefined {
    const guest = this.guests.find(({ problem }) => problem !== undefined);
    return guest?.problem ?? this.options.proxy.disturbance;
  }

  private get guests(): GuestClient[] {
    return [...this.seeds, ...[...this.peers.values()].map(({ guest }) => guest)];
  }

  /** Starts the seeds that the lab plays. Each lists a different guest. */
  async openSeeds(names: readonly NodeName[]): Promise<void> {
    const { writer, ports, proxy } = this.options;
    for (const [index, name] of names.entries()) {
      const listed = `guest ${index + 1}`;
      await this.getOrCreate(listed, 'good');
      const at = await proxy.endpointFor(name, listed);
      const seed = new GuestSeed(writer, ports.addressOf(name), [at]);
      this.seeds.push(seed);
      await this.listen(name, seed);
    }
  }

  /** Guests register with these seeds and ask these peers for a connection. */
  async invite(
    names: readonly NodeName[],
    behavior: GuestBehavior,
    seeds: readonly NodeName[],
    peers: readonly NodeName[],
  ): Promise<void> {
    const { proxy } = this.options;
    for (const name of names) {
      const { guest: peer } = await this.getOrCreate(name, behavior);
      const at = (other: NodeName) => proxy.endpointFor(name, other);
      await Promise.all(seeds.map(async (seed) => peer.register(seed, await at(seed))));
      if (behavior === 'registering' || behavior === 'refusing') continue;
      await Promise.all(peers.map(async (other) => peer.requestConnection(await at(other))));
      // Some peers answer late or never; messages sent next should reach all that accept.
      await waitFor(() => peer.neighborCount >= peers.length);
    }
  }

  async send(names: readonly NodeName[], request: SendRequest): Promise<void> {
    const { what } = request;
    for (const name of names) {
      if (isFileRequestKind(what)) {
        await this.sendFileRequest(name, what, request);
        continue;
      }
      const adversary = this.peers.get(name);
      if (adversary === undefined) throw new StepError('lab', `${name} was not invited`);
      if (what === 'glued' && this.openings !== undefined) return this.glueRealGossip();
      if (needsNeighbor.has(what)) await this.assertHeard(name, adversary.guest);
      await adversary.send(what, request);
    }
  }

  /** Waits until the peers take up ordinary gossip, and then glues two of its messages. */
  private async glueRealGossip(): Promise<void> {
    const { proxy, recorder, timing, writer } = this.options;
    if (!writer.codec.has('gossip')) throw new StepError('lab', writer.obstacleTo('gossip'));
    const isTakenUp = () =>
      [...this.gossipIds].slice(0, samplesMax).some(([id, sender]) => this.isTakenUp(id, sender));
    if (!(await waitFor(isTakenUp, gossipWaits * timing.gossipMs)))
      throw new StepError(
        'lab',
        'the grader saw no peer log or forward an ordinary gossip message',
      );
    const glue = new GossipGlue(proxy, recorder, this.gossipIds);
    const holdMs = holdIntervals * timing.gossipMs;
    proxy.holdMs = (from, to, text) => (glue.takes(from, to, text) ? holdMs : 0);
    await waitFor(() => glue.ids.length > 0, holdMs);
    if (!(await waitFor(() => glue.ids.length > 1, holdMs)))
      throw new StepError(
        'lab',
        'no peer generated two more gossip messages for the grader to glue',
      );
  }

  /**
   * Shows with an ordinary message that the peers listen to the guest, before they are judged by
   * an unusual one.
   */
  private async assertHeard(name: NodeName, peer: GuestPeer): Promise<void> {
    if (peer.neighborCount === 0) {
      throw new StepError('lab', `no peer accepted ${name}, so it could not send anything`);
    }
    if (this.heardGuests.has(name)) return;
    const text = this.unusedGossipOf(peer);
    const id = this.recordedIdOf(text);
    await peer.sendToNeighbors([text]);
    if (id !== undefined && !(await waitFor(() => this.isTakenUp(id, name)))) {
      const fix = `no peer took up an ordinary message of the grader's guest: ${excerptOf(text)}`;
      throw new StepError('lab', fix);
    }
    this.heardGuests.add(name);
  }

  /** Whether another node has forwarded a message, or has logged it in whatever words. */
  private isTakenUp(id: MessageId, sender: NodeName): boolean {
    // An ID may have an IP and a number that its message has not.
    const values = id.split(/[ _]/).filter((value) => !/^(?:0|\d+(?:\.\d+){3})$/.test(value));
    return this.options.recorder.events.some((event) => {
      if (event.kind === 'logged' && event.node !== sender) {
        const line = event.ownText ?? event.text;
        return event.id === id || values.every((value) => line.includes(value));
      }
      if (event.kind !== 'said' || event.from === sender) return false;
      return event.message.kind === 'gossip' && event.message.id === id;
    });
  }

  /**
   * If messages have whole seconds and no port, a peer may already have sent the guest's next
   * message. The other peers would drop it as a duplicate, so the guest skips that number.
   */
  private unusedGossipOf(peer: GuestPeer): string {
    // The limit ends the search in a format that has no number.
    for (let skipsLeft = this.gossipIds.size; ; skipsLeft -= 1) {
      const text = peer.nextGossip();
      if (skipsLeft === 0 || !this.gossipIds.has(this.recordedIdOf(text) ?? '')) return text;
    }
  }

  /** The proxy records a guest's own address, though the guest may announce another. */
  private recordedIdOf(text: string): MessageId | undefined {
    return gossipIdOf(this.options.writer.codec, this.options.proxy.withOwnAddresses(text));
  }

  /** Creates a client for files at its first request, since it needs no invitation. */
  private async sendFileRequest(
    name: NodeName,
    what: FileRequestKind,
    { to, file = '', count }: SendRequest,
  ) {
    const { ports, proxy, files } = this.options;
    let guest = this.fileGuests.get(name);
    if (guest === undefined) {
      const address = ports.addressOf(name);
      const socket = await DatagramSocket.open(address).catch(() => undefined);
      if (socket === undefined) throw new Error(`the port of ${name} is in use`);
      guest = new FileGuest(socket, address, (...fetched) => files.recordFetched(name, ...fetched));
      this.fileGuests.set(name, guest);
    }
    if (what === 'getfile') files.expectFile(name, file);
    for (const other of to)
      guest.sendRequests(what, await proxy.endpointFor(name, other), file, count);
  }

  /**
   * Asks seeds for their lists, which the proxy records. Returns false if a real peer should ask
   * instead, and throws if it is not known how the program asks.
   */
  async askSeeds(seeds: readonly NodeName[]): Promise<boolean> {
    const { client, openings } = this;
    const { writer, proxy } = this.options;
    // Some seeds send their list only if they can connect to the peer that asks.
    if (openings !== undefined && this.askCount === 0) {
      proxy.hiddenFromPeers.add(labName);
      await client.listen(client.address);
      await proxy.setListening(labName, true);
    }
    // Some seeds do not answer a second registration of the same address.
    if (openings !== undefined && this.askCount < identitiesMax) proxy.addIdentity(labName);
    this.askCount += 1;
    client.listsReceived = 0;
    this.listingSeeds.clear();
    const asked = seeds.map(async (seed) => {
      const at = await proxy.endpointFor(labName, seed);
      const kind = writer.codec.has('list-request') ? 'list-request' : 'register';
      const opening = openings?.listRequest(client.address, at) ?? client.utter(kind, false);
      return client.converse(at, 'seed', opening);
    });
    await Promise.all(asked);
    const listCount = () => Math.max(client.listsReceived, this.listingSeeds.size);
    await waitFor(() => listCount() >= seeds.length);
    return listCount() > 0 || openings === undefined;
  }

  /** Frees the address of the lab's client for a real peer. */
  dismissClient(): void {
    this.client.close();
    this.options.proxy.addIdentity(labName);
    this.options.proxy.hiddenFromPeers.delete(labName);
  }

  close(): void {
    for (const guest of [this.client, ...this.guests, ...this.fileGuests.values()]) guest.close();
  }

  private async getOrCreate(name: NodeName, behavior: GuestBehavior): Promise<AdversarialClient> {
    const { writer, proxy, recorder, random } = this.options;
    const existing = this.peers.get(name);
    if (existing !== undefined) return existing;
    const address = await proxy.advertisedAddressOf(name);
    const peer = new GuestPeer(writer, address, behavior, this.openings);
    const addressOf = (other: NodeName) => proxy.endpointFor(name, other);
    const adversary = new AdversarialClient(peer, random, addressOf, () => {
      const text = this.unusedGossipOf(peer);
      recorder.add({ kind: 'offered', node: name, id: this.recordedIdOf(text) ?? text, text });
      return text;
    });
    this.peers.set(name, adversary);
    await this.listen(name, peer);
    return adversary;
  }

  private async listen(name: NodeName, guest: GuestClient): Promise<void> {
    const { ports, proxy, recorder } = this.options;
    await guest.listen(ports.addressOf(name));
    await proxy.setListening(name, true);
    recorder.add({ kind: 'listening', node: name });
  }
}

/**
 * A seed played by the lab. It lists one guest that no other seed lists, which shows the lists that
 * a peer has chosen its neighbors from.
 */
export class GuestSeed extends GuestClient {
  protected override readonly role = 'seed';
  /** The peers that have registered. */
  private readonly askers = new Map<Socket, PartialAddress | undefined>();

  /** @param listedPeers the addresses at which this seed knows the peers of its list. */
  constructor(
    writer: MessageWriter,
    address: Address,
    private readonly listedPeers: readonly Address[],
  ) {
    super(writer, address);
  }

  protected handleMessage({ parsed }: CompleteMessage, socket: Socket): void {
    // Some seeds only confirm a registration, and send their list on request.
    if (parsed.kind === 'register' && this.codec.has('registered')) {
      this.say(socket, 'registered');
    } else if (parsed.kind === 'register' || parsed.kind === 'list-request') {
      if (parsed.kind === 'register') this.askers.set(socket, parsed.peer);
      const asker = parsed.peer ?? this.askers.get(socket);
      this.say(socket, 'list', { peers: this.listedPeers, asker });
    }
  }
}

/** The lab's own client, which asks the seeds for their lists. */
class ListClient extends GuestClient {
  listsReceived = 0;

  protected handleMessage({ parsed }: CompleteMessage, socket: Socket): void {
    if (parsed.kind === 'list') this.listsReceived += 1;
    // A seed that probes it must not wait for an answer.
    if (socket.localPort === this.address.port) socket.end();
  }
}
