/** Draws the whole time: the density of gossip, marks of events above it, and the moment. */
import { notableMarks } from '../model/narration.js';
import type { Network } from '../model/network.js';
import type { EventKind } from '../model/network-event.js';
import type { Mark } from '../model/source.js';
import type { Point } from './layout.js';
import {
  circle,
  cross,
  line,
  type Picture,
  polygon,
  type Shape,
  type Size,
  square,
} from './shapes.js';
import { type LegendItem, legend } from './symbols.js';

export interface TimelinePicture extends Picture {
  /** The marks that are drawn; of those in one place, the first. */
  readonly places: ReadonlyMap<Mark, Point>;
  timeAt(x: number): number;
}

interface MarkSymbol {
  readonly name: string;
  readonly row: number;
  readonly draw: (at: Point) => Shape[];
}

/** Pixels beside the first and the last moment: half of the slider's thumb. */
const margin = 8;
// biome-ignore format: the corners
const corners = {
  up: [[0, -1], [1, 1], [-1, 1]],
  down: [[0, 1], [1, -1], [-1, -1]],
  diamond: [[0, -1], [1, 0], [0, 1], [-1, 0]],
};

const symbol = (name: string, row: number, draw: (at: Point) => Shape): MarkSymbol => ({
  name,
  row,
  draw: (at) => [draw(at)],
});
const start = symbol('start', 0, (at) => ({ path: polygon(at, 4, corners.up), fill: 'soft' }));
const fault = symbol('fault', 0, (at) => ({ path: polygon(at, 5, corners.diamond), fill: 'open' }));
const death = symbol('dead or silent', 0, (at) => ({
  path: cross(at, 4),
  stroke: 'fail',
  width: 2,
}));
const stop = symbol('stop', 0, (at) => ({ path: cross(at, 3), stroke: 'soft' }));
const report = symbol('report', 1, (at) => ({ path: polygon(at, 5, corners.down), fill: 'fail' }));
const symbols: Partial<Record<EventKind, MarkSymbol>> = {
  start,
  leave: stop,
  stop,
  kill: death,
  suspend: death,
  resume: start,
  fault,
  cut: fault,
  heal: fault,
  gap: symbol('unknown', 0, ({ x, y }) => ({ text: '?', x, y: y + 4, fill: 'ink' })),
  strike: symbol('strike', 1, ({ x, y }) => ({
    path: line({ x, y: y - 5 }, { x, y: y + 5 }),
    stroke: 'fail',
    width: 1.5,
  })),
  report,
  arrival: report,
  remove: symbol('removal', 2, (at) => ({ path: square(at, 4), fill: 'seed' })),
  refusal: symbol('report refused', 2, (at) => ({ path: circle(at, 3.5), stroke: 'ink' })),
};

export function timelinePicture(network: Network, atMs: number, size: Size): TimelinePicture {
  const { startMs, endMs, density } = network.overview;
  const { width, height } = size;
  const xOf = (ms: number) =>
    margin + ((width - 2 * margin) * (ms - startMs)) / (endMs - startMs || 1);
  const base = height - (width < 760 ? 58 : 40);
  const peak = Math.max(1, ...density);
  const heights = density.map((count, part) => {
    const x = margin + ((width - 2 * margin) * (part + 1)) / density.length;
    // By its root, so that a single message shows beside a flood.
    return `V${(base - (base - 40) * Math.sqrt(count / peak)).toFixed(1)}H${x.toFixed(1)}`;
  });
  const places = new Map<Mark, Point>();
  const taken = new Set<string>();
  for (const mark of notableMarks(network)) {
    const found = symbols[mark.kind];
    const x = xOf(mark.atMs);
    const key = `${found?.name} ${Math.round(x / 3)}`;
    if (found !== undefined && !taken.has(key)) places.set(mark, { x, y: 9 + 12 * found.row });
    taken.add(key);
  }
  const used = new Set(places.keys().map(({ kind }) => symbols[kind] as MarkSymbol));
  const items: LegendItem[] = [
    ['gossip', (at) => [{ path: square(at, 5), fill: 'peer', opacity: 0.45 }]],
    ...[...new Set(Object.values(symbols))]
      .filter((one) => used.has(one))
      .map(({ name, draw }): LegendItem => [name, draw]),
  ];
  const tickMinMs = Math.max(1, (endMs - startMs) / Math.max(2, width / 90));
  const shapes: Shape[] = [
    { path: `M${margin} ${base}${heights.join('')}V${base}Z`, fill: 'peer', opacity: 0.45 },
    { path: line({ x: margin, y: base }, { x: width - margin, y: base }), stroke: 'soft' },
    ...axisTicks(endMs - startMs, tickMinMs).map((ms): Shape => {
      const text = `${ms / 1_000} s`;
      const anchor = ms === 0 ? 'start' : xOf(startMs + ms) > width - 30 ? 'end' : 'middle';
      return { text, x: xOf(startMs + ms), y: base + 14, fill: 'soft', anchor, size: 11 };
    }),
    { path: line({ x: xOf(atMs), y: 0 }, { x: xOf(atMs), y: base }), stroke: 'ink', width: 1.5 },
    ...[...places].flatMap(([{ kind }, at]) => symbols[kind]?.draw(at) ?? []),
    ...legend(items, width, height),
  ];
  const timeAt = (x: number) =>
    startMs + Math.round(((x - margin) * (endMs - startMs)) / (width - 2 * margin));
  return { ...size, shapes, places, timeAt };
}

/** The times on the axis: from 0 on, in steps of 1, 2 or 5 times a power of ten. */
function axisTicks(durationMs: number, stepMinMs: number): number[] {
  const power = 10 ** Math.floor(Math.log10(stepMinMs));
  const stepMs =
    [1, 2, 5, 10].map((one) => one * power).find((one) => one >= stepMinMs) ?? stepMinMs;
  return Array.from({ length: Math.floor(durationMs / stepMs) + 1 }, (_, index) => index * stepMs);
}
