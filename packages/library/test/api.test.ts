/**
 * The same tests for `hearsay` and `hearsay/testing`.
 *
 * @module-tag core
 */
import { getEventListeners, once } from 'node:events';
import { describe, expect, test } from 'vitest';
import { freePort } from '../../../test/kit/ports.js';
import { AbortError, ListenError, type Message, PublishError } from '../src/index.js';
import { createNetwork } from '../src/testing/index.js';
import { modes, numbers, pair, portOf, real, textsOf, type World } from './nodes.js';

describe.each<[string, () => World]>([
  ['real sockets', () => real],
  ['simulated', () => createNetwork()],
])('%s', (_, makeWorld) => {
  test.each(modes)(
    '%s: a message that is published at once arrives with its author',
    async (_, mode) => {
      const world = makeWorld();
      const { sender, receiver } = await pair(world, mode);
      const messages: Message[] = [];
      receiver.on('message', (message) => messages.push(message));
      expect(sender.neighbors()).toEqual([
        { address: receiver.address, fingerprint: receiver.fingerprint },
      ]);
      expect(await sender.publish('cache-invalidate user:42')).toEqual({ sentTo: 1 });
      await world.runUntil(() => messages.length > 0);
      expect(messages).toEqual([
        {
          text: 'cache-invalidate user:42',
          author: sender.address,
          receivedFrom: sender.address,
          signer: sender.fingerprint,
          sentAt: expect.any(Number),
          id: expect.stringMatching(/^[0-9a-f]{64}$/),
        },
      ]);
      expect(sender.fingerprint !== undefined).toBe(mode.transport === 'tls');
    },
  );

  test.each(modes)('%s: texts arrive unchanged, also right before close', async (_, mode) => {
    const world = makeWorld();
    const { sender, receiver } = await pair(world, mode);
    const texts = textsOf(receiver);
    const sent = ['/quit', ' a ', 'é漢😀', 'x:GOSSIP1:y', 'x:Hearsay/1', 'twice', 'twice'];
    sent.push(JSON.stringify({ line: 'a\nb' }), '"'.repeat(sender.textBytesMax));
    for (const text of sent) await sender.publish(text);
    await sender.close();
    await world.runUntil(() => texts.length === sent.length);
    expect(texts).toEqual(sent);
  });

  test('peers that start together get a message that is published at once', async () => {
    const world = makeWorld();
    const seeds = [(await world.createSeed({ port: 0 })).address];
    const [one, other] = await Promise.all([
      world.createPeer({ seeds }),
      world.createPeer({ seeds }),
    ]);
    const texts = textsOf(other);
    expect(await one.publish('hello')).toEqual({ sentTo: 1 });
    await world.runUntil(() => texts.includes('hello'));
  });

  test('a listener that is added after the start hears of the first neighbors', async () => {
    const { sender, receiver } = await pair(makeWorld());
    expect(await once(sender, 'neighbor')).toEqual([{ address: receiver.address }]);
  });

  test('a peer that closes has left and is not dead, and its port is free again', async () => {
    const world = makeWorld();
    const { seed, sender, receiver } = await pair(world, {}, await freePort());
    const [gone, staying] = [{ address: receiver.address }, { address: sender.address }];
    const events: unknown[] = [];
    sender
      .on('neighbor-lost', (lost) => events.push(lost))
      .on('peer-dead', () => events.push('dead'));
    expect(sender.members()).toMatchObject([staying, gone]);
    await Promise.all([receiver.close(), receiver.close()]);
    await world.runUntil(() => events.length > 0 && seed?.members().length === 1);
    expect(events).toEqual([{ ...gone, reason: 'left' }]);
    expect(sender.members()).toMatchObject([staying]);
    expect(seed?.members()).toEqual([staying]);
    await expect(receiver.publish('late')).rejects.toMatchObject({ code: 'CLOSED' });
    await world.createPeer({ noSeeds: true, port: portOf(receiver) });
  });

  test('events and for await both get every message of a burst, and close ends the loop', async () => {
    const world = makeWorld();
    const { sender, receiver } = await pair(world, { queueSize: 2 });
    const [heard, read] = [textsOf(receiver), [] as string[]];
    const loop = (async () => {
      for await (const { text } of receiver) read.push(text);
    })();
    for (const text of numbers(300)) await sender.publish(text);
    await world.runUntil(() => heard.length === 300);
    await receiver.close();
    await loop;
    expect([heard, read, receiver.droppedMessages]).toEqual([numbers(300), numbers(300), 0]);
  });

  test('of unread messages only the newest are kept, and the others are counted', async () => {
    const world = makeWorld();
    const { sender, receiver } = await pair(world, { queueSize: 3 });
    for (const text of numbers(10)) await sender.publish(text);
    await world.runUntil(() => receiver.droppedMessages === 7);
    await receiver.close();
    const read: string[] = [];
    for await (const { text } of receiver) read.push(text);
    expect(read).toEqual(['7', '8', '9']);
  });

  test('a text that is one byte too long is refused with the numbers', async () => {
    const peer = await makeWorld().createPeer({ noSeeds: true });
    const max = 16 * 1_024 * 1_024;
    const error = await peer.publish(`é${'x'.repeat(max - 1)}`).catch((one) => one);
    expect(error).toBeInstanceOf(PublishError);
    expect(error.code).toBe('TEXT_TOO_LONG');
    expect(error.message).toContain(`${max + 1} bytes, but the limit is 16 MB`);
  });

  test('a second peer on a taken port is refused with the port and what to do', async () => {
    const world = makeWorld();
    const port = portOf(await world.createPeer({ noSeeds: true }));
    const error = await world.createPeer({ noSeeds: true, port }).catch((one) => one);
    expect(error).toBeInstanceOf(ListenError);
    expect(error.code).toBe('ADDRESS_IN_USE');
    expect(error.message).toMatch(new RegExp(`:${port} is in use.*another port with \`port\``));
  });

  test('a signal ends the start or closes the node, and keeps no listener', async () => {
    const world = makeWorld();
    const controller = new AbortController();
    const options = { noSeeds: true, signal: controller.signal };
    const running = await world.createPeer(options);
    const [closed, starting] = [once(running, 'close'), world.createPeer(options)];
    controller.abort('enough');
    await expect(starting).rejects.toMatchObject({ code: 'ABORT_ERR', cause: 'enough' });
    await closed;
    await expect(world.createPeer(options)).rejects.toBeInstanceOf(AbortError);
    expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  });

  test('A3: a peer whose seed is down starts, warns, and registers when the seed is back', async () => {
    const world = makeWorld();
    const first = await world.createSeed({ port: await freePort() });
    await first.close();
    const seeds = [first.address];
    const peer = await world.createPeer({ seeds });
    expect(`${await once(peer, 'warning')}`).toContain('too few seeds answer (0, needed: 1)');
    const listed: unknown[] = [];
    (await world.createSeed({ seeds })).on('peer-listed', (one) => listed.push(one));
    await world.runUntil(() => listed.length > 0);
    expect(listed).toEqual([{ address: peer.address }]);
  });
});
