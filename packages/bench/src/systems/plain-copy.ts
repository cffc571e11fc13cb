/** The simplest way to share a file: a process sends it over TCP, and nothing is verified. */
import { fork } from 'node:child_process';
import { once } from 'node:events';
import { createWriteStream } from 'node:fs';
import { connect } from 'node:net';
import { pipeline } from 'node:stream/promises';
import type { System } from '../system.js';

export function plainCopy(file: string): System<'fetch'> {
  return async () => {
    const server = fork(new URL('../programs/plain-server.js', import.meta.url), [file]);
    const [port] = await once(server, 'message');
    return {
      fetch: (path) => pipeline(connect(port, '127.0.0.1'), createWriteStream(path)),
      close: async () => void server.kill(),
    };
  };
}
