/** The first screen of a student's report: what works, what does not, and what to try. */

import { type Content, html, type Markup } from '@hearsay/common/html';
import { formatPoints, sumOf } from '../grade/points.js';
import type { Outcome } from '../run/outcome.js';
import { truncate } from './event-text.js';
import type { GradeView, ItemView } from './grade-view.js';

/** These limits keep the summary on one screen. */
const listedMax = { works: 5, fails: 3, hints: 3 };
const reasonCharactersMax = 100;

const keepConnections = 'Keep the socket open after the registration, and use it again later.';
const markAsSeen =
  'Look each message up in the Message List before you log or forward it. Add it under the ' +
  'same lock, and add your own messages too.';
const flushLog = 'Write the log line where the event happens, and flush the file after each line.';
const countMisses =
  'Count the unanswered requests for each neighbor, also failed sends. Reset the count at each ' +
  'reply, and report at three.';

/** What usually helps if a check fails. */
const hints: Readonly<Partial<Record<Outcome['check'], string>>> = {
  'keeps-running': 'Catch the errors of each socket, so that one broken connection ends no node.',
  'registers-with-majority': 'Read all n seeds from the config file, and register with n / 2 + 1.',
  'chooses-seeds-at-random': 'Shuffle the list of seeds before you take the first ones.',
  'keeps-seed-connections': keepConnections,
  'seeds-keep-connections': keepConnections,
  'takes-the-union': "Collect the lists of all the peer's seeds in one set before you choose.",
  'no-self-neighbor': "Remove the peer's own address from the union before you choose.",
  'overlay-connected': 'Connect to several peers, and try another one if a connection fails.',
  'degrees-unequal': 'Choose each neighbor with a probability that grows with its degree.',
  'messages-distinct': "Put the peer's port and a counter into each message.",
  'forwards-to-neighbors': 'Forward over all connections, also those that other peers opened.',
  'not-back-to-sender': 'Remember which neighbor sent a message, and skip it when you forward.',
  'once-per-link': markAsSeen,
  'receipts-logged-once': markAsSeen,
  'guest-messages-arrive':
    'End each message with a newline. Collect the received bytes in a buffer, and take complete ' +
    'lines from it.',
  'receipts-logged': flushLog,
  'registrations-logged': flushLog,
  'lists-logged': flushLog,
  'reports-dead': countMisses,
  'three-misses-first': countMisses,
  'not-reported': countMisses,
  'reports-once': 'Remove a dead neighbor when you report it, so that the requests to it stop.',
  removed: 'Check that the seed stores a peer under the address that a dead-node message names.',
};

/** @param linkOf a link to an item further down. */
export function summaryOf(view: GradeView, linkOf: (item: ItemView) => Markup): Content {
  const { scored } = view;
  const works = scored.filter(({ label }) => label === 'pass').sort((a, b) => b.points - a.points);
  const fails = scored.filter(({ lost }) => lost > 0).sort((a, b) => b.lost - a.lost);
  const failureOf = (item: ItemView) => item.outcomes.find(({ verdict }) => verdict === 'fail');
  const failLine = (item: ItemView) => {
    const reason = truncate(item.staffNote ?? failureOf(item)?.saw ?? '', reasonCharactersMax);
    return html`<b>−${formatPoints(item.lost)}</b> ${linkOf(item)}<p class="soft">${reason}</p>`;
  };
  const tries = fails.flatMap((item) => {
    const failure = failureOf(item);
    if (failure === undefined) return [];
    return failure.hint ?? hints[failure.check] ?? `Make sure of this: ${failure.expected}`;
  });
  const hinted = [...new Set(tries)].slice(0, listedMax.hints);
  const unconfirmed = scored
    .filter(({ label }) => label === 'unknown')
    .sort((a, b) => b.open - a.open);
  const isMuchOpen = sumOf(unconfirmed, ({ open }) => open) > view.lost;
  const failList = listOf(fails.map(failLine), listedMax.fails, 'No item lost points.');
  const openList = html`<p>The grader could not confirm these items, so they may not work:</p>
${listOf(unconfirmed.map(linkOf), listedMax.fails, '')}`;
  return html`<div class="first">
<section class="pass"><h2>What works</h2>
${listOf(works.map(linkOf), listedMax.works, 'The grader could not confirm any item.')}</section>
<section class="fail"><h2>What does not work</h2>
${(fails.length > 0 || !isMuchOpen) && failList}${isMuchOpen && openList}</section>
${
  hinted.length > 0 &&
  html`<section class="advice"><h2>What to try</h2>${listOf(hinted, listedMax.hints, '')}
<p class="soft">Open an item below to see its evidence and how to reproduce it.</p></section>`
}</div>`;
}

function listOf(lines: readonly Content[], linesMax: number, ifEmpty: string): Markup {
  if (lines.length === 0) return html`<p>${ifEmpty}</p>`;
  const more = lines.length - linesMax;
  return html`<ul>${lines.slice(0, linesMax).map((line) => html`<li>${line}</li>`)}</ul>
${more > 0 && html`<p class="soft">and ${more} more below</p>`}`;
}
