/**
 * Member records for nodes of e2d085bd, which report a change of any field as an update of the
 * member. So the newer fields are the value of a first key `version`, which the real one replaces
 * in a parser.
 */
import type { Profile } from '@hearsay/common/protocol/member-profile';

const hiddenPattern = /^\{"version":\[([01])(?:,"([\w-]{22})")?[^\]]*\],/;

export function encodeProfile({ hasOldNeighbor, topicsHash, version, ...rest }: Profile): string {
  const json = JSON.stringify({ version, ...rest });
  if (hasOldNeighbor === undefined && topicsHash === undefined) return json;
  const hidden = [hasOldNeighbor ? 1 : 0, ...(topicsHash === undefined ? [] : [topicsHash])];
  return `{"version":${JSON.stringify(hidden)},${json.slice(1)}`;
}

export function hiddenFieldsIn(json: string): Pick<Profile, 'hasOldNeighbor' | 'topicsHash'> {
  const [, flag, topicsHash] = hiddenPattern.exec(json) ?? [];
  return { hasOldNeighbor: flag === '1' || undefined, topicsHash };
}

/**
 * Whether a member may be sent `Member Probe`, `Member Unreached`, `Request` and `Topics`. It says
 * so by naming its run, which nodes of e2d085bd do not.
 */
export function knowsDirectLines(
  profile: Profile | undefined,
): profile is Profile & { run: number } {
  return profile?.run !== undefined;
}
