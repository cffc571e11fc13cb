/** The proxy neither changes what peers compare nor overlooks what the judge counts. */
import { expect, onTestFinished, test } from 'vitest';
import { Program } from '../../../../../test/kit/programs.js';
import { until } from '../../../../../test/kit/until.js';
import { loadAdapter } from '../../../src/adapters/load-adapter.js';
import { proxyModeFor } from '../../../src/run/startup-addresses.js';
import { ProxyHarness } from './proxy-harness.js';

const peers = ['peer 1', 'peer 2'];

test("Hearsay's gossip keeps its bytes, and so its hash, between translated messages", async () => {
  const adapter = loadAdapter('adapters/hearsay.yaml');
  if (!adapter.ok) throw new Error(JSON.stringify(adapter.error));
  const harness = await ProxyHarness.open(
    peers,
    { 'ends-with': 'newline' },
    proxyModeFor(adapter.value),
  );
  onTestFinished(() => harness.close());
  for (const name of peers) await harness.start(name);
  const [sender, receiver] = await harness.connect('peer 1', 'peer 2');
  const own = await harness.knownPort('peer 1', 'peer 1');
  const gossip = `1770000000.5:127.0.0.1:${own}:GOSSIP1\n`;
  const textWith = (port: number): string =>
    Array(3).fill(`Liveness Request:1770000000.5:127.0.0.1:${port}\n`).join(gossip);
  sender.send(textWith(own));
  await until('all has arrived', () => receiver.receivedText.length >= textWith(own).length);
  expect(receiver.receivedText).toBe(textWith(await harness.knownPort('peer 2', 'peer 1')));

  // Gossip that arrives in two halves keeps its bytes too.
  sender.send(gossip.slice(0, -4));
  await until('the first half has arrived', () =>
    receiver.receivedText.endsWith(gossip.slice(0, -4)),
  );
  receiver.send(gossip);
  await until('the gossip has returned', () => sender.receivedText === gossip);
  expect(harness.proxy.disturbance).toBeUndefined();
});

test('every connection to a frozen node is recorded, even if its backlog is full', async () => {
  const harness = await ProxyHarness.open(peers);
  onTestFinished(() => harness.close());
  await harness.start('peer 1');
  const address = harness.ports.addressOf('peer 2');
  const listen = `net.createServer().listen(${address.port}, '${address.ip}', 1, console.log)`;
  const peer = new Program([process.execPath, '-e', listen]);
  await peer.printed();
  peer.child.kill('SIGSTOP');
  harness.proxy.add('peer 2', address);
  harness.proxy.frozen.add('peer 2');
  for (let count = 0; count < 6; count += 1)
    (await harness.dial('peer 1', 'peer 2')).send('Liveness Request:1770000000.5:127.0.0.1');
  const dials = () => harness.events.filter(({ kind }) => kind === 'dialed');
  await expect.poll(dials).toHaveLength(6);
});
