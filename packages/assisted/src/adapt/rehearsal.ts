/**
 * Short scenarios that show what the lab can judge with an adapter: whether the checks reach a
 * verdict, and whether the guest can register, become a neighbor and be heard.
 */

import { noBlame, type ScenarioReport } from '@hearsay/grader/run/outcome';
import { isCheckName } from '../judge/check-registry.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { scenarioSchema } from '../run/scenario/scenario.js';
import { tooBusy } from '../run/schedule.js';
import type { Misfit } from './fit.js';

/** One check for each way in which the judge reads the messages and the logs of a quiet network. */
export const readingSteps = [
  { start: 'everything' },
  { expect: 'messages-distinct' },
  { expect: 'once-per-link' },
  { expect: 'registers-with-majority', within: '5s' },
  { expect: 'registrations-logged', within: '5s' },
  { expect: 'has-neighbors', within: '5s' },
  { expect: 'gossip-reaches-everyone', within: '3 gossip + 2s' },
  { wait: '1 gossip' },
  { expect: 'receipts-logged', within: '1 gossip + 1s' },
  { expect: 'receipts-have-time', within: '1 gossip + 1s' },
  { expect: 'receipts-name-sender', within: '1 gossip + 1s' },
];

const guestSteps = [
  { start: 'everything' },
  { 'wait-for': 'has-neighbors', within: '3s' },
  { invite: 'guest 1' },
  { send: 'gossip' },
  { expect: 'keeps-running' },
];

export const rehearsals: readonly NamedScenario[] = [
  { id: 'reading', title: 'The checks reach a verdict', peers: 5, steps: readingSteps },
  { id: 'guest', title: "The peers hear the grader's guest", peers: 2, steps: guestSteps },
].map(({ id, title, peers, steps }) => ({
  id,
  scenario: scenarioSchema.parse({ title, network: { seeds: 2, peers }, steps }),
}));

/** What the runs have left open. A fault that spoils each of several runs will spoil all. */
export function misfitsIn(reports: readonly ScenarioReport[]): Misfit[] {
  const [fault, ...more] = reports.map(faultIn);
  if (fault !== undefined && more.length > 0 && !more.includes(undefined))
    return [{ part: 'start', line: `In each trial run, ${fault}.` }];
  return reports.flatMap((report) => (report.id === 'guest' ? guestMisfit : openChecks)(report));
}

/** Why no failure of a run counts, unless the machine was at fault. */
function faultIn({ notes, wasCutShort }: ScenarioReport): string | undefined {
  return wasCutShort ? undefined : notes.find((note) => note.startsWith(noBlame));
}

function guestMisfit({ outcomes: [outcome], notes }: ScenarioReport): Misfit[] {
  const why = outcome?.verdict === 'fail' ? outcome.saw : (notes.at(-1) ?? outcome?.saw);
  const line = `The grader's guest could not join the network: ${why?.trimEnd()}`;
  return outcome?.verdict === 'pass' ? [] : [{ part: 'guest', line }];
}

/** A failure is a verdict. A crash is no fault of the adapter, but it hides other items. */
function openChecks(report: ScenarioReport): Misfit[] {
  return report.outcomes.flatMap(({ check, verdict, saw, isCrash, isNotApplicable, isUnseen }) => {
    const isOpen = isCrash || isUnseen || (verdict === 'unknown' && !isNotApplicable);
    const line = `A trial run left checks open: ${faultIn(report) ?? saw.split('; ')[0]}.`;
    return isOpen && isCheckName(check) && !saw.includes(tooBusy)
      ? { part: isCrash ? 'keeps-running' : check, line }
      : [];
  });
}
