/**
 * Draws a message: its sender in the middle, a ring for each hop, and below the peers it missed.
 */
import { pluralize } from '@hearsay/common/pluralize';
import type { Network } from '../model/network.js';
import type { Hop, Spread } from '../model/spread.js';
import type { Point } from './layout.js';
import { circle, line, type Shape, type Size, type TextShape } from './shapes.js';
import {
  type Look,
  label,
  labelledMax,
  legend,
  type MapPicture,
  nodeSymbol,
  onPlate,
  radiusFor,
  selectionRadius,
  selectionRing,
  withoutOverlaps,
} from './symbols.js';

export interface RingContent {
  readonly network: Network;
  readonly spread: Spread;
  readonly atMs: number;
  readonly selected: readonly string[];
}

export function ringPicture(
  { network, spread, atMs, selected }: RingContent,
  size: Size,
): MapPicture {
  const { hops, missed, unknown } = spread;
  const { width, height } = size;
  const others = [...missed, ...unknown];
  const radius = radiusFor(hops.length + others.length);
  const bottom = height - (others.length > 0 ? 100 : 30) - (width < 520 ? 18 : 0);
  const center = { x: width / 2, y: bottom / 2 };
  // Several roots share the first ring.
  const shift = hops.filter(({ parent }) => parent === undefined).length > 1 ? 1 : 0;
  const depth = Math.max(1, ...hops.map((hop) => hop.depth));
  const gap = Math.max(10, Math.min(width, bottom) / 2 - 34) / (depth + shift);
  const places = new Map<string, Point>();
  const pointAt = (ring: number, angle: number): Point => ({
    x: center.x + gap * (ring + shift) * Math.sin(angle),
    y: center.y - gap * (ring + shift) * Math.cos(angle),
  });
  const angles = anglesOf(hops);
  for (const [hop, angle] of angles) places.set(hop.node, pointAt(hop.depth, angle));
  const hopsByNode = new Map(hops.map((hop) => [hop.node, hop]));
  // A curve stays between its two rings; a straight line could cross the middle.
  const pointBefore = (hop: Hop, share: number): Point => {
    const toAngle = angles.get(hop) as number;
    const fromAngle = hop.depth + shift === 1 ? toAngle : (angles.get(hop.parent ?? hop) as number);
    return pointAt(hop.depth - 1 + share, fromAngle + (toAngle - fromAngle) * share);
  };
  const curveTo = (hop: Hop): string =>
    hop.parent === undefined
      ? ''
      : line(...Array.from({ length: 21 }, (_, index) => pointBefore(hop, index / 20)));
  const awayOf = (name: string): number => {
    const ends = hops.flatMap((hop) => {
      if (hop.parent === undefined) return [];
      return hop.node === name
        ? pointBefore(hop, 0.6)
        : hop.parent.node === name
          ? pointBefore(hop, 0.4)
          : [];
    });
    return widestGapAround(at(name), ends);
  };
  const step = Math.min(76, (width - 40) / others.length);
  others.forEach((name, index) => {
    places.set(name, { x: center.x + step * (index - (others.length - 1) / 2), y: bottom + 36 });
  });
  const at = (name: string) => places.get(name) as Point;
  const looks = new Map<string, Look>([
    ...hops.map(({ node, receipt, shownMs }): [string, Look] => [
      node,
      receipt === undefined ? 'unknown' : shownMs <= atMs ? 'filled' : 'hollow',
    ]),
    ...missed.map((name): [string, Look] => [name, 'missed']),
    ...unknown.map((name): [string, Look] => [name, 'unknown']),
  ]);
  const edges = (isPassed: boolean) =>
    hops
      .filter(({ shownMs }) => shownMs <= atMs === isPassed)
      .map(curveTo)
      .join('');
  const roots = hops.filter(({ parent }) => parent === undefined).map(({ node }) => node);
  const chosen = selected.filter((name) => places.has(name));
  const labelled =
    places.size <= labelledMax ? [...places.keys()] : [...chosen, ...roots, ...others];
  const rings = Array.from({ length: depth }, (_, index) => gap * (index + 1 + shift));
  const ringLabels = rings.map(
    (distance, index): TextShape => ({
      text: `hop ${index + 1}`,
      x: center.x,
      y: center.y - distance - 4,
      fill: 'soft',
    }),
  );
  const caption = [
    missed.length > 0 && `missed ${pluralize(missed.length, 'peer')}`,
    unknown.length > 0 && `unknown for ${pluralize(unknown.length, 'peer')}`,
  ].filter(Boolean);
  const meanings = {
    filled: 'has the message',
    hollow: 'receives it later',
    missed: 'never received it',
    unknown: 'unknown',
  };
  const shapes: Shape[] = [
    {
      path: rings.map((distance) => circle(center, distance)).join(''),
      stroke: 'soft',
      opacity: 0.3,
    },
    { path: edges(false), stroke: 'soft', dash: [2, 3], opacity: 0.5 },
    { path: edges(true), stroke: 'peer', width: radius / 6, opacity: 0.8 },
    ...[...looks].flatMap(([name, look]) => nodeSymbol('peer', look, at(name), radius)),
    ...chosen.slice(0, 1).map((name) => selectionRing(at(name), radius)),
    ...withoutOverlaps([
      ...labelled.map((name) => {
        const reach = name === chosen[0] ? selectionRadius(radius) : radius;
        const place = { at: at(name), radius: reach, away: awayOf(name) };
        const fill = looks.get(name) === 'missed' ? 'fail' : 'ink';
        return label(network.labelOf(name), fill, place, width);
      }),
      ...ringLabels,
    ]).flatMap(onPlate),
    {
      text: caption.join(', '),
      x: center.x,
      y: bottom + 12,
      fill: missed.length > 0 ? 'fail' : 'soft',
    },
    ...legend(
      (Object.entries(meanings) as [Look, string][])
        .filter(
          ([look]) => look === 'filled' || look === 'hollow' || [...looks.values()].includes(look),
        )
        .map(([look, text]) => [text, (place) => nodeSymbol('peer', look, place, 5.5)]),
      width,
      height,
    ),
  ];
  const pointOn = (_: string, to: string, share: number) => {
    const hop = hopsByNode.get(to);
    return hop === undefined ? at(to) : pointBefore(hop, share);
  };
  return { ...size, shapes, places, radius, pointOn };
}

/** Returns the direction that is farthest from all links of a node. Without links it is down. */
function widestGapAround(at: Point, ends: readonly Point[]): number {
  const angles = ends.map(({ x, y }) => Math.atan2(x - at.x, at.y - y)).sort((a, b) => a - b);
  const [first = 0] = angles;
  const gaps = angles.map((angle, index) => (angles[index + 1] ?? first + 2 * Math.PI) - angle);
  const widest = Math.max(...gaps);
  return ends.length === 0 ? Math.PI : (angles[gaps.indexOf(widest)] as number) + widest / 2;
}

/**
 * Each hop gets a share of its parent's angle, by its descendants. The top stays free for labels.
 */
function anglesOf(hops: readonly Hop[]): Map<Hop, number> {
  const byDepth = hops.toSorted((a, b) => a.depth - b.depth);
  const childWeights = new Map<Hop | undefined, number>();
  // Less than their sum, so that a large branch leaves room for its siblings.
  const weightOf = (hop: Hop) => (childWeights.get(hop) ?? 1) ** 0.8;
  for (const hop of byDepth.toReversed())
    childWeights.set(hop.parent, (childWeights.get(hop.parent) ?? 0) + weightOf(hop));
  const free = 0.5;
  const sectors = new Map<Hop | undefined, { next: number; size: number }>([
    [undefined, { next: free / 2, size: 2 * Math.PI - free }],
  ]);
  const angles = new Map<Hop, number>();
  for (const hop of byDepth) {
    const sector = sectors.get(hop.parent) as { next: number; size: number };
    const size = (sector.size * weightOf(hop)) / (childWeights.get(hop.parent) as number);
    sectors.set(hop, { next: sector.next, size });
    angles.set(hop, sector.next + size / 2);
    sector.next += size;
  }
  return angles;
}
