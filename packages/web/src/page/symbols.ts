/** The symbols of nodes, labels and legends. Their shapes tell them apart; color only helps. */
import type { ColorName } from '../colors.js';
import type { Point } from './layout.js';
import {
  circle,
  cross,
  type Picture,
  type Shape,
  square,
  type TextShape,
  widthOf,
} from './shapes.js';

export type Look = 'filled' | 'hollow' | 'crossed' | 'stopped' | 'unknown' | 'missed';

/** A picture in which nodes can be clicked. */
export interface MapPicture extends Picture {
  readonly places: ReadonlyMap<string, Point>;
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

export function selectionRing(at: Point, radius: number): Shape {
  return { path: circle(at, 1.4 * radius + 3), stroke: 'ink', width: 2 };
}

const labelCharactersMax = 28;

/** A text below a node, inside the picture. */
export function label(whole: string, at: Point, pictureWidth: number, fill: ColorName): TextShape {
  const text = whole.length > labelCharactersMax ? `${whole.slice(0, labelCharactersMax)}…` : whole;
  const half = widthOf(text) / 2 + 4;
  return { text, x: Math.min(Math.max(at.x, half), pictureWidth - half), y: at.y, fill };
}

/** The labels that cover no earlier one. */
export function withoutOverlaps(labels: readonly TextShape[]): TextShape[] {
  const kept: TextShape[] = [];
  for (const one of labels) {
    const covers = (other: TextShape) =>
      Math.abs(one.y - other.y) < 12 &&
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
