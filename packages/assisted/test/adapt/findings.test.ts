/** What a short run shows about each template of an adapter. */

import type { FileMessageSummary, RunEvent, WireMessage } from '@hearsay/grader/history/run-event';
import { terminalStyleOf } from '@hearsay/runtime/cli/colors';
import { expect, test } from 'vitest';
import { type Findings, findingsOf, misfitsOf } from '../../src/adapt/findings.js';
import { findingLines } from '../../src/adapt/findings-lines.js';
import type { LogLine } from '../../src/adapt/written.js';
import { adapterSchema } from '../../src/adapters/adapter.js';

function adapter(more: object) {
  return adapterSchema.parse({ name: 'mine', seed: { run: './s' }, peer: { run: './p' }, ...more });
}

function said(from: string, to: string, kind: WireMessage['kind'], text: string): RunEvent {
  const message = { kind } as WireMessage;
  return { atMs: 0, kind: 'said', connection: 1, from, to, message, text };
}

let lineNumber = 0;

function line(role: LogLine['role'], text: string): LogLine {
  lineNumber += 1;
  return { role, where: `${role}-1/log.txt:${lineNumber}`, text };
}

function stateOf({ messages, lines }: Findings, what: string): string[] {
  return [...messages, ...lines].filter((one) => one.what === what).map(({ state }) => state);
}

const report = said('peer 2', 'seed 1', 'dead-node', 'Dead Node:127.0.0.1:6001:17.5:127.0.0.1');

test('a template is shown with the first text that it fits', () => {
  const lines = { seed: { removed: 'Removed {peer}' } };
  const log = [line('seed', 'started'), line('seed', 'Removed 127.0.0.1:6001')];
  const findings = findingsOf(adapter({ lines }), [report], log);
  expect(findings.lines).toMatchObject([{ state: 'matched', seen: log[1] }]);
  const dead = findings.messages.find(({ what }) => what === 'dead-node');
  expect(dead).toMatchObject({
    template: 'Dead Node:{dead-ip}:{dead-port}:{time}:{ip}',
    seen: { where: 'peer 2 → seed 1' },
  });
  expect(findings.unknown.map(({ first }) => first.text)).toEqual(['started']);
  // This short history has only a report.
  expect(misfitsOf(findings).map(({ part }) => part)).toEqual([
    'register',
    'list',
    'liveness-request',
    'gossip',
  ]);
});

test('a log line is missed only if there was an occasion for it, and what may be meant is named', () => {
  const mine = adapter({ lines: { seed: { removed: 'Removed node {peer}' } } });
  const log = [line('seed', 'listening'), line('seed', 'peer 127.0.0.1:6001 was removed')];
  expect(stateOf(findingsOf(mine, [], log), 'seed removed')).toEqual(['no-occasion']);
  const findings = findingsOf(mine, [report], log);
  expect(findings.lines).toMatchObject([{ state: 'missed', near: [{ first: log[1] }] }]);
  expect(misfitsOf(findings)[0]).toEqual({
    part: 'seed log',
    line:
      'The `seed removed` template `Removed node {peer}` matched nothing. ' +
      'The nearest text is `peer 127.0.0.1:6001 was removed`.',
  });
});

test('of several templates for one event it is enough that one fits', () => {
  const mine = adapter({ lines: { peer: { reported: ['Gone: {peer}', 'Dead: {peer}'] } } });
  const findings = findingsOf(mine, [report], [line('peer', 'Dead: 127.0.0.1:6001')]);
  expect(stateOf(findings, 'peer reported')).toEqual(['no-occasion', 'matched']);
});

test('a message is missed if one like it went the same way and nobody could read it', () => {
  const other = said('peer 1', 'peer 2', 'other', 'Connect request of 127.0.0.1:6001');
  const findings = findingsOf(adapter({}), [other], []);
  expect(stateOf(findings, 'connect')).toEqual(['missed']);
  expect(stateOf(findings, 'liveness-reply')).toEqual(['no-occasion']);
  // There is no gossip network without gossip.
  expect(stateOf(findings, 'gossip')).toEqual(['missed']);
  expect(stateOf(findingsOf(adapter({}), [], []), 'gossip')).toEqual(['no-occasion']);
});

test('what nobody could read is shown once for each kind, the most frequent first', () => {
  const numbers = Array.from({ length: 30 }, (_, index) => line('peer', `heard ${index} of 30`));
  const findings = findingsOf(adapter({}), [], [line('peer', 'ready'), ...numbers]);
  expect(findings.unknown.map(({ times, first }) => [times, first.text])).toEqual([
    [30, 'heard 0 of 30'],
    [1, 'ready'],
  ]);
});

test('no text of a program can leave its line on the terminal', () => {
  const nasty = line('peer', 'a\u001b[2J\rb\u2028c');
  const shown = findingLines(
    findingsOf(adapter({}), [], [nasty]),
    terminalStyleOf({ isTTY: false }, {}),
  );
  expect(shown.join('')).toContain('a\\u{1b}[2J\\u{d}b\\u{2028}c');
  const narrow = terminalStyleOf({ isTTY: true, columns: 40 }, { NO_COLOR: '1' });
  const lines = findingLines(findingsOf(adapter({}), [report], [nasty]), narrow);
  expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(40);
});

test('where files are shared, only a program that answers nothing at all is missed', () => {
  const mine = adapter({ seed: undefined, peer: { run: './p {shared}' } });
  const answer = (what: FileMessageSummary['what']): RunEvent => {
    const message = { kind: 'files', what, id: '1', datagramBytes: 9 } as const;
    const way = { connection: 1, from: 'peer 1', to: 'guest 1' };
    return { atMs: 0, kind: 'said', ...way, message, text: what };
  };
  const statesFor = (...events: RunEvent[]) =>
    findingsOf(mine, events, []).messages.map(({ what, state }) => `${what} ${state}`);
  expect(statesFor(answer('pong'))).toEqual([
    'ping matched',
    'getpeerlist no-occasion',
    'search no-occasion',
    'getfile no-occasion',
  ]);
  expect(misfitsOf(findingsOf(mine, [], []))[0]?.part).toBe('start');
});

test.each([
  ['HI {ip}:{port} ', 'HI 127.0.0.1:6001', 'HI {ip}:{port}\\u{20}'],
  ['HI {ip}:{port}', 'HI 127.0.0.1:6001 ', '6001\\u{20}'],
  ['HI {ip}:{port}', 'HI\\u{9}127.0.0.1:6001', 'HI\\u{9}127'],
  ['HI {ip}:{port}', 'HI  127.0.0.1:6001\\u{d}\\u{0}', 'HI \\u{20}127.0.0.1:6001\\u{d}\\u{0}'],
])('an invisible difference between %j and %j is shown', (connect, text, shown) => {
  const others = ['HI there', 'HI there', text].map((one) =>
    said('peer 1', 'peer 2', 'other', one),
  );
  const findings = findingsOf(adapter({ dialect: { connect } }), others, []);
  const lines = findingLines(findings, terminalStyleOf({ isTTY: false }, {}));
  const at = lines.findIndex((one) => one.startsWith('MISS  connect'));
  expect(lines.slice(at, at + 2).join()).toContain(shown);
  expect(lines[at + 2]).toContain('differ only in spaces or control characters');
});

test('a template that matches any message does not fit, though it matches', () => {
  const gossip = said('peer 1', 'peer 2', 'gossip', 'PING');
  const findings = findingsOf(adapter({ dialect: { gossip: '{*}' } }), [gossip], []);
  const line = 'The `gossip` template `{*}` matches any message.';
  expect(misfitsOf(findings)[0]).toEqual({ part: 'gossip', line });
});
