/**
 * A peer with a fixed port in a worker of `node:cluster` or pm2. Whatever only one process can have
 * moves with the worker's port: its name, its other ports and its files. A worker that does not
 * have the given port waits for it to become free, and then keeps it open as an entrance.
 *
 * In a shared `dataDir`, a new worker merges the files of ended workers into its own.
 */
import { hash } from 'node:crypto';
import type { Server } from 'node:net';
import { type Address, formatAddress } from '@hearsay/common/address';
import { addressesOf } from '@hearsay/common/node/host-name';
import type { Endpoint } from '@hearsay/common/options/parsers';
import { nameCharactersMax } from '@hearsay/common/options/profile';
import { datagramPortOf, locateCheckedPeer, type Place } from '@hearsay/peer/cli/basic-setup';
import { setUpPeer } from '@hearsay/peer/cli/setup';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import { folderVariable } from '@hearsay/runtime/control/socket-files';
import type { HttpServer } from '@hearsay/runtime/http/serve-http';
import type { Machine } from '@hearsay/runtime/machine';
import { type NodeSetup, releasePorts } from '@hearsay/runtime/node-setup';
import { type Listening, listen } from '@hearsay/runtime/sockets/listen';
import { realTime, type Timer } from '@hearsay/runtime/system/real-time';
import { WorkerLocks } from '@hearsay/runtime/worker-locks';
import { takeWorkerPort } from '@hearsay/runtime/worker-port';
import type { EmbeddedPeerValues } from './node-options.js';

const entrancePollMs = 500;

export interface EntranceParts {
  readonly peer: ServicePeer;
  serve(server: Server): void;
  /** Serves the given port of the option `http`, if there is one. Rejects while it is in use. */
  bindHttp(): Promise<HttpServer> | undefined;
}

export class ClusterWorker {
  /** The distance of this worker's port from the given one. */
  private readonly offset: number;
  private entrance: Server | undefined;
  private httpServer: HttpServer | undefined;
  private timer: Timer | undefined;
  private pollNow: (() => Promise<void>) | undefined;
  private isClosing = false;

  /** Throws a `StartError`. */
  static async create(given: EmbeddedPeerValues, machine: Machine): Promise<ClusterWorker> {
    const place = await locateCheckedPeer(given, machine);
    const { seeds = [], neighbors } = place.contacts;
    const local = [...seeds.flatMap(addressesOf), ...neighbors].filter(
      ({ ip }) => ip === place.listen.ip,
    );
    const servers = [given.http, given.redis].flatMap((one) => (one?.port ? one : []));
    const locks = WorkerLocks.open(place.listen);
    if (locks === undefined) {
      const risk = 'so a restarted one may be ready before it has found the others';
      machine.warn(`the workers have no private folder, ${risk}: name one with ${folderVariable}`);
    }
    const listening = await takeWorkerPort({
      given: place.listen,
      datagramPort: datagramPortOf(given),
      locks,
      isReserved: (port) => local.some((address) => address.port === port),
      isUsable: async (port) => {
        const checks = servers.map((one) => isFree(shifted(one, port - given.port)));
        return !(await Promise.all(checks)).includes(false);
      },
    });
    return new ClusterWorker(given, place, listening, locks);
  }

  private constructor(
    private readonly given: EmbeddedPeerValues,
    private readonly place: Place,
    private readonly listening: Listening,
    private readonly locks: WorkerLocks | undefined,
  ) {
    this.offset = listening.listenAddress.port - given.port;
  }

  /** Throws a `StartError`. */
  async setUp(machine: Machine): Promise<NodeSetup<ServicePeer>> {
    const { listenAddress } = this.listening;
    // A worker that gets the given port must not take itself for the first while others run.
    const ports = new Set((await this.locks?.heldPorts()) ?? [this.given.port]);
    ports.delete(listenAddress.port);
    const siblings = [...ports].map((port) => this.addressAt(port));
    const place = { listen: listenAddress, contacts: { ...this.place.contacts, siblings } };
    return { ...(await setUpPeer(this.values, machine, place)), bound: this.listening };
  }

  get values(): EmbeddedPeerValues {
    const { given, offset } = this;
    if (offset === 0) return given;
    const { name, advertise, http, redis, knownPeers } = given;
    const port = given.port + offset;
    const suffix = `-${port}`;
    return {
      ...given,
      port,
      givenPort: given.port,
      name: name && shortened(name, nameCharactersMax - suffix.length) + suffix,
      advertise: advertise && this.addressAt(port),
      http: http && shifted(http, offset),
      redis: redis && shifted(redis, offset),
      knownPeers: knownPeers && knownPeers + suffix,
    };
  }

  keepEntranceOpen(parts: EntranceParts): void {
    if (this.offset === 0 || this.isClosing) return;
    const poll = async () => {
      realTime.clearTimeout(this.timer);
      this.pollNow = undefined;
      if (!(await this.openEntrance(parts))) this.keepEntranceOpen(parts);
    };
    this.pollNow = poll;
    this.timer = realTime.setTimeout(poll, entrancePollMs).unref();
  }

  /** The neighbor may have had the given port, or the entrance. */
  neighborLost(): void {
    if (!this.isClosing) void this.pollNow?.();
  }

  /** @returns whether this worker now has the given ports. */
  private async openEntrance({ peer, serve, bindHttp }: EntranceParts): Promise<boolean> {
    if (this.entrance === undefined) {
      const formerId = formatAddress(this.addressAt(this.given.port));
      // A fast probe recognizes the death of the former worker by its port's refusals.
      if (this.given.detect === 'fast' && peer.neighbors.has(formerId)) return false;
      const bound = await listen([this.place.listen]);
      if (!bound.ok) return false;
      this.entrance = bound.value.server;
      if (!this.isClosing) this.locks?.take(this.given.port);
      serve(this.entrance);
    }
    // The former worker frees this port a little later.
    const binding = this.isClosing ? undefined : bindHttp();
    this.httpServer = await binding?.catch(() => undefined);
    if (this.isClosing) this.closeEntrance();
    return binding === undefined || this.httpServer !== undefined;
  }

  /** Closing can take seconds, during which another worker should have the entrance. */
  closeEntrance(): void {
    this.isClosing = true;
    realTime.clearTimeout(this.timer);
    this.httpServer?.close();
    this.entrance?.close();
  }

  close(): void {
    this.closeEntrance();
    releasePorts(this.listening);
    this.locks?.release();
  }

  /** The address under which the other members know the worker that listens on a port. */
  private addressAt(port: number): Address {
    const { ip, port: first } = this.given.advertise ?? this.place.listen;
    return { ip, port: first + port - this.given.port };
  }
}

function shifted(endpoint: Endpoint, offset: number): Endpoint {
  return { ...endpoint, port: endpoint.port && endpoint.port + offset };
}

/** Other problems than a used port are left to the start, which names them. */
async function isFree({ host = '127.0.0.1', port }: Endpoint): Promise<boolean> {
  const bound = await listen([{ ip: host, port }]);
  if (bound.ok) releasePorts(bound.value);
  return bound.ok || bound.error.every(({ code }) => code !== 'EADDRINUSE');
}

/** Long names may differ only at their end, so a hash replaces what is cut off. */
function shortened(name: string, lengthMax: number): string {
  if (name.length <= lengthMax) return name;
  return `${name.slice(0, lengthMax - 9)}-${hash('sha256', name).slice(0, 8)}`;
}
