/** Members with `--profile lan` in a simulated network, named by their ports. */

import { type PeerValues, peerDefaults } from '@hearsay/peer/settings/options';
import { withPreset } from '@hearsay/peer/settings/presets';
import { addressAt, idAt, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { AgentCluster } from './agent-cluster.js';

export class LanCluster extends AgentCluster {
  private readonly changes = new Map<number, string[]>();
  private runs = 0;

  /**
   * Each run has a new key.
   * @param given options that override the profile.
   * @param neighbors the ports of its fixed neighbors, if it has any.
   */
  join(
    port: number,
    name: string,
    through: number[],
    given: Partial<PeerValues> = {},
    neighbors?: number[],
  ): this {
    this.runs += 1;
    const values = { ...peerDefaults, preset: 'lan', ...given } as const;
    const {
      gossipCount: _,
      neighborsMax: __,
      ...settings
    } = withPreset(values, (key) => key in given);
    const hasKey = given.transport === 'tls';
    this.startWithoutSeeds(port, {
      profile: { version: '1.2.3', name },
      signer: hasKey ? testSigner(given.key ?? `run ${this.runs}`) : undefined,
      connect: through.map(addressAt),
      ...(neighbors && { neighbors: neighbors.map(addressAt) }),
      settings,
    });
    const changes: string[] = [];
    this.changes.set(port, changes);
    this.agent(port).listen((one) => {
      if (!('member' in one)) return;
      const { name: about, previousAddress } = one.member;
      changes.push(`${one.event} ${about}${previousAddress ? ` from ${previousAddress}` : ''}`);
    });
    return this;
  }

  /** Starts the members m1, m2, … and forgets the events of their start. */
  form(count: number, given: Partial<PeerValues> = {}): this {
    for (let port = 1; port <= count; port += 1)
      this.join(port, `m${port}`, port === 1 ? [] : [1], given).wait(50);
    this.wait(10_000);
    for (const changes of this.changes.values()) changes.length = 0;
    return this;
  }

  /** The member events that a peer has told its user, such as `dead m2`. */
  toldAt(port: number): string[] {
    return this.changes.get(port) ?? [];
  }

  /** Each member that a peer lists, such as `m2 alive`. */
  listAt(port: number): string[] {
    return this.agent(port)
      .members()
      .map(({ name, status }) => `${name} ${status}`)
      .sort();
  }

  blockDialsTo(port: number): this {
    this.simulator.firewalled.add(idAt(port));
    return this;
  }
}
