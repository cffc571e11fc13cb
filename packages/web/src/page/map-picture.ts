/** Draws the network at one moment: seeds in a row, and below them the peers with their links. */
import { isWorking, partsOf } from '../model/headline.js';
import {
  hasEndedInOrder,
  isUp,
  listedPeers,
  type Network,
  type NodeState,
  type Snapshot,
} from '../model/network.js';
import { type Point, placeOf } from './layout.js';
import { line, type Shape, type Size } from './shapes.js';
import {
  type LegendItem,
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
  symbolsMax,
  withoutOverlaps,
} from './symbols.js';

export interface MapContent {
  readonly network: Network;
  readonly state: Snapshot;
  /** The selected node, or those of the selected line. */
  readonly selected: readonly string[];
}

/** In a large network, at most this many nodes with a problem get a label. */
const problemLabelsMax = 12;

export function mapPicture(content: MapContent, size: Size): MapPicture {
  const { network, state, selected } = content;
  const peers = network.peers.length;
  const { places, center } = placesOf(network, size);
  const radiusOf = ({ role }: NodeState) => (role === 'seed' ? 10 : radiusFor(peers));
  const apart = new Set(partsOf(state).slice(1).flat());
  const nodes = [...state.values()];
  const looks = new Map(nodes.map((node) => [node, lookOf(node, apart)]));
  const isOdd = (node: NodeState) => looks.get(node) !== 'filled' && looks.get(node) !== 'hollow';
  const chosen = nodes.filter(({ name }) => selected.includes(name));
  const isNear = ({ name }: NodeState) => chosen.some(({ neighbors }) => neighbors.has(name));
  const labelled =
    peers <= labelledMax
      ? nodes
      : [
          ...chosen,
          ...nodes.filter(({ role }) => role === 'seed'),
          ...nodes
            .filter((node) => isOdd(node) && !hasEndedInOrder(node))
            .slice(0, problemLabelsMax),
          ...(peers <= symbolsMax ? nodes.filter(isNear) : []),
        ];
  const labels = labelled.map((node) => {
    const at = places.get(node.name) as Point;
    const text = `${network.labelOf(node.name)}${isUp(node) ? '' : ` ${node.life}`}`;
    const radius = chosen.includes(node) ? selectionRadius(radiusOf(node)) : radiusOf(node);
    const away = node.role === 'seed' ? 0 : Math.atan2(at.x - center.x, center.y - at.y);
    const fill = looks.get(node) === 'crossed' ? 'fail' : 'ink';
    return label(text, fill, { at, radius, away }, size.width);
  });
  const hasLists = chosen.length > 0 && nodes.some(({ list }) => list.size > 0);
  const shapes = [
    ...linkShapes(content, places, apart),
    // Nodes with a problem are drawn last, so that no other node covers them.
    ...[...nodes.filter((node) => !isOdd(node)), ...nodes.filter(isOdd)].flatMap((node) =>
      nodeSymbol(
        node.role,
        looks.get(node) as Look,
        places.get(node.name) as Point,
        radiusOf(node),
      ),
    ),
    ...chosen.map((node) => selectionRing(places.get(node.name) as Point, radiusOf(node))),
    ...(peers <= labelledMax ? labels : withoutOverlaps(labels)).flatMap(onPlate),
    ...legend(legendItems(nodes, new Set(looks.values()), hasLists), size.width, size.height),
  ];
  const pointOn = (from: string, to: string, share: number): Point => {
    const [start, end] = [places.get(from), places.get(to)] as [Point, Point];
    return { x: start.x + share * (end.x - start.x), y: start.y + share * (end.y - start.y) };
  };
  const present = new Map(places.entries().filter(([name]) => state.has(name)));
  return { ...size, shapes, places: present, radius: radiusFor(peers), pointOn };
}

function lookOf(node: NodeState, apart: ReadonlySet<string>): Look {
  const { name, life, hasGap } = node;
  if (hasEndedInOrder(node)) return 'stopped';
  if (life !== 'running' && life !== 'no log') return 'crossed';
  return life === 'no log' || hasGap ? 'unknown' : apart.has(name) ? 'hollow' : 'filled';
}

function placesOf({ nodes, peers }: Network, { width, height }: Size) {
  const seeds = nodes.filter(({ role }) => role === 'seed');
  const gap = Math.min(110, (width - 40) / seeds.length);
  // The margins have room for the labels and the legend.
  const top = seeds.length > 0 ? 100 : 40;
  const halfHeight = Math.max(20, (height - top - (width < 520 ? 84 : 66)) / 2);
  const halfWidth = Math.min(width / 2 - 60, 1.5 * halfHeight);
  const center = { x: width / 2, y: top + halfHeight };
  const places = new Map([
    ...seeds.map(({ name }, index): [string, Point] => [
      name,
      { x: center.x + gap * (index - (seeds.length - 1) / 2), y: 40 },
    ]),
    ...peers.map((name, index): [string, Point] => {
      const { x, y } = placeOf(index, peers.length);
      return [name, { x: center.x + halfWidth * x, y: center.y + halfHeight * y }];
    }),
  ]);
  return { places, center };
}

function linkShapes(
  { network, state, selected }: MapContent,
  places: ReadonlyMap<string, Point>,
  apart: ReadonlySet<string>,
): Shape[] {
  const paths = { working: '', apart: '', failing: '', selected: '', listed: '', ticks: '' };
  const peers = network.peers.length;
  const radius = radiusFor(peers);
  for (const node of state.values()) {
    const at = places.get(node.name) as Point;
    const others = (names: Iterable<string>) => [...names].flatMap((name) => state.get(name) ?? []);
    for (const other of others(new Set([...node.neighbors, ...node.strikes.keys()]))) {
      const to = places.get(other.name) as Point;
      const strikes = node.strikes.get(other.name);
      if (strikes !== undefined) paths.ticks += ticks(at, to, radius, strikes);
      if (other.name < node.name && other.neighbors.has(node.name)) continue;
      const isSelected = selected[0] === node.name || selected[0] === other.name;
      const kind = !isWorking(node, other)
        ? 'failing'
        : isSelected
          ? 'selected'
          : apart.has(node.name)
            ? 'apart'
            : 'working';
      paths[kind] += line(at, to);
    }
    for (const peer of others(isUp(node) ? listedPeers(node) : [])) {
      if (selected[0] === node.name || selected[0] === peer.name)
        paths.listed += line(at, places.get(peer.name) as Point);
    }
  }
  const opacity = peers <= labelledMax ? 0.7 : peers <= symbolsMax ? 0.35 : 0.1;
  return [
    { path: paths.working, stroke: 'soft', opacity, width: peers <= labelledMax ? 1.5 : 1 },
    { path: paths.apart, stroke: 'peer', opacity: Math.min(1, 2 * opacity) },
    { path: paths.listed, stroke: 'seed', dash: [2, 3], opacity: Math.min(1, 3 * opacity) },
    { path: paths.selected, stroke: 'ink', width: 1.5 },
    { path: paths.failing, stroke: 'fail', dash: [5, 4], opacity: Math.max(0.45, opacity) },
    { path: paths.ticks, stroke: 'fail', width: 2 },
  ];
}

/** Short lines across a link, near the node that does not answer. */
function ticks(at: Point, to: Point, radius: number, count: number): string {
  const length = Math.hypot(to.x - at.x, to.y - at.y) || 1;
  const [dx, dy] = [(to.x - at.x) / length, (to.y - at.y) / length];
  const half = radius / 3 + 2;
  return Array.from({ length: Math.min(count, 5) }, (_, index) => {
    const distance = Math.min(0.35 * length, 6 * radius) + 5 * index;
    const [x, y] = [at.x + dx * distance, at.y + dy * distance];
    return line({ x: x - dy * half, y: y + dx * half }, { x: x + dy * half, y: y - dx * half });
  }).join('');
}

/** The legend explains only the symbols that are on the map. */
function legendItems(
  nodes: readonly NodeState[],
  looks: ReadonlySet<Look>,
  hasLists: boolean,
): LegendItem[] {
  const symbol = (text: string, look: Look, role: 'seed' | 'peer' = 'peer'): LegendItem => [
    text,
    (at) => nodeSymbol(role, look, at, 5.5),
  ];
  const strikes: LegendItem = [
    'strikes (missed replies)',
    ({ x, y }) => [{ path: ticks({ x: x - 5, y }, { x, y }, 0, 3), stroke: 'fail', width: 2 }],
  ];
  const dashed = (text: string, stroke: 'seed' | 'fail', dash: number[]): LegendItem => [
    text,
    ({ x, y }) => [{ path: line({ x: x - 7, y }, { x: x + 7, y }), stroke, dash, width: 2 }],
  ];
  const isFailing = (node: NodeState) =>
    node.strikes.size > 0 || (node.neighbors.size > 0 && !isUp(node));
  return [
    nodes.some(({ role }) => role === 'seed') && symbol('seed', 'filled', 'seed'),
    symbol('peer', 'filled'),
    looks.has('hollow') && symbol('cut off from the largest part', 'hollow'),
    looks.has('crossed') && symbol('dead or silent', 'crossed'),
    looks.has('stopped') && symbol('stopped or left', 'stopped'),
    looks.has('unknown') && symbol('unknown', 'unknown'),
    hasLists && dashed('listed by a seed', 'seed', [2, 3]),
    nodes.some(isFailing) && dashed('no answer', 'fail', [5, 4]),
    nodes.some((node) => node.strikes.size > 0) && strikes,
  ].filter((item) => item !== false);
}
