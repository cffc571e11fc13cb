import { expect, test } from 'vitest';
import { missingIn, oldRuntimeWarning } from '../../src/submission/runtime-needs.js';

test.each([
  ["ModuleNotFoundError: No module named 'tinted.logs'", 'python3 -m pip install tinted`'],
  ["ModuleNotFoundError: No module named 'msvcrt'", 'msvcrt, which exists only on Windows'],
  ['a.cpp:1:10: fatal error: winsock2.h: No such file', 'winsock2.h, which exists only on Windows'],
  ['a.cpp:1:10: fatal error: zmq.h: No such file', 'the header zmq.h is missing'],
  ["Error: Cannot find module 'ws'", 'npm install ws'],
  ['A.java:3: error: package org.json does not exist', 'the Java package org.json is missing'],
  ['nice: ‘cargo’: No such file or directory', 'cargo is missing: install it'],
  ['sh: 1: g++: not found', 'g++ is missing: install it'],
])('%s gets a remedy', (error, remedy) => {
  expect(missingIn(error)).toContain(remedy);
});

test('a runtime that is older than the submission asks for gives a warning', () => {
  const asking = (version: number) =>
    oldRuntimeWarning(new Map([['package.json', `{"engines": {"node": ">=${version}"}}`]]));
  const installed = Number.parseInt(process.versions.node, 10);
  expect(asking(100)).toMatch(/^package.json asks for Node.js 100, but [\d.]+ is installed/);
  expect([asking(installed), asking(8)]).toEqual([undefined, undefined]);
});
