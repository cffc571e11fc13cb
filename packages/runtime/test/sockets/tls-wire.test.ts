/** Attacks on the network between two nodes. */
import { connect, createServer } from 'node:net';
import type { Address } from '@hearsay/common/address';
import { expect, onTestFinished, test } from 'vitest';
import { until } from '../../../../test/kit/until.js';
import { makeCredentials } from '../../src/keys/credentials.js';
import { openNode } from '../observed-node.js';

const credentials = await makeCredentials();
const secret = 'meet me at noon'.repeat(20);

/** Forwards the data between two nodes, changed by `treat`, and records it. */
async function openMiddlebox(to: Address, treat: (chunk: Buffer) => Buffer) {
  const seen: Buffer[] = [];
  const server = createServer((caller) => {
    const callee = connect({ host: to.ip, port: to.port });
    for (const [here, there] of [
      [caller, callee],
      [callee, caller],
    ] as const) {
      here.on('data', (chunk: Buffer) => {
        seen.push(chunk);
        there.write(treat(chunk));
      });
      here.on('error', () => {});
      here.on('close', () => there.destroy());
    }
  });
  onTestFinished(() => void server.close());
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as { port: number };
  return { address: { ip: '127.0.0.1', port }, seen: () => Buffer.concat(seen).toString('latin1') };
}

test('an observer between two nodes cannot read their messages', async () => {
  const { runtime: callee, node: hearer } = await openNode(() => {}, { credentials });
  const way = await openMiddlebox(callee.listenAddress, (chunk) => chunk);
  const { runtime } = await openNode(
    (self, event) => {
      if (event.kind === 'opened') self.send(event.connection, Buffer.from(secret));
    },
    { credentials },
  );
  runtime.dial(way.address);
  await until(() => hearer.text() === secret);
  expect(way.seen().length).toBeGreaterThan(secret.length);
  expect(way.seen()).not.toContain('noon');
});

test('if an attacker changes one byte, the connection is closed and nothing is delivered', async () => {
  const { runtime: callee, node: hearer } = await openNode(() => {}, { credentials });
  let isMeddling = false;
  const way = await openMiddlebox(callee.listenAddress, (chunk) => {
    if (isMeddling) chunk[chunk.length - 1] = (chunk.at(-1) as number) ^ 1;
    return chunk;
  });
  const { runtime, node } = await openNode(() => {}, { credentials });
  const connection = runtime.dial(way.address);
  await until(() => node.eventNames().includes('opened') && hearer.eventNames().includes('opened'));
  isMeddling = true;
  runtime.send(connection, Buffer.from(secret));
  await until(() => hearer.eventNames().includes('closed'));
  expect(hearer.text()).toBe('');
});

test('a node can see that a part of a TLS record has arrived', async () => {
  let accepted = 0;
  const { runtime: callee, node: hearer } = await openNode(
    (_, event) => {
      if (event.kind === 'opened') accepted = event.connection;
    },
    { credentials },
  );
  const way = await openMiddlebox(callee.listenAddress, (chunk) =>
    accepted > 0 ? chunk.subarray(0, 100) : chunk,
  );
  const { runtime } = await openNode(() => {}, { credentials });
  const connection = runtime.dial(way.address);
  await until(() => accepted > 0);
  expect(callee.withheldBytes(accepted)).toBe(0);
  runtime.send(connection, Buffer.from(secret));
  await until(() => callee.withheldBytes(accepted) === 100);
  expect(hearer.text()).toBe('');
});
