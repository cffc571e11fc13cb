/** Nodes for tests, real or simulated. They are closed when the test ends. */
import { randomBytes } from 'node:crypto';
import { expect, onTestFinished } from 'vitest';
import { createPeer, createSeed, type Peer, type PeerOptions } from '../src/index.js';
import type { Network } from '../src/testing/index.js';

export type World = Pick<Network, 'createPeer' | 'createSeed' | 'runUntil'>;

export const secret = randomBytes(32).toString('base64url');

function closedAtEnd<N extends { close(): Promise<void> }>(node: N): N {
  onTestFinished(() => node.close());
  return node;
}

export const real: World = {
  createPeer: async (options) => closedAtEnd(await createPeer(options)),
  createSeed: async (options) => closedAtEnd(await createSeed(options)),
  runUntil: (condition) => expect.poll(condition, { timeout: 20_000, interval: 5 }).toBeTruthy(),
};

export const modes: [string, PeerOptions][] = [
  ['seeds', {}],
  ['seeds and tls', { transport: 'tls' }],
  ['mesh', { overlay: 'mesh' }],
  ['mesh and tls', { overlay: 'mesh', transport: 'tls' }],
  ['no seeds', { noSeeds: true }],
  ['udp', { transport: 'udp' }],
];

/** Two peers, by default with the profile `course`. The sender has joined last. */
export async function pair(world: World, given: PeerOptions = {}, receiverPort?: number) {
  const options: PeerOptions = { profile: 'course', ...given };
  const { transport, overlay, noSeeds } = options;
  const hasSeed = transport !== 'udp' && overlay === undefined && noSeeds === undefined;
  const seed = hasSeed ? await world.createSeed({ port: 0, transport }) : undefined;
  const seeds = seed && [seed.address];
  const receiver = await world.createPeer({ ...options, seeds, port: receiverPort });
  const way = seed
    ? { seeds }
    : { [transport === 'udp' ? 'neighbors' : 'connect']: [receiver.address] };
  return { seed, receiver, sender: await world.createPeer({ ...options, ...way }) };
}

/** Grows with each message. */
export function textsOf(peer: Peer): string[] {
  const texts: string[] = [];
  peer.on('message', ({ text }) => texts.push(text));
  return texts;
}

/** Grows with each warning. */
export function warningsOf(peer: Peer): string[] {
  const warnings: string[] = [];
  peer.on('warning', (text) => warnings.push(text));
  return warnings;
}

export function numbers(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `${index}`);
}

export function portOf({ address }: { address: string }): number {
  return Number(address.split(':')[1]);
}
