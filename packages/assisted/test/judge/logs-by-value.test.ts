/** Logs are judged without any template, by the messages, nodes and times that the lab knows. */

import type { NodeName } from '@hearsay/grader/history/run-event';
import { describe, expect, test } from 'vitest';
import { HistoryBuilder } from './history-builder.js';

const nodes = { 6001: 'peer 1', 6002: 'peer 2', 6003: 'peer 3', 40001: 'peer 1' } as const;
const none = new Set<never>();

class Logs extends HistoryBuilder {
  private written = 0;

  constructor(isComplete = true) {
    super();
    const complete = new Set(isComplete ? (['seed', 'peer'] as const) : []);
    this.withFrame({ logs: { seed: none, peer: none, never: none, complete } }).start();
  }

  /** A text may have several lines, and `screen>` before a line prints it. */
  write(node: NodeName, lines: string): this {
    for (const line of lines.split('\n').filter(Boolean)) {
      const text = line.replace('screen>', '');
      const ports = Object.fromEntries(Object.entries(nodes).filter(([one]) => text.includes(one)));
      const where = { file: text === line ? 'file' : 'screen', line: this.written++ };
      const values = { text, ports, peers: Object.values(ports) };
      this.add({ kind: 'logged', node, event: 'other', ...where, ...values });
    }
    return this;
  }
}

interface Arrival {
  readonly message: string;
  readonly number: number;
  readonly clock: string;
  readonly isFirst: boolean;
}

const exact = (number: number) => `${1_770_000_000 + 5 * number}.123456:127.0.0.1:6003:M${number}`;
const clockOf = (number: number): string => `10:00:${10 + 5 * number}`;

/** Six messages of peer 3 reach peer 2 through peer 1, and then directly. */
function receive(lineFor: (one: Arrival) => string, textOf = exact, logs = new Logs()): Logs {
  for (let number = 1; number <= 6; number += 1) {
    const message = textOf(number);
    const time = message.startsWith('10:') ? clockOf(number) : `${number}.5`;
    const gossip = { kind: 'gossip', id: `${time} ip 6003 ${number}` } as const;
    logs.send('peer 3', 'peer 1', gossip, undefined, message);
    for (const from of ['peer 1', 'peer 3']) {
      logs.send(from, 'peer 2', gossip, undefined, message);
      const isFirst = from === 'peer 1';
      logs.write('peer 2', lineFor({ message, number, clock: clockOf(number), isFirst }));
    }
    logs.wait(5_000);
  }
  return logs;
}

/** The verdicts on: logged, logged once, time, sender. */
function verdictsOf(logs: Logs): string {
  const checks = ['logged', 'logged-once', 'have-time', 'name-sender'] as const;
  return checks.map((one) => logs.verdict(`receipts-${one}`, { about: ['peer 2'] })).join(' ');
}

const once = (lineFor: (one: Arrival) => string) => (one: Arrival) =>
  one.isFirst ? lineFor(one) : '';
const whole = ({ clock, message }: Arrival) => `[${clock}] got ${message} from 127.0.0.1:6001`;

test('the whole second of a message is no local time, with or without words around it', () => {
  const coarse = (number: number) => `${clockOf(number)}:127.0.0.1:6003:M${number}`;
  const [bare, worded] = [
    ({ message }: Arrival) => message,
    (one: Arrival) => `got ${one.message}`,
  ];
  expect(verdictsOf(receive(once(bare), coarse))).toBe('pass pass fail fail');
  expect(verdictsOf(receive(once(worded), coarse))).toBe('pass pass fail fail');
});

test('a bare message has no local time where no peer forwards it', () => {
  const logs = new Logs();
  for (let number = 1; number <= 6; number += 1) {
    const message = `${clockOf(number)}:127.0.0.1:6003:M${number}`;
    const gossip = { kind: 'gossip', id: `${clockOf(number)} ip 6003 ${number}` } as const;
    logs.send('peer 3', 'peer 2', gossip, undefined, message).write('peer 2', message).wait(5_000);
  }
  expect(logs.judge('receipts-have-time', { about: ['peer 2'] })).toMatchObject({
    verdict: 'fail',
    saw: 'peer 2 does not log the time of a message',
  });
});

describe('receipts without a template', () => {
  const cases: Record<string, [lineFor: (one: Arrival) => string, verdicts: string]> = {
    'has all in one line': [once(whole), 'pass pass pass pass'],
    'logs the bare message': [once(({ message }) => message), 'pass pass fail fail'],
    'logs each copy': [whole, 'pass fail pass pass'],
    'marks duplicates as such': [
      (one) => (one.isFirst ? whole(one) : `Received duplicate ${one.message}`),
      'pass pass pass pass',
    ],
    'prints each copy, and writes only the first into its file': [
      (one) => `screen>received ${one.message}\n${once(whole)(one)}`,
      'pass pass pass pass',
    ],
    'logs each copy, and once what it forwards': [
      (one) => `${whole(one)}\n${one.isFirst ? `Forwarding new ${one.message}` : ''}`,
      'pass fail pass pass',
    ],
    'logs a message only when it forwards it': [
      once(({ message }) => `Forwarded: ${message}`),
      'pass pass fail fail',
    ],
    'names the socket of the sender': [
      once(({ message }) => `${message} ('127.0.0.1', 40001)`),
      'pass pass fail pass',
    ],
    'names only the IP of the sender': [
      once(({ message, clock }) => `${clock} 127.0.0.1 ${message}`),
      'pass pass pass pass',
    ],
    'names itself, and no sender': [
      once(({ message }) => `[127.0.0.1:6002] ${message}`),
      'pass pass fail fail',
    ],
    'logs only the number of a message': [
      once(({ clock, number }) => `${clock} received number ${number} from 127.0.0.1:6001`),
      'pass pass pass pass',
    ],
    'spreads a record over several lines': [
      once(({ message, clock }) => `Message: ${message}\nFrom: 127.0.0.1:6001\nTime: ${clock}`),
      'pass pass pass pass',
    ],
    'has a clock of its own kind': [
      once(({ message, number }) => `${4_711 * number} ${message} from 127.0.0.1:6001`),
      'pass pass unknown pass',
    ],
    'announces a message without its contents': [
      once(() => 'Received a gossip message'),
      'fail unknown fail fail',
    ],
    'logs the time and the sender, but not the message': [
      once(({ clock }) => `${clock} Received a gossip message from 127.0.0.1:6001`),
      'fail unknown pass pass',
    ],
    'logs a hash and the sender, but no time': [
      once(({ number }) => `New message ${number}fa0b1c2d3 from 127.0.0.1:6001`),
      'unknown unknown fail pass',
    ],
    'logs only connections': [
      ({ clock }) => `${clock} connection from 127.0.0.1:6003`,
      'fail unknown fail fail',
    ],
  };
  test.each(Object.entries(cases))('of a peer that %s', (_, [lineFor, verdicts]) => {
    expect(verdictsOf(receive(lineFor))).toBe(verdicts);
  });

  test('stay open if the lab may not have read all that the peer wrote', () => {
    const logs = receive(() => '', exact, new Logs(false));
    expect(verdictsOf(logs)).toBe('unknown unknown unknown unknown');
  });

  test('stay open if the end of the log may still be in a buffer', () => {
    const logs = receive(once((one) => (one.number <= 2 ? whole(one) : '')));
    expect(verdictsOf(logs)).toBe('unknown pass pass pass');
  });

  test('fail if the peer leaves out every other message', () => {
    const logs = receive(once((one) => (one.number % 2 === 0 ? whole(one) : '')));
    expect(verdictsOf(logs)).toBe('fail pass pass pass');
  });

  test('have a local time only if the time of the message is not the only one', () => {
    const inSeconds = (number: number) => `${clockOf(number)}:127.0.0.1:6003:M${number}`;
    const timeOf = (lineFor: (one: Arrival) => string) =>
      verdictsOf(receive(once(lineFor), inSeconds)).split(' ')[2];
    expect(timeOf(whole)).toBe('pass');
    expect(timeOf(({ message }) => `got ${message}`)).toBe('fail');
    expect(timeOf(({ clock, number }) => `[${clock}] got M${number}`)).toBe('unknown');
  });

  test('name the sender with the author, if no peer ever forwards a message', () => {
    const logs = new Logs();
    for (const number of [1, 2]) {
      logs.send('peer 3', 'peer 2', { kind: 'gossip', id: `${number}` }, undefined, exact(number));
      logs.write('peer 2', exact(number));
    }
    expect(logs.verdict('receipts-name-sender', { about: ['peer 2'] })).toBe('pass');
  });

  test('show a message list if the peer ignores duplicates', () => {
    const verdictOf = (logs: Logs) => logs.verdict('messages-in-list', { about: ['peer 2'] });
    expect(verdictOf(receive(once(whole)))).toBe('pass');
    expect(verdictOf(receive(whole))).toBe('unknown');
  });
});

describe('membership without a template', () => {
  test.each([
    ['pass', 'Added 127.0.0.1:6001'],
    ['pass', 'Registered a peer at 127.0.0.1'],
    ['unknown', 'Hello, Alice'],
    ['fail', '3'],
    ['fail', ''],
  ])('a registration is a %s with the line "%s"', (verdict, line) => {
    const logs = new Logs();
    logs.register('peer 1', 'seed 1');
    logs.write('seed 1', line).wait(2_000);
    expect(logs.verdict('registrations-logged', { about: ['seed 1'] })).toBe(verdict);
  });

  test.each([
    ['pass', 'Removed 127.0.0.1:6002', 'Dead Node:127.0.0.1:6002'],
    ['unknown', 'Farewell 127.0.0.1:6002', 'Dead Node:127.0.0.1:6002'],
    ['fail', 'Peers: 127.0.0.1:6002', 'Dead Node:127.0.0.1:6002'],
    ['fail', 'Removed 127.0.0.1:6002', ''],
  ])('a report is a %s if the seed logs "%s" and the peer "%s"', (verdict, ofSeed, ofPeer) => {
    const logs = new Logs()
      .write('seed 2', 'started')
      .write('seed 1', 'Peers: 127.0.0.1:6002')
      .wait(1_000);
    logs.register('peer 2', 'seed 1');
    // This seed has never listed the peer, and need not log anything.
    logs.kill('peer 2').wait(8_000).report('peer 1', 'seed 2', 'peer 2');
    logs.report('peer 1', 'seed 1', 'peer 2');
    logs.write('seed 1', ofSeed).write('peer 1', ofPeer).wait(2_000);
    expect(logs.verdict('dead-messages-logged')).toBe(verdict);
  });

  test.each([
    ['pass', "Got [('127.0.0.1', 6002), ('127.0.0.1', 6003)]"],
    ['pass', '127.0.0.1:6002\n127.0.0.1:6003'],
    ['pass', 'Message from a seed: 127.0.0.1:6002,127.0.0.1:6003'],
    ['unknown', 'Peers: 127.0.0.1:6002'],
    ['fail', 'Selected 127.0.0.1:6002'],
    ['fail', 'Connected to 127.0.0.1:6002\nConnected to 127.0.0.1:6003'],
  ])('a list is a %s with the lines %j', (verdict, lines) => {
    const logs = new Logs();
    logs.register('peer 1', 'seed 1', 'peer 2', 'peer 3');
    logs.connect('peer 1', 'peer 2');
    logs.write('peer 1', lines).wait(2_000);
    expect(logs.verdict('lists-logged', { about: ['peer 1'] })).toBe(verdict);
  });
});
