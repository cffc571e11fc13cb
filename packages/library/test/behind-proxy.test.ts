/** Peers with real sockets behind proxies that accept first, like sidecars of a service mesh. */
import { once } from 'node:events';
import { connect, createServer, type Socket } from 'node:net';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { onTestFinished, test } from 'vitest';
import { freePort } from '../../../test/kit/ports.js';
import { real } from './nodes.js';

/** After `loseTarget`, the proxy acts as if the process behind it had been killed. */
async function startProxy() {
  const [port, target] = [await freePort(), await freePort()];
  const sockets: Socket[] = [];
  let hasTarget = true;
  const server = createServer((down) => {
    if (!hasTarget) return void down.destroy();
    const up = connect(target, '127.0.0.1');
    sockets.push(up, down);
    up.on('error', () => down.destroy()).pipe(down);
    down.on('error', () => up.destroy()).pipe(up);
  });
  await once(server.listen(port, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const loseTarget = () => {
    hasTarget = false;
    for (const socket of sockets) socket.destroy();
  };
  return { address: `127.0.0.1:${port}`, target, loseTarget };
}

test('with a secret, a member whose proxy hangs up is dead, and the last member is ready', async () => {
  const proxies = [await startProxy(), await startProxy()];
  const shared = { profile: 'lan', host: '127.0.0.1', secret: newSecret() } as const;
  const connect = proxies.map(({ address }) => address);
  const peers = await Promise.all(
    proxies.map(({ address, target }) =>
      real.createPeer({ ...shared, connect, port: target, advertise: address }),
    ),
  );
  for (const peer of peers) await peer.ready({ members: 2 });
  for (const proxy of proxies) proxy.loseTarget();
  for (const peer of peers)
    await real.runUntil(() => peer.stats().members.dead === 1 && peer.stats().ready);
});
