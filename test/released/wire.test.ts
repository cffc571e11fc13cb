/** A released peer, played with its literal messages, takes part in today's network. */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { expect, onTestFinished, test } from 'vitest';
import { emptyFolder, patiently, startNode, takeFixedPorts } from './harness.js';

takeFixedPorts();

const now = () => (Date.now() / 1_000).toFixed(3);

/** Listens, and answers liveness requests on all its connections. */
async function startReleasedPeer() {
  const server = createServer((socket) => talk(socket)).listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;

  function talk(socket: Socket) {
    const lines: string[] = [];
    const say = (line: string) => socket.write(`${line}\n`);
    createInterface({ input: socket })
      .on('error', (error) => lines.push(`${error}`))
      .on('line', (line) => {
        lines.push(line);
        if (line.startsWith('Liveness Request:'))
          say(`${line.replace('Request', 'Reply')}:${address}`);
      });
    socket.on('error', (error) => lines.push(`${error}`));
    onTestFinished(() => void socket.destroy());
    const hears = (line: string | RegExp) =>
      expect
        .poll(() => lines, patiently)
        .toContainEqual(typeof line === 'string' ? line : expect.stringMatching(line));
    return { say, hears };
  }
  const dial = (to: string) => talk(connect(Number(to.split(':')[1]), '127.0.0.1'));
  return { address, dial };
}

test('it becomes a neighbor, registers, gossips both ways, and reports a dead peer', async () => {
  const folder = emptyFolder();
  writeFileSync(join(folder, 'config.txt'), '127.0.0.1:9301\n');
  const seed = await startNode('seed', folder);
  const peer = await startNode('peer --stdin --gossip-count 1 --liveness-interval 1s', folder);
  await seed.printed({ event: 'listed', peer: peer.address });

  const released = await startReleasedPeer();
  // It connects before it is listed, since today's peer might otherwise dial it first.
  const toPeer = released.dial(peer.address);
  toPeer.say(`New Connect Request From:${released.address}:Hearsay/1`);
  await toPeer.hears('New Connect Accepted');

  const toSeed = released.dial(seed.address);
  toSeed.say(`${released.address}:Hearsay/1`);
  await toSeed.hears(`${peer.address},${released.address}`);
  await seed.printed({ event: 'listed', peer: released.address });

  await toPeer.hears(/^Extensions:.*\brepair\b/);
  await toPeer.hears(new RegExp(`^\\d{10}\\.\\d{3}:${peer.address}:GOSSIP1$`));
  peer.type('Grüße: all');
  await toPeer.hears(new RegExp(`^\\d{10}\\.\\d{3}:${peer.address}:GOSSIP2:Grüße: all$`));

  const message = `${now()}:${released.address}:GOSSIP1:hello`;
  toPeer.say(message);
  const hash = createHash('sha256').update(message).digest('hex');
  await peer.printed({ event: 'gossip-received', message, hash });

  const asked = `${now()}:${released.address}`;
  toPeer.say(`Liveness Request:${asked}`);
  await toPeer.hears(`Liveness Reply:${asked}:${peer.address}`);
  await toPeer.hears(new RegExp(`^Liveness Request:\\d{10}\\.\\d{3}:${peer.address}$`));

  await peer.end('SIGKILL');
  toSeed.say(`Dead Node:${peer.address}:${now()}:${released.address}`);
  await seed.printed({ event: 'removed', peer: peer.address, reporter: released.address });
});
