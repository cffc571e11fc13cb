/** The stand-ins for peers on real sockets. They listen until their process exits. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { connect } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/ports.js';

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
    const peer = spawn(process.execPath, ['--input-type=module', '-e', program, `${port}`], {
      cwd: import.meta.dirname,
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    onTestFinished(() => void peer.kill());
    const [ip] = await once(peer.stdout, 'data');
    for (let probes = 0; probes < 3; probes += 1) {
      const socket = connect(port, `${ip}`);
      socket.write('Liveness Request:1769938200.000:127.0.0.1:5001\n');
      const [reply] = await once(socket, 'data');
      expect(`${reply}`).toMatch(/^Liveness Reply:/);
      await once(socket.resetAndDestroy(), 'close');
    }
    expect(peer.exitCode).toBeNull();
  },
);
