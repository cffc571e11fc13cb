import { expect, test } from 'vitest';
import { answerFor, isLateQuestion } from '../../src/adapt/answer-prompt.js';

test.each([
  ['Port number of this seed: ', '{port}'],
  ['Enter port number of seed : ', '{port}'],
  ['Port no. of peer: ', '{port}'],
  ['Host ID = ', '{ip}'],
  ['Your IP (without a port): ', '{ip}'],
  ['Address (ip:port): ', '{ip}:{port}'],
  ['IP and port: ', '{ip} {port}'],
  ['How many seeds are there? ', '{seeds-count}'],
  ['Number of peers to create: ', '1'],
  ['Seed number: ', '{number}'],
  ['Your name: ', 'node{number}'],
  ['Path of the config file: ', '{config-file}'],
  ['Press Enter to start', ''],
  ['Run as seed or peer? ', 'peer'],
  ['Node type (seed/peer): ', 'peer'],
  ['1. Start a seed\n2. Start a peer\nChoice: ', '2'],
  ['> ', '{port}'],
])('a peer that asks %j gets %j', (prompt, type) => {
  expect(answerFor(prompt, 'peer', []).type).toBe(type);
});

test('a program that listens gets no answer to its menu', () => {
  expect(isLateQuestion('Type a name to look up, or quit: ', [])).toBe(false);
  expect(isLateQuestion('Listening on port 4000...', [])).toBe(false);
  expect(isLateQuestion('Port of a neighbor: ', [])).toBe(false);
  expect(isLateQuestion('Config file: ', [])).toBe(true);
});
