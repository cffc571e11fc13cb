/** The lists beside the map. Each also says in text what the map shows as a picture. */

import { partsOf } from '../model/headline.js';
import { matcherFor } from '../model/line-texts.js';
import {
  hasEndedInOrder,
  lifeText,
  listedPeers,
  type Network,
  type NodeState,
  type Snapshot,
} from '../model/network.js';
import { agreementOf, compareSeeds, type ListEntry, seedsOf } from '../model/seed-lists.js';
import { type Line, verdictsByWeight } from '../model/source.js';
import { type Child, h } from './dom.js';
import { lineItem, nodeButton, remark, verdictBadge } from './parts.js';
import type { Session } from './session.js';
import type { Tab } from './view.js';

type Panel = (session: Session, network: Network, state: Snapshot) => Child;

export const panels: Readonly<Record<Tab, Panel>> = {
  verdicts: verdictList,
  nodes: nodeTable,
  events: lineList,
  messages: lineList,
  seeds: seedGrid,
};

const rowsMax = 100;
/** A row of the table names at most this many neighbors. */
const neighborsMax = 8;

function verdictList({ catalog, run: shown, view }: Session): Child {
  const matches = matcherFor(view.filter);
  const all = verdictsByWeight(catalog).filter(({ run, verdict: { name, saw, points = '' } }) =>
    matches(`${run.id} ${name} ${saw} ${points}`),
  );
  if (all.length === 0) return remark('No verdict matches the filter.');
  const items = all.map(({ run, verdict }) => {
    const { name, saw, points } = verdict;
    const isSelected = run === shown && name === view.verdict;
    return (
      <li>
        <button data-run={run.id} data-verdict={name} aria-current={isSelected}>
          {verdictBadge(verdict)}
          <span>
            <b>{`${run.id}: ${name}`}</b> {saw}
            {verdict.verdict !== 'pass' && points !== undefined && <i class="points">{points}</i>}
          </span>
        </button>
      </li>
    );
  });
  return <ol class="verdicts">{items}</ol>;
}

function nodeTable({ view }: Session, network: Network, state: Snapshot): Child {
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
    <th scope="row">{nodeButton(network, node.name)}</th>,
    <td>{text.replace(/(?<=\d) s/, '\u00a0s')}</td>,
    <td>{linksText(node)}</td>,
  ]);
}

const entrySymbols: Readonly<Record<ListEntry, readonly [symbol: string, meaning: string]>> = {
  listed: ['●', 'listed'],
  removed: ['✕', 'removed'],
  absent: ['·', 'not registered'],
  unknown: ['?', 'unknown'],
  down: ['–', 'seed is down'],
};

function seedGrid({ view }: Session, network: Network, state: Snapshot): Child {
  const matches = matcherFor(view.filter);
  const rows = compareSeeds(state).filter(({ peer, problem = '' }) =>
    matches(`${peer} ${problem}`),
  );
  const seeds = seedsOf(state).map(({ name }) => network.labelOf(name));
  const key = Object.values(entrySymbols).map((entry) => entry.join('\u00a0'));
  return [
    <p class="agreement">{agreementOf(network, state)}</p>,
    table(['peer', ...seeds, 'difference'], rows, ({ peer, entries, problem }) => [
      <th scope="row">{nodeButton(network, peer, network.labelOf(peer))}</th>,
      entries.map((entry) => {
        const [symbol, meaning] = entrySymbols[entry];
        return <td class={entry}>{h('span', { role: 'img', 'aria-label': meaning }, symbol)}</td>;
      }),
      <td>{problem}</td>,
    ]),
    remark(key.join(', ')),
  ];
}

/** In a long table, the rows that show a problem (`isOdd`) come first. */
function table<Row extends { readonly isOdd: boolean }>(
  headings: readonly string[],
  rows: readonly Row[],
  cellsOf: (row: Row) => Child,
): Child {
  if (rows.length === 0) return remark('No node matches the filter at this moment.');
  const sorted =
    rows.length > 12 ? rows.toSorted((a, b) => Number(b.isOdd) - Number(a.isOdd)) : rows;
  const head = headings.map((text) => <th scope="col">{text}</th>);
  const body = sorted
    .slice(0, rowsMax)
    .map((row) => <tr class={row.isOdd && 'odd'}>{cellsOf(row)}</tr>);
  return [
    <table>
      <thead>
        <tr>{head}</tr>
      </thead>
      <tbody>{body}</tbody>
    </table>,
    rows.length > rowsMax &&
      remark(`${rows.length - rowsMax} more nodes are hidden. Type a port into the filter.`),
  ];
}

function lineList({ lines, view, tab }: Session, network: Network): Child {
  const reach = ({ receipts, atMs, node: author }: Line): Child => {
    if (receipts === undefined) return undefined;
    const others = network.runningPeersAt(atMs).filter((name) => name !== author);
    const peers = Math.max(receipts, others.length);
    const tone = receipts < peers ? 'fail' : 'pass';
    return [<span class={`badge ${tone}`}>{`${receipts} of ${peers}`}</span>, ' '];
  };
  const items = lines.map((line) => lineItem(network, line, line.id === view.line, reach(line)));
  const none = tab === 'messages' ? 'No message matches.' : 'No line matches.';
  return [
    view.node !== '' &&
      remark(`This list shows only lines from or about ${network.titleOf(view.node)}.`),
    items.length === 0 ? remark(none) : <ol class="lines">{items}</ol>,
  ];
}
