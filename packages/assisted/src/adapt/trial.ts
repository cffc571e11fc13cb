/**
 * The short run by which an adapter is tried: a small network in which everything happens once that
 * an adapter has words for. Peer 1 dies, since the others know it whichever way they find
 * neighbors.
 */
import type { Adapter } from '../adapters/adapter.js';
import { durationMs } from '../adapters/duration.js';
import { timingOf } from '../run/run-scenario.js';
import type { NamedScenario } from '../run/scenario/load-scenarios.js';
import { type Scenario, scenarioSchema } from '../run/scenario/scenario.js';
import { sharesFiles } from '../run/startup-addresses.js';
import { readingSteps } from './rehearsal.js';

/** Two seeds, so that each peer registers with both and all know one another. */
const withSeeds = scenarioSchema.parse({
  title: 'Everything happens once',
  network: { seeds: 2, peers: 3 },
  steps: [
    ...readingSteps,
    { 'wait-for': 'asks-neighbors', within: '1 liveness + 2s' },
    { kill: 'peer 1' },
    { 'wait-for': 'reports-dead', about: 'peer 1', within: '5 liveness + 3s' },
    // The seeds write down what they were told.
    { wait: '1500ms' },
  ],
});

/** Three in a row, so that those at the ends are cut off when the one between them dies. */
const onGraph = scenarioSchema.parse({
  title: 'Everything happens once on a graph',
  network: { peers: 3, links: ['1-2', '2-3'] },
  steps: [
    { start: 'everything' },
    { wait: '1s' },
    { say: 'good morning', at: 'peer 1' },
    { 'wait-for': 'text-reaches-everyone', text: 'good morning', within: '8s' },
    { kill: 'peer 2' },
    { 'wait-for': 'cut-off-logged', within: '4 liveness + 3s' },
  ],
});

/** A guest asks each question once. */
const withFiles = scenarioSchema.parse({
  title: 'Everything is asked once where files are shared',
  network: { peers: 3, files: [{ name: 'notes.txt', bytes: 100, at: 'peer 1' }] },
  steps: [
    { start: 'everything', knowing: 'peer 1' },
    { wait: '1s' },
    { send: 'ping', to: 'peer 1' },
    { send: 'getpeerlist', to: 'peer 1' },
    { send: 'search', file: 'notes.txt', to: 'peer 1' },
    { send: 'getfile', file: 'notes.txt', to: 'peer 1' },
    { wait: '1s' },
  ],
});

function scenarioFor(adapter: Adapter): Scenario {
  const { seed, lines } = adapter;
  if (sharesFiles(adapter)) return withFiles;
  if (seed !== undefined) return withSeeds;
  const { 'cut-off': cutOff = 'never' } = lines.peer;
  // Nobody waits for what is never written.
  return cutOff === 'never' ? { ...onGraph, steps: onGraph.steps.slice(0, -2) } : onGraph;
}

/** The run as a scenario. */
export function trialFor(adapter: Adapter): NamedScenario {
  return { id: 'check', scenario: scenarioFor(adapter) };
}

/** How long the trial takes at most once everything has started, in milliseconds. */
export function trialMsMax(adapter: Adapter): number {
  const scenario = scenarioFor(adapter);
  const { timing } = timingOf(adapter, scenario);
  // Consecutive expectations are awaited together, and the last has the longest deadline.
  const waits = scenario.steps.flatMap(({ wait, within, expect }, index, steps) =>
    expect && steps[index + 1]?.expect ? [] : (wait ?? within ?? []),
  );
  return waits.reduce((sum, span) => sum + durationMs(span, timing), 0);
}
