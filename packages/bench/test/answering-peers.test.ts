/**
 * The stand-ins for peers on real sockets. They listen until their process exits.
 *
 * @module-tag slow
 */
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, test } from 'vitest';
import { freePort } from '../../../test/kit/ports.js';
import { Program } from '../../../test/kit/programs.js';

const program = `
import { listenAsPeers } from '@hearsay/bench/systems/answering-peers';
const [peer] = await listenAsPeers(1, { port: Number(process.argv[1]) });
process.stdout.write(peer.ip);
`;

// Only Linux has a loopback IP for each peer.
test.runIf(process.platform === 'linux')(
  'a peer keeps answering probes after a killed seed has reset its connection',
  async () => {
    const port = await freePort();
    const words = [process.execPath, '--input-type=module', '-e', program, `${port}`];
    const peer = new Program(words, { cwd: import.meta.dirname });
    const ip = await peer.printed(/.+/);
    for (let probes = 0; probes < 3; probes += 1) {
      const socket = connect(port, ip);
      socket.write('Liveness Request:1769938200.000:127.0.0.1:5001\n');
      const [reply] = await once(socket, 'data');
      expect(`${reply}`).toMatch(/^Liveness Reply:/);
      await once(socket.resetAndDestroy(), 'close');
    }
    expect(peer.child.exitCode).toBeNull();
  },
);
