/** Shows an accusation as one bar: last answer, strikes, report, and what each seed did. */
import { type Accusation, decisionsOf, judge, originOf, reportOf } from '../model/accusation.js';
import type { Network } from '../model/network.js';
import { type Child, h } from './dom.js';
import { listOf, nodeButton, terms, timeButton } from './parts.js';

export function accusationBar(network: Network, accusation: Accusation): Child {
  const { peer, marks } = accusation;
  const { verdict, text } = judge(network, accusation);
  const glyph = (kind: string) => h('span', { class: `glyph ${kind}` });
  const decisions = decisionsOf(network, accusation).map(
    ({ seed, mark, text }): [string, Child] => [
      network.titleOf(seed),
      [mark?.kind === 'remove' && glyph('remove'), mark && [timeButton(network, mark), ' '], text],
    ],
  );
  const tone =
    verdict === 'right' || verdict === 'left' ? 'pass' : verdict === 'false' ? 'fail' : 'unknown';
  const section = (...parts: Child[]) =>
    h('section', { class: 'accusation' }, h('h2', { class: tone }, text), parts);
  if (verdict === 'left') return section(terms(decisions));
  const report = reportOf(accusation);
  const origin = originOf(network, accusation);
  // No log has the answers and strikes of this reporter, so a bar would be empty.
  if (report !== undefined && origin !== undefined)
    return section(
      h('p', {}, origin),
      terms([['report', [glyph('report'), timeButton(network, report)]], ...decisions]),
    );
  // The bar follows the first reporter; the others count their own strikes.
  const lead = report ?? marks.find(({ kind }) => kind === 'strike');
  const strikes = marks.filter(({ kind, node }) => kind === 'strike' && node === lead?.node);
  const reporters = new Set(marks.filter(({ kind }) => kind === 'report').map(({ node }) => node));
  // The first strike has the best estimate.
  const heard = (strikes[0] ?? lead)?.heard;
  const answer =
    heard?.line === undefined
      ? heard && `about ${network.timeOf(heard.atMs)}`
      : timeButton(network, { ...heard, line: heard.line });
  const removals = marks.filter(({ kind }) => kind === 'remove');
  const steps = [
    ...(heard ? [{ ...heard, kind: 'answer' }] : []),
    ...strikes,
    ...(report ? [report] : []),
    ...removals,
  ];
  const times = (steps.length > 0 ? steps : marks).map(({ atMs }) => atMs);
  const [fromMs, toMs] = [Math.min(...times), Math.max(...times)];
  const percentOf = (atMs: number) =>
    100 * Math.min(1, Math.max(0, (atMs - fromMs) / (toMs - fromMs || 1)));
  return section(
    h(
      'div',
      { class: 'bar', 'aria-hidden': true },
      network.downTimesOf(peer).map(([downMs, upMs]) =>
        h('span', {
          class: 'down',
          left: percentOf(downMs),
          width: percentOf(upMs) - percentOf(downMs),
        }),
      ),
      steps.map(({ kind, atMs }) => h('span', { class: `glyph ${kind}`, left: percentOf(atMs) })),
    ),
    terms([
      ['last answer', [glyph('answer'), answer ?? 'in no log']],
      [
        'strikes',
        [
          glyph('strike'),
          strikes.length === 0 ? 'none seen' : listOf(strikes, (one) => timeButton(network, one)),
        ],
      ],
      report !== undefined && [
        'report',
        [
          [glyph('report'), timeButton(network, report), ' by ', nodeButton(network, report.node)],
          reporters.size > 1 && `, then by ${reporters.size - 1} more`,
        ],
      ],
      ...decisions,
    ]),
  );
}
