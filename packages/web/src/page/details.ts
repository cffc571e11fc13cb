/** Describes what is selected: a verdict, a line, its message, a node, and the accusation of it. */
import { pluralize } from '@hearsay/common/pluralize';
import { type Accusation, reportOf } from '../model/accusation.js';
import {
  lifeText,
  listedPeers,
  type Network,
  type NetworkState,
  type NodeState,
} from '../model/network.js';
import type { ClockOffset, Mark, Verdict } from '../model/source.js';
import type { Hop, Spread } from '../model/spread.js';
import { accusationBar } from './accusation-bar.js';
import { type Child, h } from './dom.js';
import { lineItem, listOf, nodeList, terms, verdictBadge } from './parts.js';
import type { Session } from './session.js';

export function details(session: Session, network: Network, state: NetworkState): Child {
  const { verdict, selected, spread, view } = session;
  const node = view.line === '' ? state.get(view.node) : undefined;
  const accusation = spread === undefined ? accusationFor(session) : undefined;
  const isAnySelected = verdict !== undefined || view.line !== '' || view.node !== '';
  return [
    isAnySelected
      ? h('button', { class: 'clear', 'data-node': '' }, 'Clear')
      : accusation === undefined &&
        h('p', { class: 'soft' }, 'Select a node, a message or a mark on the timeline.'),
    verdict && verdictSection(session, network, verdict),
    view.line !== '' &&
      !(verdict?.evidence.includes(view.line) && selected !== undefined) &&
      h(
        'section',
        { class: 'line' },
        h('h2', {}, selected?.place ?? view.line),
        selected === undefined
          ? h('p', {}, 'This line is not in the logs, or was left out of this file.')
          : selected.text !== '' && h('pre', {}, selected.text),
      ),
    spread && spreadSection(network, spread, view.isAligned),
    view.node !== '' &&
      !state.has(view.node) &&
      h('section', {}, h('h2', {}, `${network.titleOf(view.node)} is not there at this moment`)),
    node && nodeSection(network, state, node),
    accusation && accusationBar(network, accusation),
  ];
}

/** That of the selected line or node. With nothing selected: the latest that led to a report. */
function accusationFor({
  accusations,
  view,
  selected,
  atMs,
  verdict,
}: Session): Accusation | undefined {
  const ofLine = accusations.findLast(({ marks }) =>
    marks.some(({ line, heard }) => line === view.line || heard?.line === view.line),
  );
  if (ofLine !== undefined) return ofLine;
  const hasBegun = ({ marks }: Accusation) => (marks[0] as Mark).atMs <= atMs;
  const name = selected === undefined ? view.node : selected.other || selected.node;
  const own = accusations.filter(({ peer }) => peer === name);
  if (view.line === '' && view.node === '' && verdict === undefined)
    return accusations.findLast((one) => hasBegun(one) && reportOf(one) !== undefined);
  return own.findLast(hasBegun) ?? (view.line === '' ? own[0] : undefined);
}

function verdictSection({ evidence, view }: Session, network: Network, verdict: Verdict): Child {
  return h(
    'section',
    { class: 'verdict' },
    h('h2', {}, verdictBadge(verdict), ' ', verdict.name),
    terms([
      verdict.points !== undefined && ['points', verdict.points],
      ['expected', verdict.expected],
      ['saw', h('b', {}, verdict.saw)],
    ]),
    evidence.length === 0
      ? h('p', { class: 'soft' }, 'No single line shows this. The map shows the end of the run.')
      : h(
          'ol',
          { class: 'lines whole', 'aria-label': 'Evidence' },
          evidence.map((line) => lineItem(network, line, line.id === view.line)),
        ),
  );
}

function spreadSection(
  network: Network,
  { hops, author, missed, unknown }: Spread,
  isAligned: boolean,
): Child {
  const receipts = hops.filter(({ receipt }) => receipt?.from !== undefined);
  const depth = Math.max(0, ...hops.map((hop) => hop.depth));
  const sender = author === undefined ? 'an unknown peer' : network.titleOf(author.node);
  const tookMs = Math.round((hops.at(-1) as Hop).shownMs - (hops[0] as Hop).shownMs);
  const caveat = network.overview.clocks.length > 0 && !isAligned && ', by clocks that differ';
  const hopButton = ({ node, receipt }: Hop) =>
    h('button', { class: 'link', 'data-line': receipt?.line }, network.labelOf(node));
  const reach = `${receipts.length} of ${pluralize(receipts.length + missed.length, 'peer')}`;
  return h(
    'section',
    { class: 'spread' },
    h('h2', { class: missed.length > 0 && 'fail' }, `A message of ${sender} reached ${reach}`),
    terms([
      missed.length > 0 && ['missed', nodeList(network, missed)],
      unknown.length > 0 && ['unknown', nodeList(network, unknown)],
      receipts.length > 0 && [
        'took',
        [`${pluralize(depth, 'hop')} and ${tookMs || 'less than 1'} ms`, caveat],
      ],
      ...Array.from({ length: Math.min(depth, 30) }, (_, index): [string, Child] => [
        `hop ${index + 1}`,
        listOf(
          receipts.filter((hop) => hop.depth === index + 1),
          hopButton,
        ),
      ]),
    ]),
  );
}

function nodeSection(network: Network, state: NetworkState, node: NodeState): Child {
  const { name, role, neighbors, strikes, cutFrom } = node;
  const listedAt = [...state.values()].filter((seed) => seed.list.get(name) === true);
  const hasSeeds = network.nodes.some((one) => one.role === 'seed');
  const clock = network.overview.clocks.find((one) => one.node === name);
  return h(
    'section',
    { class: 'node' },
    h('h2', {}, name.includes(':') ? `${role} ${name}` : name),
    terms([
      ['state', lifeText(network, node)],
      role === 'peer' && ['neighbors', nodeList(network, neighbors)],
      role === 'peer' &&
        hasSeeds && [
          'listed by',
          nodeList(
            network,
            listedAt.map((seed) => seed.name),
          ),
        ],
      role === 'seed' && ['lists', nodeList(network, listedPeers(node))],
      strikes.size > 0 && ['strikes by', nodeList(network, strikes.keys())],
      cutFrom.size > 0 && ['cut off from', nodeList(network, cutFrom)],
      clock !== undefined && ['clock', clockText(clock)],
    ]),
  );
}

/** `4.20 s ahead (± 3 ms)`. */
export function clockText({ aheadMs, errorMs, varies }: ClockOffset): string {
  const amount = `${(Math.abs(aheadMs) / 1_000).toFixed(2)} s ${aheadMs > 0 ? 'ahead' : 'behind'}`;
  return varies ? `up to ${amount}` : `${amount} (± ${errorMs} ms)`;
}
