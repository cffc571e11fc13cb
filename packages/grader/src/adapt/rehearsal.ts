/** A short run that shows whether the guest can register, become a neighbor and be heard. */

import type { ScenarioReport } from '../run/outcome.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { scenarioSchema } from '../run/scenario/scenario.js';

export const rehearsal: NamedScenario = {
  id: 'rehearsal',
  scenario: scenarioSchema.parse({
    title: "The peers hear the lab's guest",
    network: { seeds: 2, peers: 2 },
    steps: [
      { start: 'everything' },
      { 'wait-for': 'has-neighbors', within: '3s' },
      { invite: 'guest 1' },
      { send: 'gossip' },
      { expect: 'keeps-running' },
    ],
  }),
};

/** What went wrong in the rehearsal, as a sentence; undefined if the guest was heard. */
export function guestProblemIn({ outcomes: [outcome], notes }: ScenarioReport): string | undefined {
  if (outcome?.verdict === 'pass') return undefined;
  return outcome?.verdict === 'fail' ? outcome.saw : (notes.at(-1) ?? outcome?.saw);
}
