/**
 * Random networks that use the agent while packets are lost and peers crash, stop and split.
 *
 * @module-tag slow
 */

import type { AskResult } from '@hearsay/common/api';
import { Random } from '@hearsay/common/random';
import type { AgentEvent } from '@hearsay/service/types';
import { recordsOf, TestCluster } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { patternBytes } from '../helpers/agent-cluster.js';

const runCount = Number(process.env.HEARSAY_AGENT_RUNS ?? 6);

test.each(Array.from({ length: runCount }, (_, n) => n + 1))(
  'run %d: afterwards all agree on the members, have each message once, and answer',
  (rng) => {
    const random = new Random(rng);
    const peer = { forwardsOnly: true, livenessIntervalMs: 3_000, statusIntervalMs: 60_000 };
    const cluster = new TestCluster({ rng, peer, latencyMs: 1 + random.below(30) }).startSeeds();
    const { simulator } = cluster;
    const peers = cluster.startPeers(6 + random.below(8)).map((process, at) => {
      const events: AgentEvent[] = [];
      return { process, agent: process.node.agent, events, isSubscriber: at % 2 === 0 };
    });
    simulator.run({ forMs: 5_000 });
    for (const { agent, events, isSubscriber } of peers) {
      agent.listen((event) => events.push(event));
      if (isSubscriber) agent.subscribe('t');
    }
    simulator.run({ forMs: 10_000 });
    simulator.options.loss = random.below(3) / 10;
    const [victim, sleeper, ...others] = random.shuffle(peers);
    const side = others.slice(0, 1 + random.below(3));
    const sizes: number[] = [];
    for (let step = 0; step < 12; step += 1) {
      const { agent } = others[random.below(others.length)] as (typeof peers)[number];
      const size = step % 2 === 0 ? 10 + step : 40_000 + step;
      sizes.push(size);
      const content = step % 2 === 0 ? 'x'.repeat(size) : patternBytes(size);
      agent.publish(content, { topic: 't' }, ({ ok }) => expect(ok).toBe(true));
      agent.setTags({ step: String(step) });
      simulator.run({ forMs: random.below(100) });
      if (step === 1) victim?.process.kill(rng % 2 === 0 ? 'silent' : 'reset');
      if (step === 3) sleeper?.process.suspend();
      if (step === 5) {
        const rest = peers.filter((one) => !side.includes(one));
        simulator.cut(
          side.map(({ process }) => process),
          rest.map(({ process }) => process),
        );
      }
      if (step === 8) sleeper?.process.resume();
      simulator.run({ forMs: random.below(6_000) });
    }
    simulator.heal();
    simulator.options.loss = 0;
    simulator.run({ forMs: 200_000 });

    const alive = peers.filter((one) => one !== victim);
    const viewOf = ({ agent }: (typeof peers)[number]) =>
      agent
        .members()
        .map(({ address, status, tags }) => `${address} ${status} ${tags.step}`)
        .sort();
    const truth = peers.map((one) => {
      const [self] = one.agent.members();
      return `${self?.address} ${one === victim ? 'dead' : 'alive'} ${self?.tags.step}`;
    });
    for (const one of alive) {
      expect(viewOf(one)).toEqual(truth.sort());
      const received = one.events.flatMap((event) =>
        event.event === 'message' ? (event.message.data ?? event.message.text).length : [],
      );
      expect(received.sort()).toEqual(one.isSubscriber ? sizes.sort() : []);
      expect(recordsOf(one.process, 'shut-out')).toEqual([]);
    }
    let result: AskResult | undefined;
    sleeper?.agent.ask('ping', {}, (ended) => (result = ended.ok ? ended.value : undefined));
    simulator.run({ forMs: 1_000 });
    expect(result).toMatchObject({ answers: { length: alive.length }, dead: { length: 1 } });
  },
);
