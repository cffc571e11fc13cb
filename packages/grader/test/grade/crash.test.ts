/** One crash costs its points once, and a slow start costs none. */
import { expect, test } from 'vitest';
import { gradeOf } from '../../src/grade/grade.js';
import type { Outcome } from '../../src/run/outcome.js';
import { outcome, report } from '../report/sample-reports.js';

const checks = ['has-neighbors', 'overlay-connected', 'keeps-running'] as const;
const exit = { atMs: 1, kind: 'ended', node: 'peer 3', asked: false, how: 'exit code 1' } as const;
const crash = { verdict: 'fail', saw: 'peer 3 exited', evidence: [exit] } as const;

function verdicts(count: number, ...results: Partial<Outcome>[]): string[] {
  const items = checks.map((name) => ({ item: name, points: 2, shownBy: [`overlay/${name}`] }));
  const outcomes = checks.map((name, at) => outcome(name, { verdict: 'pass', ...results[at] }));
  const rubric = { title: 'Ours', items: items.slice(0, count) };
  const grade = gradeOf('Ann', rubric, [report('overlay', { outcomes })]);
  return grade.items.map(({ verdict }) => verdict);
}

test.each([{ isCrash: true }, { isUnseen: true }])(
  'a failure with %o costs the item about running programs, and leaves the others open',
  (mark) => {
    const marked = { ...crash, ...mark };
    expect(verdicts(3, marked, marked)).toEqual(['unknown', 'unknown', 'fail']);
  },
);

test('without an item about running programs, a crash costs the first item that it fails', () => {
  const marked = { ...crash, isCrash: true };
  expect(verdicts(2, marked, marked)).toEqual(['fail', 'unknown']);
});

test('a crash costs no other item if the scenario about running programs did not run', () => {
  const items = ['overlay/has-neighbors', 'quiet/keeps-running'].map((item) => ({
    item,
    points: 2,
    shownBy: [item],
  }));
  const outcomes = [outcome('has-neighbors', { ...crash, isCrash: true })];
  const rubric = { title: 'Ours', items };
  expect(gradeOf('Ann', rubric, [report('overlay', { outcomes })]).open).toBe(4);
});

test('other failures cost their own items', () => {
  expect(verdicts(3, crash, crash)).toEqual(['fail', 'fail', 'pass']);
});

test('peers that were idle in one scenario lose nothing for it if they gossip in another', () => {
  const idle = { verdict: 'fail', isIdle: true } as const;
  const message = { kind: 'gossip', id: '1 a' } as const;
  const said = { atMs: 1, kind: 'said', connection: 1, from: 'peer 1', to: 'peer 2' } as const;
  const evidence = [{ ...said, message, text: '1 a' }];
  expect(verdicts(2, idle, { evidence })).toEqual(['unknown', 'pass']);
  expect(verdicts(2, idle, { evidence: [] })).toEqual(['fail', 'pass']);
});

test('a removal after the report of a real peer decides what the report of a guest left open', () => {
  const items = [{ item: 'removes', points: 2, shownBy: ['told-seed/removed'] }];
  const verdictOf = (told: Outcome['verdict'], killed: Outcome['verdict']) =>
    gradeOf('Ann', { title: 'Ours', items }, [
      report('told-seed', { outcomes: [outcome('removed', { verdict: told })] }),
      report('killed-peer', { outcomes: [outcome('removed', { verdict: killed })] }),
    ]).items[0]?.verdict;
  expect(verdictOf('unknown', 'pass')).toBe('pass');
  expect(verdictOf('unknown', 'fail')).toBe('unknown');
  expect(verdictOf('fail', 'pass')).toBe('fail');
});
