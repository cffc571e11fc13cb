/** The lists beside the map. Each also says in text what the map shows as a picture. */

import { partsOf } from '../model/headline.js';
import { matcherFor } from '../model/line-texts.js';
import {
  hasEndedInOrder,
  lifeText,
  listedPeers,
  type Network,
  type NetworkState,
  type NodeState,
} from '../model/network.js';
import { agreementOf, compareSeeds, type ListEntry, seedsOf } from '../model/seed-lists.js';
import { type Line, verdictsByWeight } from '../model/source.js';
import { type Child, h } from './dom.js';
import { lineItem, nodeButton, verdictBadge } from './parts.js';
import type { Session } from './session.js';
import type { Tab } from './view.js';

type Panel = (session: Session, network: Network, state: NetworkState) => Child;

export const panels: Readonly<Record<Tab, Panel>> = {
  verdicts: verdictList,
  nodes: nodeTable,
  events: lineList,
  messages: lineList,
  seeds: seedGrid,
};

const rowsMax = 100;
/** Neighbors that are named in a row of the table. */
const neighborsMax = 8;

function verdictList({ catalog, run: shown, view }: Session): Child {
  const matches = matcherFor(view.filter);
  const all = verdictsByWeight(catalog).filter(({ run, verdict: { name, saw, points = '' } }) =>
    matches(`${run.id} ${name} ${saw} ${points}`),
  );
  if (all.length === 0) return nothing('No verdict matches the filter.');
  return h(
    'ol',
    { class: 'verdicts' },
    all.map(({ run, verdict }) =>
      h(
        'li',
        {},
        h(
          'button',
          {
            'data-run': run.id,
            'data-verdict': verdict.name,
            'aria-current': run === shown && verdict.name === view.verdict,
          },
          verdictBadge(verdict),
          h(
            'span',
            {},
            h('b', {}, `${run.id}: ${verdict.name}`),
            ` ${verdict.saw}`,
            verdict.verdict !== 'pass' &&
              verdict.points !== undefined &&
              h('i', { class: 'points' }, verdict.points),
          ),
        ),
      ),
    ),
  );
}

function nodeTable({ view }: Session, network: Network, state: NetworkState): Child {
  const matches = matcherFor(view.filter);
  const parts = partsOf(state);
  const partNumbers = new Map(
    parts.flatMap((part, index) => part.map((name) => [name, index + 1])),
  );
  const stateText = (node: NodeState) => {
    const part = parts.length > 1 && partNumbers.get(node.name);
    const strikes = Math.max(0, ...node.strikes.values());
    return [lifeText(network, node), part && `part ${part}`, strikes > 0 && `strike ${strikes}`]
      .filter(Boolean)
      .join(', ');
  };
  const linksText = (node: NodeState) => {
    const names = node.role === 'seed' ? listedPeers(node) : [...node.neighbors];
    if (names.length === 0) return node.life === 'no log' ? 'unknown' : 'none';
    if (names.length > neighborsMax) return `${names.length} peers`;
    return names
      .map((name) => network.labelOf(name))
      .sort()
      .join(', ');
  };
  const rows = [...state.values()]
    .map((node) => ({
      node,
      text: stateText(node),
      isOdd: !hasEndedInOrder(node) && (node.life !== 'running' || node.strikes.size > 0),
    }))
    .filter(({ node, text }) => matches(`${node.role} ${node.name} ${text}`));
  return table(['node', 'state', 'neighbors or list'], rows, ({ node, text }) => [
    h('th', { scope: 'row' }, nodeButton(network, node.name)),
    h('td', {}, text.replace(/(?<=\d) s/, '\u00a0s')),
    h('td', {}, linksText(node)),
  ]);
}

const entrySymbols: Readonly<Record<ListEntry, readonly [symbol: string, meaning: string]>> = {
  listed: ['●', 'listed'],
  removed: ['✕', 'removed'],
  absent: ['·', 'not registered'],
  unknown: ['?', 'unknown'],
  down: ['–', 'seed is down'],
};

function seedGrid({ view }: Session, network: Network, state: NetworkState): Child {
  const matches = matcherFor(view.filter);
  const rows = compareSeeds(state).filter(({ peer, problem = '' }) =>
    matches(`${peer} ${problem}`),
  );
  const seeds = seedsOf(state).map(({ name }) => network.labelOf(name));
  const key = Object.values(entrySymbols).map((entry) => entry.join('\u00a0'));
  return [
    h('p', { class: 'agreement' }, agreementOf(network, state)),
    table(['peer', ...seeds, 'difference'], rows, ({ peer, entries, problem }) => [
      h('th', { scope: 'row' }, nodeButton(network, peer, network.labelOf(peer))),
      entries.map((entry) => {
        const [symbol, meaning] = entrySymbols[entry];
        return h('td', { class: entry }, h('span', { role: 'img', 'aria-label': meaning }, symbol));
      }),
      h('td', {}, problem),
    ]),
    nothing(key.join(', ')),
  ];
}

/** In a long table, odd rows come first. */
function table<Row extends { readonly isOdd: boolean }>(
  headings: readonly string[],
  rows: readonly Row[],
  cellsOf: (row: Row) => Child,
): Child {
  if (rows.length === 0) return nothing('There are no such nodes.');
  const sorted =
    rows.length > 12 ? rows.toSorted((a, b) => Number(b.isOdd) - Number(a.isOdd)) : rows;
  return [
    h(
      'table',
      {},
      h(
        'thead',
        {},
        h(
          'tr',
          {},
          headings.map((text) => h('th', { scope: 'col' }, text)),
        ),
      ),
      h(
        'tbody',
        {},
        sorted.slice(0, rowsMax).map((row) => h('tr', { class: row.isOdd && 'odd' }, cellsOf(row))),
      ),
    ),
    rows.length > rowsMax && nothing(`${rows.length - rowsMax} more: type a port into the filter.`),
  ];
}

function lineList({ lines, view, tab }: Session, network: Network): Child {
  const reach = ({ receipts, atMs, node: author }: Line): Child => {
    if (receipts === undefined) return undefined;
    const peers = Math.max(
      receipts,
      network.runningPeersAt(atMs).filter((name) => name !== author).length,
    );
    return [
      h(
        'span',
        { class: `badge ${receipts < peers ? 'fail' : 'pass'}` },
        `${receipts} of ${peers}`,
      ),
      ' ',
    ];
  };
  return [
    view.node !== '' && nothing(`Only lines of ${network.titleOf(view.node)}, or about it.`),
    lines.length === 0
      ? nothing(tab === 'messages' ? 'There are no such messages.' : 'There are no such lines.')
      : h(
          'ol',
          { class: 'lines' },
          lines.map((line) => lineItem(network, line, line.id === view.line, reach(line))),
        ),
  ];
}

function nothing(text: string): Child {
  return h('p', { class: 'soft' }, text);
}
