import { spawn, spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { programEnvironment } from '../../../src/program/sandbox/environment.js';
import { FakePing, type PingCall } from '../../../src/program/sandbox/fake-ping.js';

let folder: string;
let calls: PingCall[];
let ping: FakePing;

beforeEach(() => {
  folder = scratchFolder();
  calls = [];
  ping = new FakePing(join(folder, 'lent'), (call) => calls.push(call));
  ping.setUnreachable(['127.0.0.9']);
});

afterEach(() => {
  ping.close();
});

function run(...words: string[]): { status: number | null; stdout: string } {
  const env = programEnvironment({}, [ping.folder]);
  return spawnSync('ping', words, { env, encoding: 'utf8' });
}

test('a live IP answers in the format of iputils', () => {
  const { status, stdout } = run('-c', '2', '-i', '0.01', '127.0.0.8');
  expect(status).toBe(0);
  expect(stdout.split('\n')).toEqual([
    'PING 127.0.0.8 (127.0.0.8) 56(84) bytes of data.',
    '64 bytes from 127.0.0.8: icmp_seq=1 ttl=64 time=0.045 ms',
    '64 bytes from 127.0.0.8: icmp_seq=2 ttl=64 time=0.045 ms',
    '',
    '--- 127.0.0.8 ping statistics ---',
    '2 packets transmitted, 2 received, 0% packet loss, time 1000ms',
    'rtt min/avg/max/mdev = 0.045/0.045/0.045/0.000 ms',
    '',
  ]);
});

test.each([
  ['-c', '1', '-W', '0.01', '127.0.0.9'],
  ['127.0.0.9', '-c1', '-w0.01'],
  ['-n', '-qc1', '-W0.01', '-i', '1', '127.0.0.9'],
])('a dead IP loses all packets: %s %s %s', (...words) => {
  const { status, stdout } = run(...words);
  expect(status).toBe(1);
  expect(stdout).toContain('1 packets transmitted, 0 received, 100% packet loss, time 0ms');
});

test('the list of dead IPs can change, and each call is reported', () => {
  expect(run('-c1', '127.0.0.7').status).toBe(0);
  ping.setUnreachable(['127.0.0.7']);
  expect(run('-c1', '-W0.01', '127.0.0.7').status).toBe(1);
  expect(run('-c1', '127.0.0.9').status).toBe(0);
  ping.close();
  expect(calls).toEqual([
    { ip: '127.0.0.7', answered: true, caller: undefined },
    { ip: '127.0.0.7', answered: false, caller: undefined },
    { ip: '127.0.0.9', answered: true, caller: undefined },
  ]);
});

test('without a count, it runs until it is interrupted, then prints statistics', async () => {
  const env = programEnvironment({}, [ping.folder]);
  const child = spawn('ping', ['-i', '0.01', '127.0.0.8'], { env });
  let stdout = '';
  for await (const chunk of child.stdout) {
    stdout += chunk;
    if (stdout.includes('icmp_seq=3')) child.kill('SIGINT');
  }
  expect(stdout).toContain('icmp_seq=3');
  expect(stdout).toContain(' 0% packet loss');
});

test('without an address, it prints an error', () => {
  expect(run('-c', '1')).toMatchObject({ status: 1, stdout: '' });
});
