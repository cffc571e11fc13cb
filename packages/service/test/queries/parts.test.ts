/** Long requests and answers travel in parts, on any route. */
import type { Answer } from '@hearsay/common/api';
import type { Result } from '@hearsay/common/result';
import type { AgentError, Target } from '@hearsay/service/types';
import { frameOf } from '@hearsay/service/wire/stream-message';
import { idAt, recordsOf } from '@hearsay/simulator/testing/test-cluster';
import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';
import { AgentCluster, patternBytes } from '../helpers/agent-cluster.js';
import { LanCluster } from '../helpers/lan-cluster.js';

const slow = { tags: 'slow' };
const content = Buffer.from(patternBytes(1_000_000));
const { requestPartBytes } = SERVICE_LIMITS;

/** The peer at the port echoes bytes. */
function echoing(cluster: AgentCluster, port: number) {
  const asked: number[] = [];
  cluster.agent(port).respond(({ data = Buffer.of() }, reply) => {
    asked.push(data.length);
    reply({ text: '', data });
    return true;
  });
  /** @returns whether the content has come back, or else the error. */
  const echo = (to: Target = idAt(port)) => {
    const outcome = cluster.finish<Result<Answer, AgentError>>((done) =>
      cluster.agent(1).request(to, content, { timeoutMs: 20_000 }, done),
    );
    if (!outcome.ok) return outcome.error.code;
    return outcome.value.error ?? content.equals(outcome.value.data as Buffer);
  };
  return { asked, echo };
}

test.each(['tcp', 'tls', 'udp'] as const)(
  'they reach a member that is no neighbor over %s',
  slow,
  (transport) => {
    const { asked, echo } = echoing(new AgentCluster({ transport }).line({ name: 'a' }, {}, {}), 3);
    expect([echo(), asked]).toEqual([true, [content.length]]);
  },
);

test.each([
  ['a neighbor', 2],
  ['a member that is no neighbor', 3],
  ['the peer itself', 1],
])('both sides may overwrite their bytes at once when asking %s', slow, (_, port) => {
  const cluster = new AgentCluster().line({ name: 'a' }, {}, {});
  const sizes = [10, 16_384, 16_385, requestPartBytes + 1, 300_000, SERVICE_LIMITS.requestBytesMax];
  cluster.agent(port).respond(({ data = Buffer.of() }, reply) => {
    reply({ text: '', data });
    data.fill(0);
    return true;
  });
  // The second round gets the memory of the frames of the first one.
  for (const round of [1, 2]) {
    const intact: boolean[] = [];
    for (const [n, size] of sizes.entries()) {
      const expected = Buffer.alloc(size, `round ${round}, request ${n}`);
      const given = Buffer.from(expected);
      cluster.agent(1).request(idAt(port), given, { timeoutMs: 20_000 }, (outcome) => {
        intact[n] = outcome.ok && expected.equals(outcome.value.data ?? Buffer.of());
      });
      given.fill(0);
    }
    cluster.finish((done) => cluster.agent(1).request(idAt(port), 'last', {}, done));
    cluster.wait(800);
    expect(intact).toEqual(sizes.map(() => true));
  }
});

test('bytes that wait for a connection and then take a detour may be overwritten too', slow, () => {
  const cluster = new AgentCluster().line({ name: 'a' }, {}, {});
  cluster.agent(3).respond(({ data = Buffer.of() }, reply) => {
    reply({ text: '', data });
    data.fill(0);
    return true;
  });
  cluster.cut([1], [3]);
  expect(echoing(cluster, 3).echo()).toBe(true);
});

test.each([0, 12_000])(
  'they get around a link that was cut %i ms ago, and run once',
  slow,
  (ageMs) => {
    const cluster = new LanCluster().form(4, { transport: 'tls', secretFile: 'secret' });
    const { asked, echo } = echoing(cluster, 2);
    cluster.cut([1], [2]).wait(ageMs);
    expect(echo()).toBe(true);
    cluster.simulator.heal();
    cluster.wait(25_000);
    expect([asked, cluster.sharesAt(2).responding.bytes]).toEqual([[content.length], 0]);
  },
);

test('they stay on slow links, and take only the time that these need', slow, () => {
  const cluster = new LanCluster().form(4, { transport: 'tls', secretFile: 'secret' });
  const [ports, bytesPerSecond] = [[2, 3, 4], 500_000];
  cluster.simulator.narrow(cluster.peerAt(1), bytesPerSecond);
  const timeoutMs = (2.1 * 1_000 * ports.length * content.length) / bytesPerSecond;
  const outcomes: boolean[] = [];
  const lines = cluster.tapLines();
  for (const port of ports) {
    echoing(cluster, port);
    cluster.agent(1).request(idAt(port), content, { timeoutMs }, ({ ok }) => outcomes.push(ok));
  }
  cluster.wait(timeoutMs);
  expect(outcomes).toEqual([true, true, true]);
  expect(lines.some((line) => line.includes('"type":"detour"'))).toBe(false);
});

test('long requests that fill the memory leave room for their answers', slow, () => {
  const cluster = new LanCluster().form(2);
  const replies: (() => void)[] = [];
  cluster
    .agent(2)
    .respond((_, reply) => replies.push(() => reply({ text: '', data: content })) > 0);
  cluster.sharesAt(1).requests.bytesMax = 5_000_000;
  const outcomes = new Set<string>();
  for (let n = 0; n < 30; n += 1) {
    cluster.agent(1).request(idAt(2), content.subarray(0, 200_000), {}, (outcome) => {
      outcomes.add(outcome.ok ? (outcome.value.error ?? 'answered') : outcome.error.code);
    });
    cluster.wait(50);
  }
  replies[0]?.();
  cluster.wait(500);
  expect([...outcomes]).toEqual(['TOO_MANY_MESSAGES', 'answered']);
});

test(
  'a member without memory for a request declines it, so another of its role gets it',
  slow,
  () => {
    const cluster = new LanCluster().form(3);
    const [full, roomy] = [echoing(cluster, 2), echoing(cluster, 3)];
    for (const port of [2, 3]) cluster.agent(port).setTags({ role: 'worker' });
    cluster.wait(100).sharesAt(2).responding.bytesMax = 500_000;
    expect(full.echo()).toBe('too many requests at once');
    for (const _ of [1, 2]) expect(full.echo({ tags: { role: 'worker' } })).toBe(true);
    expect([full.asked.length, roomy.asked.length]).toEqual([0, 2]);
  },
);

test(
  'a request to a role goes to another member if a distant one refuses the connection',
  slow,
  () => {
    const worker = { tags: { role: 'worker' } };
    const cluster = new AgentCluster().line({ name: 'a' }, worker, worker).wait(1_000);
    const { echo } = echoing(cluster, 2);
    cluster.peerAt(3).kill();
    expect([echo(worker), echo(worker)]).toEqual([true, true]);
  },
);

/** Sends parts of one request. The bytes of each part are its index. */
function sendParts(...parts: [part: unknown[], bytes: number][]) {
  const cluster = new LanCluster().form(2, { logEvents: 'all' });
  const { asked } = echoing(cluster, 2);
  const runs = [1, cluster.serviceAt(2).context.run];
  const received: Uint8Array[] = [];
  cluster
    .agent(2)
    .listen((one) => one.event === 'query' && received.push(one.query.data as Buffer));
  for (const [part, bytes] of parts) {
    const items = [['request', '0'.repeat(16), bytes, 1, 3_000, { part }]];
    const frame = frameOf(
      { type: 'direct', runs, items } as never,
      Buffer.alloc(bytes, Number(part[0])),
    );
    for (const link of cluster.serviceAt(1).links.open.values()) link.forward(frame);
    cluster.wait(50);
  }
  return { cluster, asked, received };
}

test.each<[unknown[], number]>([
  [[0, 2 * requestPartBytes, 'bytes'], 5],
  [[1, 5, 'bytes'], 5],
  [[0, SERVICE_LIMITS.requestBytesMax + 1, 'bytes'], requestPartBytes],
  [[0, 5, 'hex'], 5],
])('the malformed part %j is dropped', (part, bytes) => {
  const { cluster, asked } = sendParts([part, bytes]);
  expect([recordsOf(cluster.peerAt(2), 'dropped').length, asked]).toEqual([1, []]);
});

test('the parts of a request that stays incomplete are freed after its timeout', () => {
  const { cluster } = sendParts([[0, 2 * requestPartBytes, 'bytes'], requestPartBytes]);
  expect(cluster.sharesAt(2).responding.bytes).toBeGreaterThan(requestPartBytes);
  expect(cluster.wait(4_100).sharesAt(2).responding.bytes).toBe(0);
});

test('parts that come twice and out of order make one request', () => {
  const sizes = [requestPartBytes, requestPartBytes, 5];
  const partAt = (index: number): [unknown[], number] => [
    [index, 2 * requestPartBytes + 5, 'bytes'],
    sizes[index] as number,
  ];
  const { received } = sendParts(...[2, 2, 1, 1, 0, 0, 1, 2].map(partAt));
  const whole = Buffer.concat(sizes.map((size, index) => Buffer.alloc(size, index)));
  expect(received.map((one) => whole.equals(one))).toEqual([true]);
});

test("a member that lacks the asker's record still declines, and answers at length", slow, () => {
  const cluster = new LanCluster().form(3);
  const tags = { role: 'worker' };
  const { echo } = echoing(cluster, 3);
  for (const port of [2, 3]) cluster.agent(port).setTags(tags);
  cluster.wait(100);
  for (const port of [2, 3]) cluster.memberListAt(port).entries.delete(idAt(1));
  expect([echo({ tags }), echo({ tags })]).toEqual([true, true]);
});
