/**
 * Selects nodes: `everything`, `seeds`, `peers`, `guests`, `peer 3`, `peers 1-3`, or several of
 * these separated by commas. `everything` means all seeds and peers that the lab starts.
 */

import type { NodeName } from '@hearsay/grader/history/run-event';
import * as z from 'zod';

const roles = ['seed', 'peer', 'guest'] as const;
const groupPattern = /^(seed|peer|guest)(s)?(?: (\d+)(?:-(\d+))?)?$/;
/** A run has no ports for more. */
export const nodeNumberMax = 128;

/** A group without `from` and `to` means all nodes of the role. */
interface NodeGroup {
  readonly role: (typeof roles)[number];
  readonly from?: number;
  readonly to?: number;
}

export type NodeSelection = readonly NodeGroup[];

function parseNodeGroup(text: string): NodeGroup[] | undefined {
  if (text === 'everything') return [{ role: 'seed' }, { role: 'peer' }];
  const [, role, plural, first, last = first] = groupPattern.exec(text) ?? [];
  if (role === undefined || (plural === undefined && first === undefined)) return undefined;
  const group = { role: role as NodeGroup['role'] };
  if (first === undefined) return [group];
  const [from, to] = [Number(first), Number(last)];
  return from >= 1 && from <= to && to <= nodeNumberMax ? [{ ...group, from, to }] : undefined;
}

/** Returns undefined if the text is invalid. */
export function parseNodeSelection(text: string): NodeSelection | undefined {
  const groups = text.split(',').map((part) => parseNodeGroup(part.trim()));
  return groups.every((group) => group !== undefined) ? groups.flat() : undefined;
}

/** The numbers of nodes, as the `network` of a scenario has them. Only its steps name guests. */
export type NodeCounts = Readonly<Partial<Record<`${NodeGroup['role']}s`, number>>>;

/** The names of the selected nodes, even of those whose numbers the network does not have. */
export function nodeNamesOf(selection: NodeSelection, nodeCounts: NodeCounts): NodeName[] {
  const names = selection.flatMap(({ role, from = 1, to = nodeCounts[`${role}s`] ?? 0 }) =>
    Array.from({ length: Math.max(0, to - from + 1) }, (_, index) => `${role} ${from + index}`),
  );
  return [...new Set(names)];
}

/** A sentence for each selected seed or peer that the network does not have. */
export function missingNodeFixes(selection: NodeSelection, nodeCounts: NodeCounts): string[] {
  return selection.flatMap(({ role, to = 0 }) => {
    const count = nodeCounts[`${role}s`] ?? to;
    return to > count ? `there is no ${role} ${to}: the network has ${count} ${role}s` : [];
  });
}

export const nodeSelectionText = z.string().transform((text, context) => {
  const selection = parseNodeSelection(text);
  if (selection !== undefined) return selection;
  context.addIssue({ code: 'custom', message: nodeSelectionFix(text) });
  return z.NEVER;
});

/** What to write instead of a text that selects no nodes. */
function nodeSelectionFix(text: string): string {
  const numbers = text.match(/\d+/g) ?? [];
  if (numbers.some((number) => Number(number) > nodeNumberMax)) {
    return `\`${text}\`: the highest number is ${nodeNumberMax}`;
  }
  const [role = 'peer'] = /seed|guest/i.exec(text) ?? [];
  const guess = text
    .toLowerCase()
    .replace(/([a-z])[-_ ]*(?=\d)/g, '$1 ')
    .replace(/ *(?:,|&|\band\b) *(?=\d)/g, `, ${role.toLowerCase()} `)
    .replace(/s (?=\d+(?:,|$))/g, ' ')
    .replace(/^(?:seed|peer|guest)$/, '$&s');
  const examples = '`peer 3`, `peers 1-3`, `peer 1, peer 4`, `seeds`, `guest 1` or `everything`';
  const isValid = parseNodeSelection(guess) !== undefined;
  return `\`${text}\` is no node: write ${isValid ? `\`${guess}\`` : examples}`;
}

/** The default of `at`. */
export const firstPeer: NodeSelection = [{ role: 'peer', from: 1, to: 1 }];
/** The default of `by`. */
export const firstGuest: NodeSelection = [{ role: 'guest', from: 1, to: 1 }];
