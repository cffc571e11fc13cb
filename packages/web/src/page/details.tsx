/** Describes what is selected: a verdict, a line, its message, a node, and the accusation of it. */
import { pluralize } from '@hearsay/common/pluralize';
import { type Accusation, decisionsOf, judge, originOf, reportOf } from '../model/accusation.js';
import {
  lifeText,
  listedPeers,
  type Network,
  type NodeState,
  type Snapshot,
} from '../model/network.js';
import type { ClockOffset, Mark, Receipt, Verdict } from '../model/source.js';
import type { Hop, Spread } from '../model/spread.js';
import { type Child, h } from './dom.js';
import {
  lineButton,
  lineItem,
  listOf,
  nodeButton,
  nodeList,
  remark,
  term,
  verdictBadge,
} from './parts.js';
import type { Session } from './session.js';

export function details(session: Session, network: Network, state: Snapshot): Child {
  const { verdict, selected, spread, view } = session;
  const node = view.line === '' ? state.get(view.node) : undefined;
  const accusation = spread === undefined ? accusationFor(session) : undefined;
  const isAnySelected = verdict !== undefined || view.line !== '' || view.node !== '';
  const isShownAsEvidence = verdict?.evidence.includes(view.line) && selected !== undefined;
  const absence = `${network.titleOf(view.node)} is not in the network at this moment`;
  return [
    isAnySelected
      ? h('button', { class: 'clear', 'data-node': '' }, 'Clear')
      : accusation === undefined && remark('Select a node, a message or a mark on the timeline.'),
    verdict && verdictSection(session, network, verdict),
    view.line !== '' && !isShownAsEvidence && (
      <section class="line">
        <h2>{selected?.place ?? view.line}</h2>
        {!selected && <p>This line is not in the logs, or was left out of this file.</p>}
        {selected && selected.text !== '' && <pre>{selected.text}</pre>}
      </section>
    ),
    spread && spreadSection(network, spread, view.isAligned),
    view.node !== '' && !state.has(view.node) && <section>{h('h2', {}, absence)}</section>,
    node && nodeSection(network, state, node),
    accusation && accusationBar(network, accusation),
  ];
}

/** Finds the accusation of the selected line or node, or else the latest that led to a report. */
function accusationFor(session: Session): Accusation | undefined {
  const { accusations, view, selected, atMs, verdict } = session;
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
  return (
    <section class="verdict">
      <h2>{[verdictBadge(verdict), ' ', verdict.name]}</h2>
      <dl>
        {verdict.points !== undefined && term('points', verdict.points)}
        {term('expected', verdict.expected)}
        {term('saw', <b>{verdict.saw}</b>)}
      </dl>
      {evidence.length === 0 ? (
        remark('No single line shows this. The map shows the end of the run.')
      ) : (
        <ol class="lines whole" aria-label="Evidence">
          {evidence.map((line) => lineItem(network, line, line.id === view.line))}
        </ol>
      )}
    </section>
  );
}

function spreadSection(network: Network, spread: Spread, isAligned: boolean): Child {
  const { hops, author, missed, unknown } = spread;
  const receipts = hops.filter(({ receipt }) => receipt?.from !== undefined);
  const depth = Math.max(0, ...hops.map((hop) => hop.depth));
  const sender = author === undefined ? 'an unknown peer' : network.titleOf(author.node);
  const tookMs = Math.round((hops.at(-1) as Hop).shownMs - (hops[0] as Hop).shownMs);
  const took = `${pluralize(depth, 'hop')} and ${tookMs || 'less than 1'} ms`;
  const caveat =
    network.overview.clocks.length > 0 && !isAligned && ' (measured with clocks that differ)';
  const hopButton = ({ node, receipt }: Hop) =>
    lineButton(network, receipt as Receipt, network.labelOf(node));
  const rings = Array.from({ length: Math.min(depth, 30) }, (_, index) =>
    receipts.filter((hop) => hop.depth === index + 1),
  );
  const reach = `${receipts.length} of ${pluralize(receipts.length + missed.length, 'peer')}`;
  return (
    <section class="spread">
      <h2 class={missed.length > 0 && 'fail'}>{`A message of ${sender} reached ${reach}`}</h2>
      <dl>
        {missed.length > 0 && term('missed', nodeList(network, missed))}
        {unknown.length > 0 && term('unknown', nodeList(network, unknown))}
        {receipts.length > 0 && term('took', took, caveat)}
        {rings.map((ring, index) => term(`hop ${index + 1}`, listOf(ring, hopButton)))}
      </dl>
    </section>
  );
}

function nodeSection(network: Network, state: Snapshot, node: NodeState): Child {
  const { name, role, neighbors, strikes, cutFrom } = node;
  const listedAt = [...state.keys()].filter((seed) => state.get(seed)?.list.get(name) === true);
  const clock = network.overview.clocks.find((one) => one.node === name);
  return (
    <section class="node">
      <h2>{name.includes(':') ? `${role} ${name}` : name}</h2>
      <dl>
        {term('state', lifeText(network, node))}
        {role === 'peer' && term('neighbors', nodeList(network, neighbors))}
        {role === 'peer' && network.hasSeeds && term('listed by', nodeList(network, listedAt))}
        {role === 'seed' && term('lists', nodeList(network, listedPeers(node)))}
        {strikes.size > 0 && term('not answering', nodeList(network, strikes.keys()))}
        {cutFrom.size > 0 && term('cut off from', nodeList(network, cutFrom))}
        {clock && term('clock', clockText(clock))}
      </dl>
    </section>
  );
}

/** Describes the offset of a clock, such as `4.20 s ahead (± 3 ms)`. */
export function clockText({ aheadMs, errorMs, varies }: ClockOffset): string {
  const amount = `${(Math.abs(aheadMs) / 1_000).toFixed(2)} s ${aheadMs > 0 ? 'ahead' : 'behind'}`;
  return varies ? `up to ${amount}` : `${amount} (± ${errorMs} ms)`;
}

/** Shows an accusation as one bar: last answer, strikes, report, and what each seed did. */
function accusationBar(network: Network, accusation: Accusation): Child {
  const { peer, marks } = accusation;
  const { verdict, text } = judge(network, accusation);
  const glyph = (kind: string, left?: number) => <span class={`glyph ${kind}`} left={left} />;
  const time = (mark: Mark) => lineButton(network, mark);
  const decisions = decisionsOf(network, accusation).map(({ seed, mark, text }) =>
    term(
      network.titleOf(seed),
      mark?.kind === 'remove' && glyph('remove'),
      mark && [time(mark), ' '],
      text,
    ),
  );
  const tone =
    verdict === 'right' || verdict === 'left' ? 'pass' : verdict === 'false' ? 'fail' : 'unknown';
  const section = (lead: Child, ...terms: Child[]) => (
    <section class="accusation">
      <h2 class={tone}>{text}</h2>
      {lead}
      <dl>{[terms, decisions]}</dl>
    </section>
  );
  if (verdict === 'left') return section(undefined);
  const report = reportOf(accusation);
  const origin = originOf(network, accusation);
  // No log has the answers and strikes of this reporter, so a bar would be empty.
  if (report !== undefined && origin !== undefined)
    return section(<p>{origin}</p>, term('report', glyph('report'), time(report)));
  // The bar follows the first reporter; the others count their own strikes.
  const lead = report ?? marks.find(({ kind }) => kind === 'strike');
  const strikes = marks.filter(({ kind, node }) => kind === 'strike' && node === lead?.node);
  const reporters = new Set(marks.filter(({ kind }) => kind === 'report').map(({ node }) => node));
  const others = reporters.size > 1 && `, then by ${reporters.size - 1} more`;
  // The first strike has the best estimate of when the last answer came.
  const heard = (strikes[0] ?? lead)?.heard;
  const answer =
    heard?.line === undefined
      ? heard && `about ${network.timeOf(heard.atMs)}`
      : lineButton(network, { ...heard, line: heard.line });
  const removals = marks.filter(({ kind }) => kind === 'remove');
  const all = [heard && { ...heard, kind: 'answer' }, ...strikes, report, ...removals];
  const steps = all.filter((step) => step !== undefined);
  const times = (steps.length > 0 ? steps : marks).map(({ atMs }) => atMs);
  const [fromMs, toMs] = [Math.min(...times), Math.max(...times)];
  const percentOf = (atMs: number) =>
    100 * Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs || 1)));
  return section(
    <div class="bar" aria-hidden="true">
      {network.downTimesOf(peer).map(([downMs, upMs]) => (
        <span class="down" left={percentOf(downMs)} width={percentOf(upMs) - percentOf(downMs)} />
      ))}
      {steps.map(({ kind, atMs }) => glyph(kind, percentOf(atMs)))}
    </div>,
    term('last answer', glyph('answer'), answer ?? 'not logged'),
    term('strikes', glyph('strike'), strikes.length === 0 ? 'none logged' : listOf(strikes, time)),
    report &&
      term(
        'report',
        glyph('report'),
        time(report),
        ' by ',
        nodeButton(network, report.node),
        others,
      ),
  );
}
