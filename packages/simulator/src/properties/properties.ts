/**
 * The properties that every run must have. The first group holds at all times; the second after the
 * faults have ended and the network has had time to recover.
 */
import type { NodeId } from '@hearsay/common/address';
import type { Member } from '../cluster/cluster-member.js';

/** Names and descriptions, as in docs/guides/simulator.md. */
export const properties = {
  'delivered-once': 'no process accepts a message twice, nor after a restart with its state',
  'delivered-if-made':
    'every delivered message was sent by its author, who has signed it with `tls`',
  'once-a-link':
    'a message crosses a connection at most once in each direction; a datagram is repeated ' +
    'only without an acknowledgement',
  'removed-if-unreachable': 'a seed, or a peer of a mesh, removes only peers that were unreachable',
  'majority-signed':
    'with `majority`, each change of a list has signatures of ⌊n/2⌋+1 seeds for one round, one ' +
    "of them an honest seed's own finding; so one liar changes no list",
  'votes-true': 'a seed signs that a peer is alive or silent only if it was',
  'minority-waits': 'the minority side of a split decides nothing',
  'steps-rise': 'no step goes down or is accepted twice, so a replay changes nothing',
  'within-bounds': 'nothing exceeds its limit',
  'never-throws': 'no node throws an error',
  'not-itself': 'no peer knows itself as a peer or neighbor',
  'file-as-given': 'a fetched file equals the file of its providers',
  'search-once': 'each node forwards a search at most once, with a hop less',
  'no-flood': 'a node sends at most one long answer a second to an unverified address',
  'delivered-if-wanted': 'a peer gets a message only on its topics, and a query only for its tags',
  'answers-true':
    'each answer to a query is what its member replied, and a large message has no more receipts ' +
    'than receivers',
  connected:
    'all running peers are connected; on a static graph all running neighbors are, and in ' +
    'a mesh each peer has exactly the others as neighbors',
  registered: 'every running peer is registered with a majority of the seeds',
  'lists-true':
    'every seed lists exactly the running peers that are registered with it; with `majority`, ' +
    'all running peers',
  'nothing-lost':
    'no peer finally misses a message from its time in the network that another peer has',
  'reaches-all': 'a new message reaches every running peer',
  'file-arrives': 'a wanted file arrives if a running peer has it',
  'members-agree':
    'every member list has the running peers as alive with their tags, and no others',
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
