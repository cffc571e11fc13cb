/** The page that a student reads. */

import { type Grade, gradeOf } from '@hearsay/grader/grade/grade';
import { gradeView } from '@hearsay/grader/report/grade-view';
import { gradePage, runPage } from '@hearsay/grader/report/page';
import { describeRule } from '@hearsay/grader/report/page-scenario';
import type { Rule } from '@hearsay/grader/run/verdict';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { structureOf } from '../../../grader/test/report/markup.js';
import {
  eventsOfRun,
  gradeWithoutLoss,
  hostileText,
  hostileTexts,
  outcome,
  report,
  sampleGrade,
  sampleReports,
} from '../../../grader/test/report/sample-reports.js';
import type { Check } from '../../src/judge/check.js';
import { checks } from '../../src/judge/check-registry.js';
import { playedView, samplePlayed } from './sample-replay.js';

const empty = ['meta'];
const bodyOf = (page: string): string => page.replace(/<style>[\s\S]*?<\/style>/, '');

test('no text of a submission becomes markup: the elements of the page stay the same', {
  tags: 'slow',
}, async () => {
  const structures = (text: string): string[][] =>
    [
      gradePage(playedView(sampleGrade(text), samplePlayed(text))),
      runPage(text, sampleReports(text)),
    ].map((page) => structureOf(bodyOf(page), empty));
  const harmless = structures('plain');
  await fc.assert(
    // An empty text may be left out with its element, so the page would differ.
    fc.property(hostileTexts, (text) => {
      expect(structures(`x${text}`)).toEqual(harmless);
    }),
    { numRuns: 30 },
  );
});

test('the page loads nothing from other servers and forbids scripts', () => {
  const pages = [
    gradePage(gradeView(sampleGrade())),
    runPage(hostileText, sampleReports()),
    runPage('none', []),
  ];
  for (const page of pages) {
    expect(page).toContain(`content="default-src &#39;none&#39;; style-src`);
    const tags = structureOf(bodyOf(page), empty);
    expect(tags.filter((tag) => /^<(script|link|img|iframe)| (src|on\w+)\b/.test(tag))).toEqual([]);
    expect(page.match(/<style>[\s\S]*<\/style>/)?.[0]).not.toMatch(/url\(|@import/);
    // Besides the page itself, links lead only to the folders and the network's page beside it.
    expect(page).not.toMatch(/href="(?!#|network\.html#|\.\/[^/:"]+\/")/);
  }
});

test('every link of the page has a target, and all ids are different', () => {
  const page = gradePage(gradeView(sampleGrade()));
  const ids = [...page.matchAll(/ id="([^"]*)"/g)].map(([, id]) => id);
  expect(new Set(ids).size).toBe(ids.length);
  const links = [...page.matchAll(/href="#([^"]*)"/g)].map(([, id]) => id);
  expect(links.length).toBeGreaterThan(6);
  expect(links.filter((id) => !ids.includes(id))).toEqual([]);
});

test('the evidence of all items is folded away, and shown once', () => {
  const page = gradePage(gradeView(sampleGrade()));
  expect(page).not.toContain(' open>');
  // An item and a piece of advice have this failure.
  expect(page.split('<dd class="saw">seed 3 still lists peer 1')).toHaveLength(2);
  expect(page).toContain('reported dead. <a href="#item-4">See above.</a>');
  expect(page.split('seed-3/seedlog.txt:43:</i> Dead Node:127.0.0.1:6001')).toHaveLength(2);
});

/** The headings of a page and the verdicts of its expectations, as a reader meets them. */
function outlineOf(page: string): string[] {
  const parts = /<p class="(total)"|<h[23]>([^<]*)|<dd class="soft"><b>([^<]*)|class="(fold)"/g;
  return [...page.matchAll(parts)].map((match) => match.slice(1).join(''));
}

const textOf = (markup = ''): string =>
  markup
    .replace(/<[^>]*>/g, ' ')
    .replace(/\s+/g, ' ')
    .trim();

test('a grade shows a summary, the largest loss, what is open, and only then what is met', () => {
  const outline = outlineOf(gradePage(gradeView(sampleGrade())));
  expect(outline.slice(0, outline.indexOf('What happened'))).toEqual([
    ...['total', 'What works', 'What does not work', 'What to try'],
    ...['Not met', 'The seeds remove a peer that was reported dead', 'not met'],
    ...['A neighbor is dead after three unanswered requests, not before', 'not met'],
    ...['Open', 'Each message is logged when it comes first', 'open'],
    'A peer that only pauses is not reported',
    ...['Advice', 'Few peers have many neighbors'],
    ...['Met', 'Each peer makes ten messages, and they reach everybody'],
    'A peer that dies is reported to the seeds',
  ]);
});

test('the summary names what works, each loss with its reason, and what to try', () => {
  const [, works, fails, tries] = gradePage(gradeView(sampleGrade())).split('<section');
  expect(textOf(works)).toContain('they reach everybody A peer that dies is reported');
  expect(textOf(fails)).toContain(
    '−4.2 The seeds remove a peer that was reported dead seed 3 still lists peer 1',
  );
  expect(textOf(tries)).toMatch(/What to try Check that the seed stores .* Count the unanswered/);
});

test('the headline shows open points as large as earned ones, and a mark only without them', () => {
  const totalOf = (grade: Grade) =>
    textOf(/<p class="total">.*?<\/p>/s.exec(gradePage(gradeView(grade)))?.[0]);
  expect(totalOf(sampleGrade())).toBe('10 earned 6.3 lost 5 open');
  expect(totalOf(gradeWithoutLoss())).toBe('4 of 4 points');
});

test('an item shows its id and its failed expectation, and folds those that are met', () => {
  const shownBy = ['killed-peer/reports-dead', 'killed-peer/removed'];
  const items = [{ id: 'both', item: 'Both', points: 1, shownBy }];
  const rubric = { title: 'A', scenarios: [], items };
  const page = gradePage(gradeView(gradeOf('Ann', rubric, sampleReports())));
  expect(outlineOf(page).slice(4, 8)).toEqual(['Not met', 'Both', 'not met', 'fold']);
  expect(page).toContain('The id of this item is <code>both</code>.');
});

test('an item whose situation never arose is not applicable, and its points stay open', () => {
  const outcomes = [outcome('removed', { verdict: 'unknown', isNotApplicable: true })];
  const items = [{ item: 'Removes', points: 3, shownBy: ['one/removed'] }];
  const rubric = { title: 'A', scenarios: [], items };
  const page = gradePage(gradeView(gradeOf('Ann', rubric, [report('one', { outcomes })])));
  expect(outlineOf(page).slice(3, 6)).toEqual(['Not applicable', 'Removes', 'not applicable']);
  expect(page).toContain('<span class="points">3 open<');
});

test('a run shows failed and open scenarios first, and folds what they meet', () => {
  const reports = sampleReports().map((one) => ({ ...one, title: one.id }));
  expect(outlineOf(runPage('three', reports))).toEqual([
    'total',
    ...['Not met', 'killed-peer', 'not met', 'not met', 'fold', 'met'],
    ...['Open', 'stopped-peer', 'open', 'fold', 'met'],
    ...['Met', 'gossip', 'met', 'met'],
    'How to read this page',
  ]);
});

test('a run shows the points of the expectations that are met', () => {
  const outcomes = [
    outcome('listed', { points: 3 }),
    outcome('removed', { points: 2, verdict: 'fail' }),
    outcome('not-reported', { points: 4, verdict: 'unknown' }),
  ];
  expect(runPage('one', [report('one', { outcomes })])).toContain(
    '3 points earned, 2 lost, 4 open',
  );
});

test('a scenario whose points are all earned is met, and its other failure costs nothing', () => {
  const [, happened = ''] = gradePage(gradeView(gradeWithoutLoss())).split(
    '<h2>What happened</h2>',
  );
  expect(happened).toContain('<details class="pass">');
  expect(happened).toContain('<span class="sign pass">met</span>');
  expect(happened).toContain('>not met</b\n> · costs no points');
  expect(happened).toContain('seed 3 still lists peer 1');
  expect(happened).not.toMatch(/class="[^"]*\bfail\b/);
});

test('a scenario on which no points depend is advice, whatever it found', () => {
  const [lossless] = gradeWithoutLoss().items;
  const items = lossless === undefined ? [] : [{ ...lossless, points: 0, earned: 0 }];
  const page = gradePage(gradeView({ ...gradeWithoutLoss(), items }));
  expect(page).toContain('<span class="sign advice">advice</span><h3>A peer that is killed');
});

test('a lost point says what was done, and how to reproduce it', { tags: 'slow' }, () => {
  const page = gradePage(playedView(sampleGrade(), samplePlayed()));
  const [, item = ''] = page.split('<details class="fail">');
  expect(item).toContain('<dt>done</dt><dd>3 seeds and 5 peers were started; peer 1 was killed');
  expect(item).toContain('<a href="#killed-peer">how to reproduce killed-peer</a>');
  const [, scenario = ''] = page.split('id="killed-peer"');
  expect(scenario).toContain('<pre>kill -9 $(lsof -t -iTCP:5101 -sTCP:LISTEN)</pre>');
  expect(page.split('<summary>Reproduce this on your computer</summary>')).toHaveLength(2);
});

test('an item with a part of its points is partly met, and its bar has that part in green', () => {
  const item = 'The seeds remove a peer that was reported dead';
  const page = gradePage(
    gradeView(sampleGrade('half', new Map([[item, { points: 2.1, because: 'one seed does' }]]))),
  );
  expect(page).toContain(
    'flex:4.2 1 0;background:linear-gradient(90deg,var(--pass) 50%,var(--fail) 50%)',
  );
  expect(page).toContain(`<span class="sign fail">partly met</span><h3>${item}<small>`);
  expect(outlineOf(page).join('|')).toContain(`|Partly met|${item}|`);
  expect(page.match(/linear-gradient\(90deg/g)).toHaveLength(1);
});

test('the number of a rule comes with what the rule is about', () => {
  expect(gradePage(gradeView(sampleGrade()))).toContain(
    'rule A12 of the assignment: seeds remove dead peers from their lists',
  );
  const rules = Object.values(checks).flatMap((check: Check): readonly Rule[] => check.rules);
  expect(rules.filter((rule) => !describeRule(rule).includes(': '))).toEqual([]);
});

test('how to reproduce a failure names the logs to look into, and explains the lab', () => {
  const page = gradePage(playedView(sampleGrade(), samplePlayed()));
  const [, home = ''] = page.split('<summary>Reproduce this on your computer</summary>');
  const text = (home.split('</details>')[0] ?? '').replace(/\s+/g, ' ');
  expect(text).toContain(
    'Then read the logs of your program: ' +
      '<code>seedlog.txt</code> (seed 1, seed 2 and seed 3), <code>peerlog_5102.txt</code> (peer 2).',
  );
  expect(text).toMatch(/saw this in the messages.*<pre>sudo tcpdump -i lo /);
  expect(text).toContain('The grader is the test program that graded yours.');
  expect(text).toContain('If you lack the grader or that file, ask the teaching staff');
});

test('a failure that a second run confirmed is repeated at the intervals of that run', () => {
  const { adapter, ...played } = samplePlayed();
  const peer = { ...adapter.peer, run: 'python3 peer.py {liveness-seconds}' };
  const pageFor = (folder: string): string => {
    const grade = sampleGrade();
    const reports = grade.reports.map((one) => ({ ...one, folder: `${one.folder}${folder}` }));
    return gradePage(
      playedView({ ...grade, reports }, { ...played, adapter: { ...adapter, peer } }),
    );
  };
  expect(pageFor('')).toContain('<pre>python3 peer.py 0.8</pre>');
  expect(pageFor('-again')).toContain('<pre>python3 peer.py 13</pre>');
});

test('a line that a program reads without asking is given without a question', () => {
  const { adapter, ...played } = samplePlayed();
  const peer = { ...adapter.peer, answers: [{ after: '', type: '{port}' }] };
  const page = gradePage(playedView(sampleGrade(), { ...played, adapter: { ...adapter, peer } }));
  expect(page).toContain('<p>The program shows no prompt. Type <code>5101</code></p>');
  expect(page).not.toContain('“”');
});

test('a scenario whose name ends like that of a second run has had one run', () => {
  const { adapter, scenarios } = samplePlayed();
  const peer = { ...adapter.peer, run: 'python3 peer.py {liveness-seconds}' };
  const rename = <T extends { readonly id: string }>(all: readonly T[]): T[] =>
    all.map((one) => ({ ...one, id: `${one.id}-again` }));
  const grade = sampleGrade();
  const items = grade.items.map((item) => ({
    ...item,
    outcomes: item.outcomes.map((one) => ({ ...one, scenario: `${one.scenario}-again` })),
  }));
  const reports = rename(grade.reports).map((one) => ({ ...one, folder: `runs/${one.id}` }));
  const played = { adapter: { ...adapter, peer }, scenarios: rename(scenarios) };
  expect(gradePage(playedView({ ...grade, items, reports }, played))).toContain(
    '<pre>python3 peer.py 0.8</pre>',
  );
});

test('a scenario that passed is closed, unless it is the only one', () => {
  const [first, second] = [report('first'), report('second')];
  expect(runPage('two', [first, second])).not.toContain(' open>');
  expect(runPage('one', [first])).toContain('<details class="pass" open>');
});

test('a scenario links to the folder with its logs, whatever its name is', () => {
  const folder = 'runs/one/javascript:alert(1)';
  expect(runPage('one', [report('one', { folder })])).toContain('href="./javascript%3Aalert(1)/"');
});

test('why a scenario did not run is said once', () => {
  const saw = 'the scenario has no seeds';
  const outcomes = (['listed', 'removed'] as const).map((name) =>
    outcome(name, { verdict: 'unknown', saw }),
  );
  const page = runPage('one', [report('one', { outcomes, notes: [saw] })]);
  expect(page.split(saw)).toHaveLength(2);
  expect(page).toContain('Not checked: listed, removed.');
});

test('very many events do not make a large page', { tags: 'slow' }, () => {
  const events = eventsOfRun({ killed: 'peer 2', gossipMs: 5 });
  expect(events.length).toBeGreaterThan(20_000);
  const page = runPage('flood', [report('flood', { events })]);
  expect(page.length).toBeLessThan(60_000);
});
