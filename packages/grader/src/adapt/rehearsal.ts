/**
 * Short scenarios that show what the lab can judge with an adapter: whether the checks reach a
 * verdict, and whether the guest can register, become a neighbor and be heard.
 */

import { noBlame, type ScenarioReport } from '../run/outcome.js';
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
  { id: 'guest', title: "The peers hear the lab's guest", peers: 2, steps: guestSteps },
].map(({ id, title, peers, steps }) => ({
  id,
  scenario: scenarioSchema.parse({ title, network: { seeds: 2, peers }, steps }),
}));

/** What a run has left open. A failure is a verdict, but a crash hides the other items. */
export function misfitsIn({ id, outcomes, notes, wasCutShort }: ScenarioReport): Misfit[] {
  if (id === 'guest') {
    const { verdict, saw } = outcomes[0] ?? {};
    const why = verdict === 'fail' ? saw : (notes.at(-1) ?? saw);
    const line = `The lab's guest could not join the network: ${why}`;
    return verdict === 'pass' ? [] : [{ part: 'guest', line }];
  }
  const fault = wasCutShort ? undefined : notes.find((note) => note.startsWith(noBlame));
  if (fault !== undefined) return [{ part: 'start', line: `In a trial run, ${fault}.` }];
  return outcomes.flatMap(({ check, verdict, saw, isCrash, isNotApplicable, isUnseen }) => {
    const isOpen = verdict === 'unknown' && !isNotApplicable && !saw.includes(tooBusy);
    const line = `A trial run left checks open: ${saw.split('; ')[0]}.`;
    return isOpen || isCrash || isUnseen ? { part: check, line } : [];
  });
}
