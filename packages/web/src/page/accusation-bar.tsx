/** Shows an accusation as one bar: last answer, strikes, report, and what each seed did. */
import { type Accusation, decisionsOf, judge, originOf, reportOf } from '../model/accusation.js';
import type { Network } from '../model/network.js';
import type { Mark } from '../model/source.js';
import { type Child, h } from './dom.js';
import { lineButton, listOf, nodeButton, term } from './parts.js';

export function accusationBar(network: Network, accusation: Accusation): Child {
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
    term('last answer', glyph('answer'), answer ?? 'in no log'),
    term('strikes', glyph('strike'), strikes.length === 0 ? 'none seen' : listOf(strikes, time)),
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
