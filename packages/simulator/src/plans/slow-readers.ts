/** Adds slow readers to random plans, with limits that a few dozen messages reach. */
import { drawsFrom } from './draws.js';
import { type Plan, parsePlan } from './plan.js';

/** Changes one in four of the plans that have users, and neither a liar nor a classic relay. */
export function withSlowReaders(usual: Plan): Plan {
  const { oneOf, between } = drawsFrom(usual.rng ^ 0x510e);
  if (usual.agent === null || usual.agent.lie || usual.agent.classic || between(1, 4) > 1)
    return usual;
  const { agent, limits, faults } = usual;
  return parsePlan({
    ...usual,
    limits: { ...limits, readerBytesMax: between(2_000, 12_000) },
    agent: {
      ...agent,
      topics: Math.max(3, agent.topics),
      burstMax: Math.max(1, agent.burstMax),
      busyMs: 0,
      settings: { ...agent.settings, messageRate: 10_000_000 },
      readers: {
        count: between(1, 3),
        workMs: [1, oneOf(20, 200)],
        publish: oneOf(true, true, false),
        memoryBytes: oneOf(30_000, 1_000_000),
      },
    },
    // Only without faults must no reader ever stand still.
    faults: oneOf(faults, faults, []),
  });
}
