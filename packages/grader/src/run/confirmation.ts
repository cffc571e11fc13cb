/**
 * Decides what several runs of one scenario show together. A failure that costs points counts only
 * if a second run confirms it.
 */
import type { Outcome, ScenarioReport } from './outcome.js';

/** The third run decides if one of the first two ended early. */
const runsMax = 3;

/**
 * The expectations that another run has to decide.
 *
 * @param scored expectations that cost points, as `scenario/expectation`.
 */
export function doubtsIn(
  earlier: readonly ScenarioReport[],
  last: ScenarioReport,
  scored: ReadonlySet<string>,
): string[] {
  const runs = [...earlier, last];
  if (runs.length === runsMax) return [];
  return last.outcomes.flatMap(({ name }, index) => {
    const verdicts = verdictsOf(runs, index);
    const hasFailed = verdicts.includes('fail');
    const isSettled =
      verdicts.includes('pass') || isConfirmed(runs, index) || (runs.length > 1 && !hasFailed);
    const isOpen = verdicts.at(-1) === 'fail' || last.wasCutShort === true;
    return scored.has(`${last.id}/${name}`) && !isSettled && isOpen ? name : [];
  });
}

/**
 * Why a program did not start, without what differs between scenarios; undefined if it did. All
 * scenarios with the same reason need only one repetition.
 */
export function startFailureOf({ outcomes, notes, folder }: ScenarioReport): string | undefined {
  const [first] = outcomes;
  const hasStarted = outcomes.some(
    ({ verdict, saw }) => verdict !== 'fail' || !notes.includes(saw),
  );
  if (first === undefined || hasStarted) return undefined;
  return first.saw
    .replaceAll(folder, '')
    .replace(/; the same happened to [^;]*/g, '')
    .replace(/\d+/g, '');
}

/** The last report, with the verdicts of all runs and a note on each unconfirmed failure. */
export function combineRuns(
  earlier: readonly ScenarioReport[],
  last: ScenarioReport,
): ScenarioReport {
  const runs = [...earlier, last];
  const outcomes = last.outcomes.map((outcome, index) => combinedOutcome(runs, outcome, index));
  const notes = outcomes.flatMap(({ name, verdict }, index) => {
    const place = verdictsOf(runs, index).indexOf('fail');
    const saw = runs[place]?.outcomes[index]?.saw;
    if (verdict === 'fail' || saw === undefined) return [];
    return `\`${name}\` costs no points: ${unconfirmedText(saw, place, runs.length)}`;
  });
  return { ...last, outcomes, notes: [...last.notes, ...notes] };
}

function unconfirmedText(saw: string, place: number, runCount: number): string {
  if (runCount === 1) return `${saw}; the lab was stopped before it could confirm this`;
  return place === 0
    ? `the first run saw "${saw}", but this was not confirmed when the scenario was repeated ` +
        "alone, at the program's own intervals"
    : `a repetition saw "${saw}", but the first run did not`;
}

function combinedOutcome(runs: readonly ScenarioReport[], last: Outcome, index: number): Outcome {
  if (last.verdict === 'pass') return last;
  const passed = runs.map((run) => run.outcomes[index]).find((one) => one?.verdict === 'pass');
  // Its evidence is in the folder of another run.
  if (passed !== undefined) return { ...passed, evidence: [] };
  return isConfirmed(runs, index) ? last : { ...last, verdict: 'unknown' };
}

/** Whether two runs saw the same kind of failure: something wrong, or that nothing was done. */
function isConfirmed(runs: readonly ScenarioReport[], index: number): boolean {
  const failures = runs.flatMap(({ outcomes }) =>
    outcomes[index]?.verdict === 'fail' ? (outcomes[index].isOmission ?? false) : [],
  );
  return failures.length > new Set(failures).size;
}

function verdictsOf(
  runs: readonly ScenarioReport[],
  index: number,
): (Outcome['verdict'] | undefined)[] {
  return runs.map(({ outcomes }) => outcomes[index]?.verdict);
}
