/** The ports of one stage, in random order, and the tester's servers at them. */

import { once } from 'node:events';
import { createServer, type Server, type Socket } from 'node:net';
import type { Random } from '@hearsay/common/random';
import { portState } from '@hearsay/runtime/ports/port-state';
import { RunPorts } from '@hearsay/runtime/ports/run-ports';
import { listSockets } from '@hearsay/runtime/system/socket-table';
import { ip } from './messages.js';

/** A claim for so many nodes has about a hundred ports. */
const blocks = [...'12345678'];
/** A program that connects without end must not use up the tester's files. */
const connectionsMax = 64;

export class StagePorts {
  private readonly claims: RunPorts[] = [];
  private readonly servers: Server[] = [];
  private unused: number[] = [];

  constructor(private readonly random: Random) {}

  /** A port at which even a program without SO_REUSEADDR can listen. */
  async take(): Promise<number> {
    for (;;) {
      const port = this.unused.pop();
      if (port === undefined) await this.claim();
      else if ((await portState({ ip, port })) === 'free') return port;
    }
  }

  /** Two consecutive ports. Every other port is smaller than both, or greater than both. */
  async takePair(): Promise<[number, number]> {
    for (;;) {
      const port = await this.take();
      const next = port + 1;
      if (!this.unused.includes(next)) continue;
      this.unused = this.unused.filter((one) => one !== next);
      if ((await portState({ ip, port: next })) === 'free') return [port, next];
    }
  }

  /** The next ports come from a range that has none of the earlier ones. */
  beginRange(): void {
    this.unused = [];
  }

  async listen(port: number, onConnection: (socket: Socket) => void): Promise<Server> {
    const server = createServer(onConnection).listen(port, ip);
    server.maxConnections = connectionsMax;
    this.servers.push(server);
    await once(server, 'listening');
    return server;
  }

  release(): void {
    for (const server of this.servers) server.close();
    for (const claim of this.claims) claim.release();
  }

  private async claim(): Promise<void> {
    const claim = await RunPorts.claim(blocks, this.random);
    if (!claim.ok) throw new Error(claim.error);
    this.claims.push(claim.value);
    const recent = new Set((await listSockets('tcp')).flatMap((one) => [one.port, one.remotePort]));
    const ports: number[] = [];
    for (const block of blocks) {
      for (let port = claim.value.takePort(block); port; port = claim.value.takePort(block))
        if (!recent.has(port)) ports.push(port);
    }
    this.unused = this.random.shuffle(ports);
  }
}
