/**
 * Member records for nodes of 0.1.1, which report a change of any field as an update of the
 * member. So the newer fields are the value of a first key `version`, which the real one replaces
 * in a parser: `{"version":[0,12],"version":"0.4.0"}`. The array has these items:
 *
 * 1. 1 if the member has a neighbor that offers `agent` without `streams`, and otherwise 0.
 * 2. The hash of the topic list, only if the record lacks topics and an older node needs them.
 * 3. The version of the topic list.
 * 4. 1, only if some topics are neither in the record nor in the hashed list.
 * 5. 2, if the member takes requests and answers in parts.
 */
import type { Profile } from '@hearsay/common/protocol/member-profile';

type HiddenFields = Pick<
  Profile,
  'hasOldNeighbor' | 'topicsHash' | 'topicsVersion' | 'hasMoreTopics' | 'takesParts'
>;

const hiddenPattern = /^\{"version":\[([01])(?:,"([\w-]{22})")?(?:,(\d{1,15})(,1)?(,2)?)?[^\]]*\],/;

export function encodeProfile(profile: Profile): string {
  const { hasOldNeighbor, topicsHash, topicsVersion, hasMoreTopics, takesParts, version, ...rest } =
    profile;
  const json = JSON.stringify({ version, ...rest });
  const more = topicsVersion !== undefined && hasMoreTopics ? 1 : undefined;
  const parts = topicsVersion !== undefined && takesParts ? 2 : undefined;
  const later = [topicsHash, topicsVersion, more, parts].filter((one) => one !== undefined);
  if (hasOldNeighbor === undefined && later.length === 0) return json;
  return `{"version":${JSON.stringify([hasOldNeighbor ? 1 : 0, ...later])},${json.slice(1)}`;
}

export function hiddenFieldsIn(json: string): HiddenFields {
  const [, flag, topicsHash, digits, more, parts] = hiddenPattern.exec(json) ?? [];
  return {
    hasOldNeighbor: flag === '1' || undefined,
    topicsHash,
    topicsVersion: digits === undefined ? undefined : Number(digits),
    hasMoreTopics: more !== undefined || undefined,
    takesParts: parts !== undefined || undefined,
  };
}

/**
 * Whether a member may be sent `Member Probe`, `Member Unreached`, `Request` and `Topics`. It says
 * so by naming its run, which nodes of 0.1.1 do not.
 */
export function knowsDirectLines(
  profile: Profile | undefined,
): profile is Profile & { run: number } {
  return profile?.run !== undefined;
}
