/**
 * The properties that every run must have. The first group holds at all times; the second after the
 * faults have ended and the network has had time to recover.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Member } from '../cluster/cluster-member.js';

/** The reference of all properties. A breach is printed with the description of its property. */
export const properties = {
  // The following properties hold at all times. The first two also cover topics and queries.
  'delivered-once': 'no peer accepts a message twice, even after a restart that keeps its state',
  'delivered-if-made':
    'every delivered message was sent by its author, and with `tls` also signed by its author',
  'once-a-link':
    'a message crosses a connection at most once in each direction, and a datagram is repeated ' +
    'only if it was not acknowledged',
  // A peer counts as unreachable while a fault affects it or the remover, or a packet between the
  // two is over 100 ms late, and for ten seconds after that.
  'removed-if-unreachable': 'a seed, or a peer of a mesh, removes only peers that were unreachable',
  'majority-signed':
    'if the seeds vote, a majority signs each change of a list in one round, and at least one ' +
    'honest signer has checked the peer itself',
  // This replaces `removed-if-unreachable` if the seeds vote. It has the same exceptions, and one
  // for ten seconds after a peer has started or ended.
  'votes-true': 'a seed signs that a peer is alive or silent only if that is true',
  // A certificate with a signature from before the partition is allowed.
  'minority-waits': 'the seeds on the minority side of a partition decide nothing',
  // The check starts anew when a seed loses its data file or its power.
  'steps-rise':
    "the step (version number) of a peer's entry never falls and is never accepted twice, so a " +
    'replay changes nothing',
  'within-bounds': 'no count that a node reports about itself exceeds its limit',
  // This includes the errors of `checkInvariants` in the streams, links and memory of a peer.
  'never-throws': 'no node throws an error',
  'not-itself': 'no peer has itself as a known peer or as a neighbor',
  'file-as-given': 'a fetched file equals the file of its providers',
  'search-once': 'each node forwards a file search at most once, and lowers its hop limit',
  // A long answer has over 1,200 bytes. An address is verified once it has returned a token. Clocks
  // may run twice as fast, so half a second between two long answers is accepted.
  'no-flood': 'a node sends at most one long answer a second to an unverified address',
  'delivered-if-wanted': 'a peer gets a message only on its topics, and a query only for its tags',
  'answers-true':
    'each answer to a query is what its member replied, and a large message has no more receipts ' +
    'than receivers',
  'in-order-or-gap':
    "a subscriber gets an author's messages in order, and a gap in place of those that it misses",
  'begins-at-call':
    'where the clocks agree, a subscription without `history` gets no message from much more ' +
    'than a second before its call',
  // This is also checked in the end, for the messages of which a running member has heard.
  'history-owed':
    'a process with `history` gets the messages that are younger than the retention time, or a gap',
  'no-needless-resend':
    'in a healthy mesh, an author sends a message again only after a subscription to its topics',
  'no-needless-gap':
    'only a validator on the route causes a gap while the author, or the member to which it has ' +
    'handed over, retains the messages, and it retains them for a subscriber that makes progress',
  'gaps-true':
    "a gap counts only the subscriber's topics and no messages from before its start, and is " +
    'vague only if the peer cannot know better; it disconnects only clients that it can concern',
  'handed-over':
    'what a peer has accepted before it closes reaches a member that stays, or the peer reports ' +
    'the loss',
  'ready-means-caught-up':
    'a new peer is ready only with the entries that all ready peers had at its start, unless it ' +
    'has warned or knows none of them; in the end, all connected peers are ready',
  'one-owner': 'with a quorum, two ready peers own a key only briefly, whatever their clocks',
  'closes-in-time': 'a close ends by its timeout, and a healthy one is quick and reports no loss',
  'calls-succeed':
    'requests, queries and receipts succeed in a mesh, even if one of its links is cut',
  'in-time':
    'with `steady`, each message, answer and map change arrives by the deadline, even if a ' +
    'process is busy',
  // Each relay may add a second to these bounds.
  'arrives-in-time':
    'a message of a running author arrives within 3 seconds, or within 15 seconds after the ' +
    'faults on its route have ended',
  'reader-loses-nothing': 'the queue of a reader that makes progress drops no message',
  // This is also checked in the end, when each reader and each call must have finished.
  'readers-go-on': 'readers that publish to each other never all wait for three seconds',
  'slows-own-topics': 'a call of `publish` does not wait for the slow readers of other topics',
  'deleted-stays-deleted': 'a value that a peer has seen deleted or replaced never returns to it',
  // The exceptions are those of `removed-if-unreachable`. A firewall, a new secret, a narrow link,
  // one cut link of a mesh and a pause of up to five seconds are no exceptions.
  'dead-if-unreachable': 'with `lan`, a member is reported dead only if it was unreachable',
  'no-flapping': 'with `lan`, a firewall alone does not make a member suspect',
  'strangers-stay-out': 'with `lan`, no member sends a message to a stranger or reports it',

  // The following properties hold after the faults have ended. The network may take 70 liveness
  // intervals, 5 probe intervals and a minute to recover, which is 21 minutes by default. If the
  // seeds vote, the simulator waits two more minutes, because a seed may abstain for that long. A
  // `lan` cluster may take one minute.
  connected:
    'all running peers form one network; on a fixed graph, running neighbors are connected; in a ' +
    'mesh, each peer has exactly the others as neighbors',
  registered: 'every running peer is registered with a majority of the seeds',
  'lists-true':
    'every seed lists exactly the running peers that are registered with it, or all running ' +
    'peers if the seeds vote',
  // This covers the last three minutes before the recovery, since neighbors repair only recent
  // messages. It is skipped if a clock was wrong, or if the messages half fill a peer's store.
  'nothing-lost':
    'in the end, a peer has every message that was sent while it ran and that another peer has',
  'nothing-unreported':
    'in the end, a subscriber has each message that a connected peer has, or a gap for it',
  'reaches-all': 'a new message reaches every running peer',
  'file-arrives': 'a requested file arrives if a running peer has it',
  'members-agree': 'every member list shows exactly the running peers as alive, with their tags',
  // At no time may a member report the death of a former run if it knows the present one.
  'last-event-true': 'with `lan`, the last event about each name says whether that member runs',
  'maps-agree': 'all running peers have the same maps, and their writes have ended',
  // Of the next two, missing entries are excused only by an eviction beyond `mapOverfillMax`.
  'ephemeral-if-held': 'an ephemeral key exists exactly while a running peer holds it',
  'last-writer-wins':
    'a write beats all that its peer has seen, and only a later write replaces it while its ' +
    'peer, its data file, an heir or a reader exists',
  'agent-reaches-all':
    'a new message on a topic, a large message and a query reach every running peer, and each ' +
    'receipt and answer comes back',
} as const;

export type Property = keyof typeof properties;

/** A property that did not hold. */
export interface Breach {
  readonly property: Property;
  /** Milliseconds of virtual time. */
  readonly atMs: number;
  /** The names and addresses of the nodes concerned. */
  readonly nodes: readonly string[];
  /** What was found, as a sentence. */
  readonly found: string;
}

/** Reports that a property does not hold at these members, and what was found instead. */
export type ReportBreach = (property: Property, members: readonly Member[], found: string) => void;

/** A property that does not hold yet. */
export interface UnmetProperty {
  readonly property: Property;
  readonly members: readonly Member[];
  readonly found: string;
}

export function breachLines({ property, atMs, nodes, found }: Breach): string[] {
  const seconds = (atMs / 1_000).toFixed(3);
  return [
    `${property}: ${properties[property]}`,
    `  after ${seconds} s at ${nodes.join(', ')}: ${found}`,
  ];
}

/** A node as breaches name it. */
export function nodeLabel({ name, id }: { readonly name: string; readonly id: NodeId }): string {
  return `${name} (${id})`;
}
