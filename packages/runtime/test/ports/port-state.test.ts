/** What listening on a port tells about it. */
import { Server } from 'node:net';
import { afterEach, expect, test, vi } from 'vitest';
import { portState } from '../../src/ports/port-state.js';

afterEach(() => vi.restoreAllMocks());

function failToListen(code: string): void {
  vi.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    this.emit('error', Object.assign(new Error(code), { code }));
    return this;
  });
}

test.each([
  ['EADDRINUSE', 'taken'],
  ['EACCES', 'not-allowed'],
  ['EADDRNOTAVAIL', 'not-here'],
])('%s means: %s', async (code, state) => {
  failToListen(code);
  expect(await portState({ ip: '127.0.0.1', port: 1 })).toBe(state);
});

test('a process without free files learns nothing about a port, and says so', async () => {
  failToListen('EMFILE');
  await expect(portState({ ip: '127.0.0.1', port: 1 })).rejects.toThrow('EMFILE');
});
