/** Peers that exit while their network starts are judged by what they did until then. */
import { afterAll, expect, test } from 'vitest';
import { ScenarioRunner } from './scenario-runner.js';

const runner = new ScenarioRunner();
afterAll(() => runner.close());

const seed = (answer: string): string => `
  require('net').createServer((socket) => {
    socket.on('error', () => {}).on('data', (address) => socket.write(${answer}));
  }).listen(process.argv[2], '127.0.0.1');`;
const peer = `
  const [ip, port] = require('fs').readFileSync('config.txt', 'utf8').trim().split(':');
  const socket = require('net').connect(port, ip).on('data', () => process.exit(1));
  socket.write('127.0.0.1:' + process.argv[2]);`;

test.each([
  ['its list', 'address', 'fail'],
  ['a refusal', '"rejected"', 'pass'],
])('a peer that exits after %s has still registered', async (_, answer, keepsRunning) => {
  const { outcomes } = await runner.run({
    files: { 'seed.js': seed(answer), 'peer.js': peer },
    network: { seeds: 1, peers: 2 },
    steps: [
      { start: 'everything' },
      { expect: 'registers-with-majority', about: 'peer 1', rule: 'A3' },
      { expect: 'keeps-running', rule: 'A3' },
    ],
  });
  expect(outcomes.map(({ verdict }) => verdict)).toEqual(['pass', keepsRunning]);
});
