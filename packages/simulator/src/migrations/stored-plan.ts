/**
 * Opens the plan files of every release. The migrations run before the plan is checked, so they
 * leave whatever they do not recognize to `planSchema`, which reports it.
 */
import * as z from 'zod';
import { allowsClassicRelays, planSchema } from '../plans/plan.js';
import { removedLimits, renamedLimits } from './former-limits.js';

type Fields = Readonly<Record<string, unknown>>;

/** Whatever reads a plan from a file uses this schema. */
export const storedPlanSchema = z.preprocess(
  (stored) => (hasFields(stored) ? withClassicRelays(withPresentLimits(stored)) : stored),
  planSchema,
);

function withPresentLimits(plan: Fields): Fields {
  if (!hasFields(plan.limits)) return plan;
  const presentNames = new Map(Object.entries(renamedLimits));
  const limits = Object.entries(plan.limits)
    .filter(([name]) => !removedLimits.includes(name))
    .map(([name, value]) => [presentNames.get(name) ?? name, value]);
  return { ...plan, limits: Object.fromEntries(limits) };
}

/**
 * Up to 0.4.0, `agent.old` was the share of the processes without streams. They become classic
 * relays, or ordinary peers in a network that has no classic relays.
 */
function withClassicRelays(plan: Fields): Fields {
  if (!hasFields(plan.agent) || typeof plan.agent.old !== 'number') return plan;
  const { old, ...agent } = plan.agent;
  return { ...plan, agent: { classic: allowsClassicRelays(plan) ? old : 0, ...agent } };
}

function hasFields(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
