/** Log lines with the same wording, by the file that they stand in. */
import type { NodeName } from '../history/run-event.js';
import { type GossipIndex, type LinePart, partsOf } from './line-parts.js';
import { type Observation, type ObservedLine, roleOf } from './observation.js';

export interface DividedLine extends ObservedLine {
  readonly parts: readonly LinePart[];
}

/** Lines with the same wording. */
export interface LineGroup {
  readonly lines: readonly [DividedLine, ...DividedLine[]];
}

export function groupsBySource(
  lines: readonly ObservedLine[],
  observation: Observation,
  gossip: GossipIndex,
): ReadonlyMap<string, readonly LineGroup[]> {
  const sources = new Map<string, Map<string, DividedLine[]>>();
  const ports = [...observation.nodes.values()].map(({ port }) => String(port));
  for (const line of lines) {
    const source = sourceOf(line, observation);
    const parts = partsOf(line, observation, gossip).map((part) =>
      isAboutWriter(part, line.node) ? ({ kind: 'value' } as const) : part,
    );
    const wording = parts.map((part) => (part.kind === 'words' ? part.text : `<${part.kind}>`));
    // Two values that are glued together are no wording, and stand in no other line.
    if (ports.some((port) => wording.some((text) => text.includes(port)))) continue;
    const groups = sources.get(source) ?? new Map<string, DividedLine[]>();
    sources.set(source, groups);
    const key = wording.join('');
    groups.set(key, [...(groups.get(key) ?? []), { ...line, parts }]);
  }
  return new Map(
    [...sources].map(([source, groups]) => [
      source,
      [...groups.values()].map((all) => ({ lines: all as unknown as LineGroup['lines'] })),
    ]),
  );
}

/**
 * Many programs begin each line with their own address. A seed's line is never about a seed, but
 * one process may write for all.
 */
function isAboutWriter(part: LinePart, writer: NodeName): boolean {
  if (part.kind !== 'addresses' || part.nodes.length === 0) return false;
  const [first] = part.nodes;
  return roleOf(writer) === 'seed'
    ? part.nodes.every((node) => roleOf(node) === 'seed')
    : part.nodes.length === 1 && first === writer;
}

/** The name of a log file for any node. */
function sourceOf({ node, file }: ObservedLine, { nodes, choosesPorts }: Observation): string {
  const port = String(nodes.get(node)?.port);
  return file
    .replace(port, choosesPorts && roleOf(node) === 'peer' ? '*' : '{port}')
    .replace(/\d+(?:\.\d+){3}/, '{ip}')
    .replace(/\d{2,}/g, '*');
}

/** The nodes in the first part with any, after the message if there is one. */
export function firstNodes({ parts }: DividedLine): readonly NodeName[] {
  const first = parts.find((part) => part.kind === 'addresses' && part.nodes.length > 0);
  return first?.kind === 'addresses' ? first.nodes : [];
}

export function subjectOf({ parts }: DividedLine): number | undefined {
  const place = parts.findIndex((part) => part.kind === 'addresses' && part.nodes.length > 0);
  return place < 0 ? undefined : place;
}

export const textOf = ({ lines: [first] }: LineGroup): string => first.text;

export function wordsOf({ lines: [{ parts }] }: LineGroup): Set<string> {
  const words = parts.map((part) => (part.kind === 'words' ? part.text.toLowerCase() : ' '));
  return new Set(words.join('').match(/[a-z]+/g) ?? []);
}
