/** The words of several languages for a fault of the machine, and those for a program's own. */
import { expect, test } from 'vitest';
import {
  failedDownloadIn,
  machineFaultIn,
  missingCommandIn,
} from '../../../src/program/sandbox/machine-fault.js';

test.each([
  ['Python', 'OSError: [Errno 98] Address already in use', 'a port was in use'],
  ['Java', 'java.net.BindException: Address already in use (Bind failed)', 'a port was in use'],
  ['C', 'bind: Address already in use', 'a port was in use'],
  ['Go', 'listen tcp 127.0.0.1:5000: bind: address already in use', 'a port was in use'],
  ['Node', 'Error: listen EADDRINUSE: address already in use 127.0.0.1:5000', 'a port was in use'],
  ['Python', 'OSError: [Errno 28] No space left on device', 'the disk was full'],
  ['Node', 'Error: ENOSPC: no space left on device, write', 'the disk was full'],
  ['Python', "RuntimeError: can't start new thread", 'the machine could start no more processes'],
  [
    'Java',
    'java.lang.OutOfMemoryError: unable to create native thread: possibly out of memory',
    'the machine could start no more processes',
  ],
  ['C', 'fork: Resource temporarily unavailable', 'the machine could start no more processes'],
  [
    'Go',
    'runtime: failed to create new OS thread (have 5 already; errno=11)',
    'the machine could start no more processes',
  ],
  ['Node', 'Error: spawn ls EAGAIN', 'the machine could start no more processes'],
  ['C', 'malloc: Cannot allocate memory', 'the memory was full'],
])('%s: %s', (_, text, fault) => {
  expect(machineFaultIn(text, 0.01)).toBe(fault);
});

test.each([
  ['java.lang.OutOfMemoryError: Java heap space', 0.01],
  ['ConnectionRefusedError: [Errno 111] Connection refused', 0.01],
  // There is memory left, so the program has asked for too much.
  ['malloc: Cannot allocate memory', 0.6],
])('the program itself is at fault: %s', (text, freeMemoryShare) => {
  expect(machineFaultIn(text, freeMemoryShare)).toBeUndefined();
});

test.each([
  ['/bin/sh: 1: g++: not found', 'g++'],
  ['build.sh: line 3: javac: command not found', 'javac'],
  ['make: g++: No such file or directory\nmake: *** [Makefile:2: seed] Error 127', 'g++'],
  [
    "make: own.mk: No such file or directory\nmake: *** No rule to make target 'own.mk'.",
    undefined,
  ],
  ['sh: 1: ./seed: not found', undefined],
])('%j lacks the command %s', (text, command) => {
  expect(missingCommandIn(text)).toBe(command);
});

test.each([
  ['[ERROR] Plugin a:b:1 or one of its dependencies could not be resolved', true],
  ['npm error code E503', true],
  ['go: example.org/a@v1.0.0: reading https://example.org/a.mod: 429', true],
  ['   12 |   perror("could not resolve host")', false],
  ['seed.c:12:3: error: expected ;', false],
])('"%s" reports a failed download: %s', (line, isDownload) => {
  expect(failedDownloadIn([line]) !== undefined).toBe(isDownload);
});
