/** One row of the member list, and how users see it. */
import type { MemberInfo, NamedMember, Tags } from '@hearsay/common/api';
import type { Timer } from '@hearsay/common/node/timers';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import type { MemberEventName } from '../types.js';
import type { MemberClaim, MemberStatus } from '../wire/agent-message.js';

/** Says whether an entry may be the former run of a member that has restarted elsewhere. */
type Identity =
  | 'current'
  /** Another member has joined under its name, and it has not shown since then that it lives. */
  | 'contested'
  /** A later run has its name, so users no longer see it. */
  | 'replaced';

export interface MemberEntry {
  claim: MemberClaim;
  /** Users see this status. A member that is called dead stays a suspect while it may refute. */
  status: MemberStatus;
  /** When the list last set that status. */
  statusMs: number;
  /** When the member last refuted a claim against itself. Only `MemberList` writes this. */
  refutedMs?: number;
  rttMs: number | undefined;
  identity: Identity;
  /** This timer declares a suspect dead, or forgets a former member. */
  readonly timer: Timer;
}

export function isLive(status: MemberStatus): boolean {
  return status === 'alive' || status === 'suspect';
}

/** Values are compared in their normal form, since accents can be typed in two ways. */
export function hasTags(own: Tags, wanted: Tags): boolean {
  return Object.entries(wanted).every(
    ([key, value]) => Object.hasOwn(own, key) && own[key]?.normalize() === value.normalize(),
  );
}

/** The member has shown that it lives, so it is not the former run of its namesake. */
export function endContest(entry: MemberEntry): void {
  if (entry.identity === 'contested') entry.identity = 'current';
}

export function nameOf({ claim: { address, profile } }: MemberEntry): NamedMember {
  return { address, name: profile.name ?? address };
}

export function memberOf(entry: MemberEntry): MemberInfo {
  const { tags, version } = entry.claim.profile;
  return { ...nameOf(entry), tags: { ...tags }, status: entry.status, rttMs: entry.rttMs, version };
}

/** Finds entries by the names in their present claims. */
export class NameIndex {
  private readonly byName = new Map<string | undefined, Set<MemberEntry>>();

  add(entry: MemberEntry): void {
    const { name } = entry.claim.profile;
    if (name !== undefined) this.byName.getOrInsert(name, new Set()).add(entry);
  }

  delete(entry: MemberEntry): void {
    const { name } = entry.claim.profile;
    const named = this.byName.get(name);
    if (named?.delete(entry) && named.size === 0) this.byName.delete(name);
  }

  /** The entries with a name, except those that a later run has replaced. */
  named(name: string | undefined): MemberEntry[] {
    return [...(this.byName.get(name) ?? [])].filter(({ identity }) => identity !== 'replaced');
  }

  namesakesOf(entry: MemberEntry): MemberEntry[] {
    return this.named(entry.claim.profile.name).filter((one) => one !== entry);
  }
}

/** This leaves out `hasClassicNeighbor`, and the topics, which `OtherTopics` reports. */
export function isSameProfile(before: Profile, after: Profile): boolean {
  const textOf = ({ version, name, tags, run }: Profile) =>
    JSON.stringify([version, name, tags, run]);
  return textOf(before) === textOf(after);
}

/** The event that users get for a change of the status or the profile, if any. */
export function changeOf(
  before: MemberStatus,
  after: MemberStatus,
  isSame: boolean,
): MemberEventName | undefined {
  if (!isLive(before)) return isLive(after) ? 'join' : undefined;
  if (after !== before) return after === 'alive' ? 'update' : after;
  return isSame ? undefined : 'update';
}
