/** Small elements that several panels use. A `data-` attribute says what a click selects. */
import { byName, type Network } from '../model/network.js';
import type { Line, Verdict } from '../model/source.js';
import { type Child, h } from './dom.js';

/** The number of items that one list shows. */
const itemsMax = 12;

export function nodeButton(network: Network, name: string, text = network.titleOf(name)): Child {
  return h('button', { class: 'link', 'data-node': name }, text);
}

/** A button that selects a line. It shows the time of the line, unless it is given a text. */
export function lineButton(
  network: Network,
  { atMs, line }: { atMs: number; line: string },
  text = network.timeOf(atMs, 3),
): Child {
  return h('button', { class: 'link', 'data-line': line }, text);
}

/** Shows the first items with commas between them, and says how many more there are. */
export function listOf<T>(items: readonly T[], toChild: (item: T) => Child): Child {
  if (items.length === 0) return 'none';
  const more = items.length > itemsMax && ` and ${items.length - itemsMax} more`;
  return [items.slice(0, itemsMax).map((item, index) => [index > 0 && ', ', toChild(item)]), more];
}

export function nodeList(network: Network, names: Iterable<string>): Child {
  const sorted = [...names].sort(byName);
  return listOf(sorted, (name) => nodeButton(network, name, network.labelOf(name)));
}

const verdictWords = { pass: 'met', fail: 'not met', unknown: 'open' } as const;

export function verdictBadge({ verdict }: Verdict): Child {
  return <span class={`badge ${verdict}`}>{verdictWords[verdict]}</span>;
}

/** Shows a log line in a list, without its date, its address and its hash. */
export function lineItem(network: Network, line: Line, isSelected: boolean, badge?: Child): Child {
  const logged = /^\S+Z \[\w+ \S+\] (.*)$/.exec(line.text)?.[1]?.replace(/ hash=\w+/, '');
  const isOfLog = line.place === line.id;
  const writer = line.node === '' ? 'simulator' : network.titleOf(line.node);
  return (
    <li class={line.isLater === true && 'later'}>
      <button data-line={line.id} aria-current={isSelected}>
        <span class="time">{network.timeOf(line.atMs, 3)}</span>
        <span>
          {badge}
          <i>{isOfLog ? writer : line.place}</i>{' '}
          {isOfLog ? (line.note ?? logged ?? line.text) : line.text}
        </span>
      </button>
    </li>
  );
}

/** One row of a `<dl>`. */
export function term(name: Child, ...value: Child[]): Child {
  return [<dt>{name}</dt>, <dd>{value}</dd>];
}

/** A remark in gray. */
export function remark(text: string): Child {
  return <p class="soft">{text}</p>;
}
