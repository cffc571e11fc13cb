/**
 * The JSON of a member's record. It has the key `version` twice, as in
 * `{"version":[0,12,2],"version":"0.5.0"}`. A JSON parser keeps the second one, which is the
 * version of the program. The first one is an array with these items:
 *
 * 1. 1 if the member has a classic neighbor, and otherwise 0.
 * 2. The version of its topic list.
 * 3. 1, only if the record lacks some of its topics.
 * 4. Always 2.
 */
import type { Profile } from '@hearsay/common/protocol/member-profile';

type Marks = Pick<Profile, 'hasClassicNeighbor' | 'topicsVersion' | 'hasMoreTopics'>;

const marksPattern = /^\{"version":\[([01])(?:,(\d{1,15})(,1)?)?[^\]]*\],/;

export function encodeProfile(profile: Profile): string {
  const { hasClassicNeighbor, topicsVersion = 0, hasMoreTopics, version, ...rest } = profile;
  const marks = [hasClassicNeighbor ? 1 : 0, topicsVersion, ...(hasMoreTopics ? [1] : []), 2];
  return `{"version":${JSON.stringify(marks)},${JSON.stringify({ version, ...rest }).slice(1)}`;
}

export function marksIn(json: string): Marks {
  const [, flag, digits = 0, more] = marksPattern.exec(json) ?? [];
  return {
    hasClassicNeighbor: flag === '1' || undefined,
    topicsVersion: Number(digits),
    hasMoreTopics: more !== undefined || undefined,
  };
}
