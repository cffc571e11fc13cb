/** The symbols of nodes, labels and legends. Their shapes tell them apart; color only helps. */
import type { ColorName } from '../colors.js';
import type { Point } from './layout.js';
import {
  circle,
  cross,
  line,
  type Picture,
  type Shape,
  square,
  type TextShape,
  widthOf,
} from './shapes.js';

export type Look = 'filled' | 'hollow' | 'crossed' | 'stopped' | 'unknown' | 'missed';

/** A picture in which nodes can be clicked, and over which messages travel. */
export interface MapPicture extends Picture {
  readonly places: ReadonlyMap<string, Point>;
  /** The radius of a peer. */
  readonly radius: number;
  /** The point at a share of the way between two nodes that have places. */
  pointOn(from: string, to: string, share: number): Point;
}

/** Up to this many peers all have labels. */
export const labelledMax = 20;
/** More peers are dots. */
export const symbolsMax = 150;

export function radiusFor(peers: number): number {
  return peers <= labelledMax ? 12 : peers <= symbolsMax ? 6 : 2.5;
}

export function nodeSymbol(role: 'seed' | 'peer', look: Look, at: Point, radius: number): Shape[] {
  const path = (role === 'seed' ? square : circle)(at, radius);
  if (look === 'filled') return [{ path, fill: role }];
  const width = radius < 4 ? 1 : 2;
  if (look === 'hollow') return [{ path, fill: 'sheet', stroke: role, width }];
  if (look === 'unknown' || look === 'missed') {
    const [text, color] = look === 'missed' ? (['!', 'fail'] as const) : (['?', 'soft'] as const);
    const size = Math.max(9, 1.3 * radius);
    return [
      { path, fill: 'sheet', stroke: color, width, dash: look === 'unknown' ? [3, 2] : undefined },
      ...(radius < 4 ? [] : [{ text, x: at.x, y: at.y + 0.36 * size, fill: color, size }]),
    ];
  }
  const stroke = look === 'crossed' ? 'fail' : 'soft';
  return [
    { path, fill: 'sheet', stroke: 'soft' },
    { path: cross(at, Math.max(4, 0.9 * radius)), stroke, width: look === 'crossed' ? 2.5 : 1 },
  ];
}

export function selectionRadius(radius: number): number {
  return 1.4 * radius + 3;
}

export function selectionRing(at: Point, radius: number): Shape {
  return { path: circle(at, selectionRadius(radius)), stroke: 'ink', width: 2 };
}

const labelCharactersMax = 28;

const labelHeight = 12;

/**
 * Places a text beside a node, inside the picture.
 * @param away the direction from the node, as an angle clockwise from the top.
 */
export function label(
  whole: string,
  fill: ColorName,
  { at, radius, away }: { at: Point; radius: number; away: number },
  pictureWidth: number,
): TextShape {
  const text = whole.length > labelCharactersMax ? `${whole.slice(0, labelCharactersMax)}…` : whole;
  const half = widthOf(text) / 2 + 2;
  const clamp = (value: number, min: number, max: number) => Math.min(Math.max(value, min), max);
  const offset = (part: number, size: number) =>
    part * (radius + 3) + clamp(2 * part, -1, 1) * size;
  const wanted = at.x + offset(Math.sin(away), half);
  const x = clamp(wanted, half, pictureWidth - half);
  // A text that has no room at the side of its node goes above or below it.
  const down = x === wanted ? -Math.cos(away) : Math.cos(away) > 0 ? -1 : 1;
  return { text, x, y: at.y + offset(down, labelHeight / 2 + 1) + 4, fill };
}

/** Puts a plate under a label, so that a link that cannot avoid the label passes behind it. */
export function onPlate(shape: TextShape): Shape[] {
  const [half, y] = [widthOf(shape.text) / 2 + 2, shape.y - 4];
  const path = line({ x: shape.x - half, y }, { x: shape.x + half, y });
  return [{ path, stroke: 'sheet', width: labelHeight + 2 }, shape];
}

/** The labels that cover no earlier one. */
export function withoutOverlaps(labels: readonly TextShape[]): TextShape[] {
  const kept: TextShape[] = [];
  for (const one of labels) {
    const covers = (other: TextShape) =>
      Math.abs(one.y - other.y) < labelHeight &&
      Math.abs(one.x - other.x) < (widthOf(one.text) + widthOf(other.text)) / 2;
    if (!kept.some(covers)) kept.push(one);
  }
  return kept;
}

export type LegendItem = readonly [text: string, draw: (at: Point) => Shape[]];

const legendRowHeight = 18;

/** Rows of symbols with their meanings, of which the last ends at `bottom`. */
export function legend(items: readonly LegendItem[], width: number, bottom: number): Shape[] {
  const places: Point[] = [];
  let [x, row] = [16, 0];
  for (const [text] of items) {
    if (x > 16 && x + 14 + widthOf(text) > width) [x, row] = [16, row + 1];
    places.push({ x, y: row });
    x += 30 + widthOf(text);
  }
  return items.flatMap(([text, draw], index) => {
    const place = places[index] as Point;
    const at = { x: place.x, y: bottom - 10 - legendRowHeight * (row - place.y) };
    return [
      ...draw(at),
      { text, x: at.x + 11, y: at.y + 4, fill: 'soft', anchor: 'start' } as const,
    ];
  });
}
