/** Small elements that several panels use. A `data-` attribute says what a click selects. */
import { byName, type Network } from '../model/network.js';
import type { Line, Verdict } from '../model/source.js';
import { type Child, h } from './dom.js';

/** Names in one list. */
const namesMax = 12;

export function nodeButton(network: Network, name: string, text = network.titleOf(name)): Child {
  return h('button', { class: 'link', 'data-node': name }, text);
}

/** Buttons with commas between them, and how many more there are. */
export function listOf<T>(items: readonly T[], toChild: (item: T) => Child): Child {
  if (items.length === 0) return 'none';
  const more = items.length > namesMax && ` and ${items.length - namesMax} more`;
  return [items.slice(0, namesMax).map((item, index) => [index > 0 && ', ', toChild(item)]), more];
}

export function nodeList(network: Network, names: Iterable<string>): Child {
  const sorted = [...names].sort(byName);
  return listOf(sorted, (name) => nodeButton(network, name, network.labelOf(name)));
}

export function timeButton(
  network: Network,
  { atMs, line }: { atMs: number; line: string },
): Child {
  return h('button', { class: 'link', 'data-line': line }, network.timeOf(atMs, 3));
}

const verdictWords = { pass: 'met', fail: 'not met', unknown: 'open' } as const;

export function verdictBadge({ verdict }: Verdict): Child {
  return h('span', { class: `badge ${verdict}` }, verdictWords[verdict]);
}

/** A line in a list, without the parts that only take room. */
export function lineItem(network: Network, line: Line, isSelected: boolean, badge?: Child): Child {
  const logged = /^\S+Z \[\w+ \S+\] (.*)$/.exec(line.text)?.[1]?.replace(/ hash=\w+/, '');
  const isOfLog = line.place === line.id;
  const writer = line.node === '' ? 'simulator' : network.titleOf(line.node);
  const [source, text] = isOfLog
    ? [writer, line.note ?? logged ?? line.text]
    : [line.place, line.text];
  return h(
    'li',
    { class: line.isLater === true && 'later' },
    h(
      'button',
      { 'data-line': line.id, 'aria-current': isSelected },
      h('span', { class: 'time' }, network.timeOf(line.atMs, 3)),
      h('span', {}, badge, h('i', {}, source), ' ', text),
    ),
  );
}

export function terms(rows: readonly (readonly [term: string, value: Child] | false)[]): Child {
  return h(
    'dl',
    {},
    rows.map((row) => row && [h('dt', {}, row[0]), h('dd', {}, row[1])]),
  );
}
