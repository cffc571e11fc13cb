/**
 * Runs a network of the reference submission for tests: real processes in a copy of its folder,
 * with short intervals. Their log files show what happened.
 */

import type { ChildProcess } from 'node:child_process';
import { cpSync, existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { resolveInterpreter } from '@hearsay/grader/program/sandbox/environment';
import { scratchFolder } from '../../../../../test/kit/folders.js';
import { freePort } from '../../../../../test/kit/ports.js';
import { Program } from '../../../../../test/kit/programs.js';
import { until } from '../../../../../test/kit/until.js';

export const referenceFolder = fileURLToPath(
  new URL('../../../../lab/reference/', import.meta.url),
);

const ip = '127.0.0.1';
const quickFlags = [
  '--gossip-interval',
  '0.3',
  '--liveness-interval',
  '1.5',
  '--gossip-count',
  '0',
];

/** Some seeds and peers, identified by their ports. */
export class ReferenceNetwork {
  readonly folder = scratchFolder();
  readonly seeds: number[] = [];
  readonly peers: number[] = [];
  private readonly nodes = new Map<number, Program>();
  private readonly nodeEnds: (() => unknown)[] = [];

  /** Starts all nodes, the peers when the seeds listen. */
  static async start(seeds: number, peers: number): Promise<ReferenceNetwork> {
    const network = new ReferenceNetwork();
    cpSync(referenceFolder, network.folder, { recursive: true });
    while (network.seeds.length < seeds) network.seeds.push(await freePort());
    while (network.peers.length < peers) network.peers.push(await freePort());
    const config = network.seeds.map((seed) => `${ip}:${seed}\n`).join('');
    writeFileSync(join(network.folder, 'config.txt'), config);
    await Promise.all(network.seeds.map((seed) => network.run('seed', seed)));
    for (const peer of network.peers) await network.run('peer', peer);
    return network;
  }

  /** Starts or restarts a node; resolves when it listens. */
  async run(script: 'seed' | 'peer', port: number): Promise<void> {
    const flags = ['--port', String(port), ...(script === 'peer' ? quickFlags : [])];
    const begun = this.linesOf(port).length;
    const python = await resolveInterpreter('python3', referenceFolder);
    const node = new Program([python, `${script}.py`, ...flags], {
      cwd: this.folder,
      variables: { PYTHONDONTWRITEBYTECODE: '1' },
      cleanUp: (end) => this.nodeEnds.push(end),
    });
    this.nodes.set(port, node);
    await until(`${port} listens`, () => this.linesOf(port).length > begun);
  }

  child(port: number): ChildProcess {
    return (this.nodes.get(port) as Program).child;
  }

  /** The lines of a node's log. */
  linesOf(port: number): string[] {
    const files = ['seed', 'peer'].map((role) => join(this.folder, `${role}log_${port}.txt`));
    const file = files.find(existsSync);
    return file === undefined ? [] : readFileSync(file, 'utf8').split('\n').slice(0, -1);
  }

  /** The number of its lines that contain all of these texts. */
  count(port: number, ...texts: string[]): number {
    return this.linesOf(port).filter((line) => texts.every((text) => line.includes(text))).length;
  }

  /** Ends all processes, also suspended ones, and resolves when they have exited. */
  async end(): Promise<void> {
    await Promise.all(this.nodeEnds.map((end) => end()));
  }
}
