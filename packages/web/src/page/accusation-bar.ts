/** Shows an accusation as one bar: last answer, strikes, report, and what each seed did. */
import { type Accusation, judge } from '../model/accusation.js';
import type { Network } from '../model/network.js';
import { compareSeeds, seedsOf } from '../model/seed-lists.js';
import type { Mark } from '../model/source.js';
import { type Child, h } from './dom.js';
import { listOf, nodeButton, terms, timeButton } from './parts.js';

export function accusationBar(network: Network, accusation: Accusation): Child {
  const { peer, marks } = accusation;
  const { verdict, text, lead } = judge(network, accusation);
  // The bar follows the first reporter; the others count their own strikes.
  const strikes = marks.filter(({ kind, node }) => kind === 'strike' && node === lead?.node);
  const report = lead?.kind === 'report' ? lead : undefined;
  const reporters = new Set(marks.filter(({ kind }) => kind === 'report').map(({ node }) => node));
  // The first strike has the best estimate.
  const heard = (strikes[0] ?? lead)?.heard;
  const answer =
    heard?.line === undefined
      ? heard && `about ${network.timeOf(heard.atMs)}`
      : timeButton(network, { ...heard, line: heard.line });
  const decisions = decisionsOf(network, accusation);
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
  const glyph = (kind: string) => h('span', { class: `glyph ${kind}` });
  const tone =
    verdict === 'right' || verdict === 'left' ? 'pass' : verdict === 'false' ? 'fail' : 'unknown';
  return h(
    'section',
    { class: 'accusation' },
    h('h2', { class: tone }, text),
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
      ...decisions.map(([seed, mark, said]): [string, Child] => [
        network.titleOf(seed),
        [
          mark?.kind === 'remove' && glyph('remove'),
          mark && [timeButton(network, mark), ' '],
          said,
        ],
      ]),
    ]),
  );
}

/** For each seed: the line in which it decided, and the decision. */
function decisionsOf(network: Network, { peer, marks }: Accusation) {
  const state = network.stateAt((marks.at(-1) as Mark).atMs);
  const { entries = [] } = compareSeeds(state).find((row) => row.peer === peer) ?? {};
  return seedsOf(state).map(({ name }, index): [string, Mark | undefined, string] => {
    const own = marks.filter(({ node }) => node === name);
    const removal = own.find(({ kind }) => kind === 'remove');
    if (removal !== undefined) return [name, removal, `removed it${reasonText(removal)}`];
    const refusal = own.find(({ kind }) => kind === 'refusal');
    if (refusal !== undefined) return [name, refusal, `refused: ${refusal.reason ?? 'no reason'}`];
    const said = {
      listed: 'still listed it',
      removed: 'no longer listed it',
      absent: 'did not list it',
      unknown: 'unknown',
      down: 'was down',
    };
    return [name, undefined, said[entries[index] ?? 'absent']];
  });
}

function reasonText({ reason = 'reported' }: Mark): string {
  return reason === 'reported' ? '' : `: ${reason}`;
}
