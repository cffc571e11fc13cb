/**
 * Keeps unrelated clusters apart. A peer redials the address of a former member, where any program
 * may run by now, such as a test. So a member offers *marks* with its extensions, and a later
 * connect request to its address names these. The process there accepts only if it has one of them:
 *
 * - It is the same process, as after a partition.
 * - It has the same name, or the same data file.
 * - It has the same seeds.
 * - It has the same contacts, and has met none of them. One that it has met may be a stranger too.
 *
 * A request to a contact names no marks, and a new process knows none. So a member that has none of
 * its former marks still joins through its own contacts, or as the contact of another member.
 */
import { hash } from 'node:crypto';
import type { NodeId } from '@hearsay/common/address';
import { BoundedMap } from '@hearsay/common/bounded-map';
import type { Connection } from '@hearsay/common/node/connections';
import type { MemberIdentity } from '@hearsay/common/node/service';
import type { PeerContext } from '../context.js';
import type { Discovery } from './discovery.js';

const prefix = 'is/';
const marksMax = 4;

export class FormerMembers {
  /** The service sets this when it is plugged in. */
  own: MemberIdentity = {};
  private readonly marksAt: BoundedMap<NodeId, readonly string[]>;
  /** The marks that have preceded a connect request. */
  private readonly sought = new WeakMap<Connection, readonly string[]>();
  private hasMetContact = false;

  constructor(
    context: PeerContext,
    private readonly discovery: Discovery,
  ) {
    this.marksAt = new BoundedMap(context.limits.peersPerListMax);
  }

  /** The names that a member offers along with its extensions. */
  ownMarks(): string[] {
    return [...marksOf(this.own), ...this.contactMarks()];
  }

  /** A neighbor has offered these extensions. */
  offered(id: NodeId, names: readonly string[]): void {
    const marks = marksIn(names);
    this.hasMetContact ||= this.isContact(id);
    if (marks.length > 0) this.marksAt.setNewest(id, marks);
    else this.marksAt.delete(id);
  }

  /** A member that was never a neighbor has offered no marks, so those of its record must do. */
  ended(id: NodeId, identity: MemberIdentity): void {
    if (!this.marksAt.has(id)) this.marksAt.setNewest(id, marksOf(identity));
  }

  /** Another process at this address has joined the cluster through other members. */
  succeeded(id: NodeId, identity: MemberIdentity): void {
    const former = this.marksAt.get(id);
    if (former === undefined) return;
    const marks = marksOf(identity);
    if (marks.length > 0 && !marks.some((mark) => former.includes(mark)))
      this.marksAt.setNewest(id, marks);
  }

  /** The marks that a connect request to this address must name, if it must name any. */
  soughtAt(id: NodeId): readonly string[] | undefined {
    const marks = this.marksAt.get(id);
    return marks === undefined || this.isContact(id) ? undefined : marks;
  }

  /** A connection that has no neighbor yet has brought these names. */
  announced(connection: Connection, names: readonly string[]): void {
    const marks = marksIn(names);
    if (marks.length > 0) this.sought.set(connection, marks);
  }

  /** Whether a connect request is meant for a member that this process is not. */
  isForOther(connection: Connection, requester: NodeId): boolean {
    const sought = this.sought.get(connection);
    if (sought === undefined) return false;
    // This peer would dial the requester anyway, because its contacts or neighbors lead there.
    const isWanted = this.discovery.knownPeers.includes(requester) && !this.soughtAt(requester);
    const own = this.hasMetContact ? marksOf(this.own) : this.ownMarks();
    return !isWanted && !own.some((mark) => sought.includes(mark));
  }

  private isContact(id: NodeId): boolean {
    return this.discovery.contacts?.ids.includes(id) === true;
  }

  private contactMarks(): string[] {
    const ids = this.discovery.seeds ?? this.discovery.contacts?.ids ?? [];
    return ids.length > 0 ? [markOf('contacts', ids.toSorted().join())] : [];
  }
}

function marksOf(identity: MemberIdentity): string[] {
  const facts = Object.entries(identity);
  return facts.flatMap(([kind, value]) => (value === undefined ? [] : markOf(kind, value)));
}

function markOf(kind: string, value: string | number): string {
  return prefix + hash('sha256', `${kind} ${value}`).slice(0, 12);
}

function marksIn(names: readonly string[]): string[] {
  return names.filter((name) => name.startsWith(prefix)).slice(0, marksMax);
}
