/**
 * A peer with a fixed port in a worker of `node:cluster` or pm2. Whatever only one process can have
 * moves with the worker's port: its name, its other ports and its files. A worker that does not
 * have the given port waits for it to become free, and then keeps it open as an entrance.
 */
import type { Server } from 'node:net';
import { type Address, formatAddress } from '@hearsay/common/address';
import { addressesOf } from '@hearsay/common/node/host-name';
import { nameCharactersMax } from '@hearsay/common/options/profile';
import { datagramPortOf, locateCheckedPeer, type Place } from '@hearsay/peer/cli/basic-setup';
import { setUpPeer } from '@hearsay/peer/cli/setup';
import type { ServicePeer } from '@hearsay/peer/with-service/service-peer';
import type { HttpServer } from '@hearsay/runtime/http/serve-http';
import type { Machine } from '@hearsay/runtime/machine';
import type { NodeSetup } from '@hearsay/runtime/node-setup';
import { listen } from '@hearsay/runtime/sockets/listen';
import { takeWorkerPort, type WorkerPort } from '@hearsay/runtime/worker-port';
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
  readonly offset: number;
  private entrance: Server | undefined;
  private httpServer: HttpServer | undefined;
  private timer: NodeJS.Timeout | undefined;
  private pollNow: (() => Promise<void>) | undefined;
  private isClosed = false;

  /** Throws a `StartError`. */
  static async create(given: EmbeddedPeerValues, machine: Machine): Promise<ClusterWorker> {
    const place = await locateCheckedPeer(given, machine);
    const { seeds = [], neighbors } = place.contacts;
    const local = [...seeds.flatMap(addressesOf), ...neighbors].filter(
      ({ ip }) => ip === place.listen.ip,
    );
    const isReserved = (port: number) => local.some((address) => address.port === port);
    const port = await takeWorkerPort(place.listen, datagramPortOf(given), isReserved, machine);
    return new ClusterWorker(given, place, port);
  }

  private constructor(
    private readonly given: EmbeddedPeerValues,
    private readonly place: Place,
    private readonly port: WorkerPort,
  ) {
    this.offset = port.listening.listenAddress.port - given.port;
  }

  /** Throws a `StartError`. */
  async setUp(machine: Machine): Promise<NodeSetup<ServicePeer>> {
    const { listening, siblings } = this.port;
    const ports = new Set(this.offset === 0 ? siblings : [this.given.port, ...siblings]);
    const place = {
      listen: listening.listenAddress,
      contacts: { ...this.place.contacts, siblings: [...ports].map((one) => this.addressAt(one)) },
    };
    return { ...(await setUpPeer(this.values, machine, place)), bound: listening };
  }

  get values(): EmbeddedPeerValues {
    const { given, offset } = this;
    if (offset === 0) return given;
    const { name, advertise, http, knownPeers } = given;
    const port = given.port + offset;
    const suffix = `-${port}`;
    return {
      ...given,
      port,
      givenPort: given.port,
      name: name && name.slice(0, nameCharactersMax - suffix.length) + suffix,
      advertise: advertise && this.addressAt(port),
      http: http && { ...http, port: http.port && http.port + offset },
      knownPeers: knownPeers && knownPeers + suffix,
    };
  }

  keepEntranceOpen(parts: EntranceParts): void {
    if (this.offset === 0 || this.isClosed) return;
    const poll = async () => {
      clearTimeout(this.timer);
      this.pollNow = undefined;
      if (!(await this.openEntrance(parts))) this.keepEntranceOpen(parts);
    };
    this.pollNow = poll;
    this.timer = setTimeout(poll, entrancePollMs).unref();
  }

  /** The neighbor may have had the given port, or the entrance. */
  neighborLost(): void {
    if (!this.isClosed) void this.pollNow?.();
  }

  /** @returns whether this worker now has the given ports. */
  private async openEntrance({ peer, serve, bindHttp }: EntranceParts): Promise<boolean> {
    if (peer.agent.isClosing) return true;
    if (this.entrance === undefined) {
      const formerId = formatAddress(this.addressAt(this.given.port));
      // A fast probe recognizes the death of the former worker by its port's refusals.
      if (this.given.detect === 'fast' && peer.neighbors.has(formerId)) return false;
      const bound = await listen([this.place.listen]);
      if (!bound.ok) return false;
      this.entrance = bound.value.server;
      serve(this.entrance);
    }
    // The former worker frees this port a little later.
    const binding = this.isClosed ? undefined : bindHttp();
    this.httpServer = await binding?.catch(() => undefined);
    if (this.isClosed) this.close();
    return binding === undefined || this.httpServer !== undefined;
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
    // A new worker that gets the given port must find the HTTP port free.
    this.httpServer?.close();
    this.entrance?.close();
    this.port.release();
  }

  /** The address under which the other members know the worker that listens on a port. */
  private addressAt(port: number): Address {
    const { ip, port: first } = this.given.advertise ?? this.place.listen;
    return { ip, port: first + port - this.given.port };
  }
}
