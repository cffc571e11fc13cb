/** What a draft says about a program's logs, and its verdict on itself. */
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { draftAdapter } from '../../src/adapt/draft.js';
import { fitLines, fitOf, itemsOf } from '../../src/adapt/fit.js';
import { folderMark } from '../../src/adapt/lines-written.js';
import { type Notation, notations, type Talk, talkIn } from './notations.js';
import { loadDraft } from './read-draft.js';

const talk = talkIn(notations['lines with fractions of seconds'] as Notation);
const start = { name: 'mine', seed: { run: './seed {port}' }, peer: { run: './peer {port}' } };

/** The talk, in which each line that matches is replaced by these. */
function rewritten(pattern: RegExp, ...texts: readonly string[]): Talk {
  const lines = talk.lines.flatMap((line) =>
    pattern.test(line.text)
      ? texts.map((text) => ({ ...line, text: line.text.replace(pattern, text) }))
      : line,
  );
  return { ...talk, lines };
}

const removalsFor = (...texts: readonly string[]) =>
  loadDraft(rewritten(/.*Dead Node (\S+)/, ...texts)).adapter.lines.seed.removed;

test('a peer is removed when the seeds have decided so, not when one proposes it', () => {
  const texts = ['Proposal: remove $1', 'Removing $1', 'Peer $1 was removed'];
  expect(removalsFor(...texts)).toEqual(['Peer {peer} was removed']);
});

test('a template names the dead peer, and not its reporter', () => {
  expect(removalsFor('127.0.0.1:20152 reports, so removed $1')).toEqual([
    'reports, so removed {peer}',
  ]);
});

test('a template has neither the day of drafting nor the folder of the node', () => {
  expect(removalsFor('Monday, February 2 removed $1')).toEqual(['removed {peer}']);
  expect(removalsFor(`{${folderMark}/seed.py:90} removed $1`)).toEqual(['removed {peer}']);
});

test('a template that also matches lines with another meaning is left out', () => {
  expect(removalsFor('Remove $1', 'Remove $1: not listed')).toBeUndefined();
});

test('a line is about a generated message only if its writer sent that message first', () => {
  const madeIn = (one: Talk) => loadDraft(one).adapter.lines.peer.made;
  expect(madeIn(talk)).toEqual(['made {message}']);
  expect(madeIn(rewritten(/ made /, ' '))).toBeUndefined();
  expect(madeIn(rewritten(/ (?:made|got) /, ' sent '))).toBeUndefined();
});

test('a line is about a neighbor only if it stands once for each link', () => {
  const connects = talk.pieces.filter((_, at) => talk.kinds[at] === 'connect');
  const lines = connects.map(({ from, to }) => {
    const text = `Connected to ('127.0.0.1', ${talk.nodes.get(to)?.port})`;
    return { node: from, file: 'stdout', line: 1, text };
  });
  const neighborIn = (all: Talk['lines']) =>
    loadDraft({ ...talk, lines: all }).adapter.lines.peer.neighbor;
  expect(neighborIn(lines)).toEqual(['Connected to {peer}']);
  expect(neighborIn([...lines, ...lines])).toBeUndefined();
});

test('the merged lists are read whatever their length', () => {
  const { reader } = loadDraft(rewritten(/list of seed \S+ (.*)/, 'Union: [$1]'));
  const text = 'Union: [127.0.0.1:20139,127.0.0.1:20152]';
  expect(reader({ node: 'peer 4', file: 'stdout', line: 1, text })).toMatchObject([
    { event: 'union', peers: ['peer 1', 'peer 2'] },
  ]);
});

test('a draft names all places that a program writes to, and says so', () => {
  const more = { node: 'peer 2', file: 'logs/errors-2.txt', line: 1, text: 'none' };
  expect(loadDraft({ ...talk, lines: [...talk.lines, more] }).adapter.peer).toMatchObject({
    log: ['peer-{port}.log', 'logs/errors-*.txt', 'stdout'],
    'log-is-complete': true,
  });
});

test('a draft that has understood everything is fit, and begins with that', () => {
  const { fit, yaml } = draftAdapter(start, talk);
  expect(fit).toEqual({ verdict: 'fit', items: [], lines: [] });
  expect(yaml).toMatch(/^# Fit: /);
});

test('a file that may never be flushed makes a draft unfit for the items about logs', () => {
  const empty = { node: 'seed 1', file: 'out.txt', line: 1, text: '', isUnfinished: true } as const;
  const buffered = { ...talk, lines: [...talk.lines, empty] };
  expect(draftAdapter(start, buffered).fit).toEqual({
    verdict: 'fit-except',
    items: ['logs-membership'],
    lines: [expect.stringContaining('`out.txt`')],
  });
  expect(loadDraft(buffered).adapter.seed?.['log-is-complete']).toBeUndefined();
});

test('a draft of a run without gossip is not fit, and its reason comes first', () => {
  const pieces = talk.pieces.filter((_, at) => talk.kinds[at] !== 'gossip');
  const guest = { part: 'guest', line: 'No\nguest.' } as const;
  const { fit, yaml } = draftAdapter(start, { ...talk, pieces }, [guest]);
  expect(fit.verdict).toBe('not-fit');
  expect(yaml).toMatch(/^# Not fit: .*\n# {3}No peer sent a gossip .*\n# {3}No\\u\{a\}guest\.\n/);
});

test('a verdict shows two lines and counts the others', () => {
  const fit = fitOf(['a', 'b', 'c'].map((line) => ({ part: 'guest', line })));
  const head = 'Fit except for these items: refusal-is-no-neighbor.';
  expect(fitLines(fit)).toEqual([head, '  a', '  b', '  and 1 more']);
});

test('each item that a verdict may name is in the default rubric', () => {
  const rubric = readFileSync('rubrics/2025.yaml', 'utf8');
  for (const id of Object.values(itemsOf).flat()) expect(rubric).toContain(`id: ${id}\n`);
});
