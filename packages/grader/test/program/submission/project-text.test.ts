/** What the source of a submission says about it. */
import { expect, test } from 'vitest';
import { mayPing } from '../../../src/program/submission/project-text.js';

test('a program may ping its neighbors if its source says so, or is not there', () => {
  const files = (path: string, text: string) => new Map([[path, text]]);
  expect(mayPing(files('peer.py', 'os.system(f"ping -c 1 {ip}")'))).toBe(true);
  expect(mayPing(files('Peer.java', 'address.isReachable(1000)'))).toBe(true);
  expect(mayPing(files('peer.jar', ''))).toBe(true);
  expect(mayPing(new Map())).toBe(true);
  expect(mayPing(files('peer.py', 'print("stopping")'))).toBe(false);
  const described = new Map([
    ['README.md', 'You may use ping.'],
    ['peer.py', 'import socket'],
  ]);
  expect(mayPing(described)).toBe(false);
});
