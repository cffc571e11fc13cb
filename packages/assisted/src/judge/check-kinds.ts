/** The kinds of checks: what must happen in time, for each subject, or during the whole run. */

import type { NodeRole } from '@hearsay/common/address';
import { formatNames } from '@hearsay/grader/history/excerpts';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import type { Check } from './check.js';
import { allMustPass, unsure } from './check-helpers.js';
import { deadNodesOf, deathsOf } from './projections/deaths.js';
import { reviewed } from './review.js';
import { type Run, runOf } from './run.js';
import { mostlyUnread } from './unseen.js';

interface CheckHead extends Omit<Check, 'holds' | 'judge'> {
  /** Returns a result if the lab cannot see what the check asks about. */
  needs?(run: Run): CheckResult | undefined;
}

/** Every result is reviewed, so a check need not consider crashes or misread messages. */
function checkOf(head: CheckHead & Pick<Check, 'holds'>, judge: (run: Run) => CheckResult): Check {
  const check: Check = {
    ...head,
    judge(history, parameters) {
      const run = runOf(history, parameters);
      return reviewed(run, check, head.needs?.(run) ?? judge(run));
    },
  };
  return check;
}

/** A check that something happens before its deadline. */
export function eventualCheck(check: CheckHead & { judge(run: Run): CheckResult }): Check {
  return checkOf({ ...check, holds: 'once' }, check.judge);
}

interface EachCheck<T> extends Omit<CheckHead, 'takes'> {
  /** Merged with the subjects' own `about`. */
  readonly takes?: Check['takes'];
  readonly combine?: typeof allMustPass;
  /** What is said if there are subjects, but no result. */
  readonly none?: string;
  judge(run: Run, subject: T): CheckResult | readonly CheckResult[];
}

/** Makes a kind of check that asks the same question about each of several subjects. */
export function eachCheck<T>(
  about: string,
  noSubject: (run: Run) => string,
  subjectsOf: (run: Run) => readonly T[],
): (check: EachCheck<T>) => Check {
  return ({ takes, combine = allMustPass, none, judge, ...check }) =>
    eventualCheck({
      ...check,
      takes: { about, ...takes },
      judge(run) {
        const subjects = subjectsOf(run);
        const results = subjects.flatMap((subject) => judge(run, subject));
        const noResult = subjects.length === 0 ? undefined : none;
        return combine(results, noResult ?? noSubject(run));
      },
    });
}

export const livePeerCheck = eachCheck(
  'the peers (default: all)',
  () => 'no peer runs',
  (run) => run.live('peer'),
);
export const liveSeedCheck = eachCheck(
  'the seeds (default: all)',
  () => 'no seed runs',
  (run) => run.live('seed'),
);
export const deathCheck = eachCheck('the dead nodes (default: all)', noDeath, deadNodesOf);
/** A report stays a fact when its node returns. */
export const reportCheck = eachCheck('the dead nodes (default: all)', noDeath, deathsOf);

function noDeath(run: Run): string {
  const returned = deathsOf(run).map(({ node }) => node);
  if (returned.length > 0) return `${formatNames(returned)} came back`;
  return run.about ? `the grader has not killed ${formatNames(run.about)}` : 'no node is dead';
}

/** What an invariant's check has found. */
export interface Inspection {
  /** What became of the rule where it was put to the test. */
  readonly results: readonly CheckResult[];
  /** The sentence if there was nothing to check. */
  readonly unknownMessage: string;
  /** Why there was nothing to check, if that is the programs' fault; it counts at the end. */
  readonly missing?: CheckResult | undefined;
}

/** A check that something holds during the whole run. */
export function invariantCheck({
  inspect,
  reads,
  takes = { about: 'the peers (default: all)' },
  ...check
}: Omit<CheckHead, 'takes'> & {
  readonly takes?: Check['takes'];
  /** Whose messages from peers must be readable for a pass, which is a silence. */
  readonly reads?: NodeRole;
  inspect(run: Run): Inspection | CheckResult;
}): Check {
  return checkOf({ ...check, takes, holds: 'always' }, (run) => {
    const found = inspect(run);
    if ('verdict' in found) return found;
    const { results, unknownMessage, missing } = found;
    if (results.length === 0) return (run.isComplete && missing) || unsure(unknownMessage);
    const result = allMustPass(results, unknownMessage);
    if (result.verdict !== 'pass') return result;
    const unread = reads && mostlyUnread(run, reads);
    return unread ?? (run.isComplete ? result : unsure(`so far: ${result.saw}`));
  });
}
