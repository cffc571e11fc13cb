/** Finds the member that gets a request: by its name or address, or as any member of a role. */

import { type NodeId, parseNodeId } from '@hearsay/common/address';
import type { Tags } from '@hearsay/common/api';
import { quote } from '@hearsay/common/control-characters';
import { type Result, success } from '@hearsay/common/result';
import { refusal } from '../checks.js';
import type { ServiceContext } from '../context.js';
import type { Links } from '../link/links.js';
import { hasTags, isLive, type MemberEntry } from '../members/member-entry.js';
import type { Members } from '../members/members.js';
import { NameCache } from '../text-memory.js';
import type { AgentError } from '../types.js';

export type Found = Result<MemberEntry, AgentError>;

export const unavailable = (message: string) => refusal('MEMBER_UNAVAILABLE', message);

/** A member gets a request only if none of an earlier condition has the tags. */
const conditions = { healthy: 0, doubtful: 1, disconnected: 2 };

export class Receivers {
  private readonly openCounts = new Map<NodeId, number>();
  /** What each name and each role has found, until the member list changes. */
  private readonly byName = new Map<string, MemberEntry>();
  private readonly byRole = new NameCache<readonly MemberEntry[]>();
  private revision = -1;
  /** Members with equally many open requests take turns. */
  private turn = 0;

  constructor(
    private readonly context: ServiceContext,
    private readonly members: Members,
    private readonly links: Links,
  ) {}

  /** Counts a request that was sent to a member, or that has ended. */
  countOpen(member: NodeId, change: 1 | -1): void {
    const count = (this.openCounts.get(member) ?? 0) + change;
    if (count === 0) this.openCounts.delete(member);
    else this.openCounts.set(member, count);
  }

  named(member: string): Found {
    this.forgetOutdated();
    const known = this.byName.get(member);
    const found = known ? success(known) : this.lookUp(member);
    return found.ok && this.isClosing(found.value) ? unavailable(`${member} is closing`) : found;
  }

  /** @param tried the members that have declined this request. */
  withTags(tags: Tags, tried: readonly MemberEntry[]): Found {
    const role = this.roleOf(tags);
    let best: MemberEntry | undefined;
    let bestLoad = Infinity;
    let bestAt = 0;
    for (let step = 1; step <= role.length; step += 1) {
      const at = (this.turn + step) % role.length;
      const entry = role[at] as MemberEntry;
      if (this.isClosing(entry) || tried.includes(entry)) continue;
      const load =
        2 ** 32 * this.conditionOf(entry) + (this.openCounts.get(entry.claim.address) ?? 0);
      if (load < bestLoad) [best, bestLoad, bestAt] = [entry, load, at];
    }
    if (best === undefined) return this.whyNone(tags, role);
    this.turn = bestAt;
    return success(best);
  }

  private isClosing({ claim }: MemberEntry): boolean {
    const neighbor = this.context.neighbors.get(claim.address);
    return neighbor !== undefined && this.context.closing.has(neighbor);
  }

  private conditionOf({ claim: { address }, status }: MemberEntry): number {
    const { peer, neighbors, life } = this.context;
    if (address === peer.selfId)
      return life.takesWork && !life.lacksMaps ? conditions.healthy : conditions.doubtful;
    const neighbor = neighbors.get(address);
    const isSuspect = status === 'suspect';
    // A killed member loses its connection well before it is suspected.
    const isLost =
      neighbor?.connection === undefined &&
      (peer.settings.overlay === 'mesh' || this.links.hasHungUp(address, isSuspect));
    if (isLost) return conditions.disconnected;
    const isStarting = neighbor !== undefined && this.context.starting.has(neighbor);
    return isSuspect || isStarting ? conditions.doubtful : conditions.healthy;
  }

  private roleOf(tags: Tags): readonly MemberEntry[] {
    this.forgetOutdated();
    const key = JSON.stringify(tags);
    const isInRole = ({ claim }: MemberEntry) => hasTags(claim.profile.tags ?? {}, tags);
    return (
      this.byRole.get(key) ?? this.byRole.add(key, [...this.members.list.live].filter(isInRole))
    );
  }

  private whyNone(tags: Tags, role: readonly MemberEntry[]) {
    const pairs = Object.entries(tags).map((pair) => pair.join('='));
    const subject = `with the tags ${quote(pairs.join(','))}`;
    const hasHadAny = () =>
      this.members.list.former
        .values()
        .some(({ claim }) => hasTags(claim.profile.tags ?? {}, tags));
    if (role.length > 0 || hasHadAny())
      return unavailable(`all members ${subject} are closing or gone: start another one`);
    return refusal('UNKNOWN_MEMBER', `there is no member ${subject}: start one, or wait for it`);
  }

  private forgetOutdated(): void {
    const { revision } = this.members.list;
    if (revision === this.revision) return;
    this.revision = revision;
    this.byName.clear();
    this.byRole.clear();
  }

  private lookUp(member: string): Found {
    const { entries, names } = this.members.list;
    const named = names.named(member);
    const atAddress = entries.get(member);
    if (atAddress && atAddress.identity !== 'replaced' && !named.includes(atAddress))
      named.push(atAddress);
    const live = named.filter(({ status }) => isLive(status));
    const [found] = live;
    // A peer that has no record is known only by its address.
    const isAddress = named.length === 0 && parseNodeId(member) !== undefined;
    const bare = isAddress ? this.members.all().find((one) => one.address === member) : undefined;
    if ((named.length === 0 && bare === undefined) || live.length > 1) {
      const count = named.length === 0 ? 'no' : 'more than one';
      const cause = `${count} member is named ${quote(member)}`;
      return refusal('UNKNOWN_MEMBER', `${cause}: use an address from the member list`);
    }
    if (found === undefined && bare?.status !== 'alive')
      return unavailable(`${member} is dead or has left`);
    if (found === undefined)
      return unavailable(`${member} takes no requests: it is a classic program, or still joining`);
    this.byName.set(member, found);
    return success(found);
  }
}
