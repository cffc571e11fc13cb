/**
 * A subscriber gets each message once and in order, or a gap that counts what it missed. Programs
 * use the library with a secret on machines of their own, and publish 5,000 messages a second.
 */
import { join } from 'node:path';
import type { Gap } from '@hearsay/common/api';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { expect, onTestFailed, type TestContext, test } from 'vitest';
import { root } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { type Host, ipAt, Lan, whyNoHosts } from './hosts.js';

const patiently = { timeout: 90_000, interval: 100 };
const script = join(root, 'test/e2e/delivery-member.js');

/** Messages that arrived one after the other, from number `start` up to but not including `end`. */
interface Range {
  readonly start: number;
  readonly end: number;
}

interface Report {
  readonly startedAt: number;
  readonly published: number;
  /** The calls of `publish` that have resolved. */
  readonly accepted: number;
  /** By the process ID of the author, in the order of arrival. */
  readonly received: Readonly<Record<string, readonly (Range | Omit<Gap, 'author'>)[]>>;
  readonly problems: readonly string[];
  readonly members: number;
  readonly lastCommand?: string;
  readonly healing?: { reconnectedAt?: number; completeAt: Record<string, number> };
}

/** One run of delivery-member.js. */
class Member {
  readonly program: Program;

  constructor(
    readonly host: Host,
    readonly number: number,
    readonly rate: number,
    readonly options: object,
  ) {
    this.program = host.start([process.execPath, script, JSON.stringify({ rate, options })]);
  }

  get id(): string {
    return `${this.program.child.pid}`;
  }

  get lastLine(): string {
    const { stdout } = this.program;
    const end = stdout.lastIndexOf('\n');
    return stdout.slice(stdout.lastIndexOf('\n', end - 1) + 1, end);
  }

  /** A member that was killed would otherwise look like one that hangs. */
  get report(): Report {
    const { exit = 0 } = this.program;
    if (exit !== 0) throw new Error(`member ${this.number} has ended with ${exit}`);
    return JSON.parse(this.lastLine);
  }

  historyOf(author: Member) {
    return this.report.received[author.id] ?? [];
  }

  async tell(command: 'stop' | 'time the healing'): Promise<void> {
    this.program.child.stdin?.write(`${command}\n`);
    await expect.poll(() => this.report.lastCommand, patiently).toBe(command);
  }

  async untilPublished(more: number): Promise<void> {
    const count = this.report.published + more;
    await expect.poll(() => this.report.published, patiently).toBeGreaterThanOrEqual(count);
  }

  /** Waits until it has the last message that the author has published so far. */
  async untilCurrentWith(author: Member): Promise<void> {
    const count = Math.max(author.report.published, 1);
    const end = () => (this.historyOf(author).at(-1) as Range | undefined)?.end ?? 0;
    await expect.poll(end, patiently).toBeGreaterThanOrEqual(count);
  }

  /** Checks where its messages begin. It may also have some from before its own start. */
  firstNumberOf(author: Member): number {
    const { start } = (this.historyOf(author)[0] ?? {}) as Range;
    const seconds = (this.report.startedAt - author.report.startedAt) / 1_000;
    const firstOwed = Math.max(0, Math.ceil(seconds * author.rate));
    expect(start, `the first of ${author.number} at ${this.number}`).toBeLessThanOrEqual(firstOwed);
    return start;
  }
}

/** Starts a member for each rate, on the machines 11, 12 and so on. */
async function startCluster(context: TestContext, rates: readonly number[], more: object = {}) {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const connect = rates.map((_, index) => `${ipAt(11 + index)}:7000`);
  const common = { secret: newSecret(), port: 7000, connect, ...more };
  const members = await Promise.all(
    rates.map(async (rate, index) => {
      const number = 11 + index;
      const options = { ...common, name: `member-${number}` };
      return started(new Member(await lan.addHost(number), number, rate, options));
    }),
  );
  await untilTogether(members);
  return { lan, members };
}

async function started(member: Member): Promise<Member> {
  await member.program.printed();
  const { id, number, program } = member;
  onTestFailed(() => console.error(number, id, member.lastLine, program.stderr));
  return member;
}

/** Each subscriber with each other member that publishes. */
function pairsOf(subscribers: readonly Member[], authors = subscribers): [Member, Member][] {
  return subscribers.flatMap((subscriber) =>
    authors
      .filter(({ number, rate }) => number !== subscriber.number && rate > 0)
      .map((author): [Member, Member] => [subscriber, author]),
  );
}

async function untilTogether(members: readonly Member[]): Promise<void> {
  const counts = () => members.map(({ report }) => report.members);
  await expect.poll(counts, patiently).toEqual(members.map(() => members.length));
  await Promise.all(pairsOf(members).map(([member, author]) => member.untilCurrentWith(author)));
}

async function stopPublishing(members: readonly Member[]): Promise<void> {
  await Promise.all(members.map((member) => member.tell('stop')));
  await untilTogether(members);
  for (const member of members) {
    await expect.poll(() => member.report.accepted, patiently).toBe(member.report.published);
    // A publisher rightly names a frozen or cut-off member for which it has waited.
    const stderr = member.program.stderr.replace(/^.*(\[SLOW_READER\]|--trace-warnings).*\n/gm, '');
    expect([member.report.problems, stderr]).toEqual([[], '']);
  }
}

function expectComplete(subscribers: readonly Member[], authors = subscribers): void {
  for (const [subscriber, author] of pairsOf(subscribers, authors)) {
    expect(subscriber.historyOf(author), `${author.number} at ${subscriber.number}`).toEqual([
      { start: subscriber.firstNumberOf(author), end: author.report.published },
    ]);
  }
  for (const { report } of subscribers) {
    // The program files a gap under an address if it has no message from there.
    expect(Object.keys(report.received).filter((key) => key.includes(':'))).toEqual([]);
  }
}

test('a partition of 20 s loses nothing on either side', async (context) => {
  const { lan, members } = await startCluster(context, [5_000, 0, 500, 0]);
  const [near, nearReader, far, farReader] = members as [Member, Member, Member, Member];
  const plugInto = (bridge: string) =>
    lan.hub.sh(`ip link set host13 master ${bridge}; ip link set host14 master ${bridge}`);
  lan.hub.sh('ip link add island up type bridge');
  plugInto('island');
  await near.untilPublished(20 * near.rate);
  for (const member of members)
    await expect.poll(() => member.report.members, patiently).toBe(members.length / 2);
  await Promise.all(members.map((member) => member.tell('time the healing')));
  plugInto('switch');
  const healedAt = Date.now();
  await untilTogether(members);
  await near.untilPublished(near.rate);
  await stopPublishing(members);
  expectComplete(members);

  for (const [subscriber, author] of [
    ...pairsOf([far, farReader], [near]),
    ...pairsOf([near, nearReader], [far]),
  ]) {
    const { reconnectedAt = Number.NaN, completeAt = {} } = subscriber.report.healing ?? {};
    await context.annotate(
      `Member ${subscriber.number} reconnected ${reconnectedAt - healedAt} ms after the healing, ` +
        `and was complete ${Number(completeAt[author.id]) - reconnectedAt} ms later.`,
    );
  }
});

test('a rolling restart of all members loses nothing at those that run', async (context) => {
  const { members } = await startCluster(context, [1_250, 1_250, 1_250, 1_250]);
  const ended: Member[] = [];
  for (const [index, old] of [...members].entries()) {
    const others = members.filter((member) => member !== old);
    expect(await old.program.end('SIGTERM')).toBe(0);
    const { host, number, rate, options } = old;
    members[index] = await started(new Member(host, number, rate, options));
    await untilTogether(members);
    for (const other of others) await other.untilCurrentWith(old);
    expectComplete(others, [old]);
    expect(old.report).toMatchObject({ accepted: old.report.published, problems: [] });
    ended.push(old);
  }
  await stopPublishing(members);
  expectComplete(members);
  // No run has a hole, a repeated message or a gap, whenever its authors started and ended.
  for (const [subscriber, author] of pairsOf([...ended, ...members])) {
    if (subscriber.historyOf(author).length === 0) continue;
    expect(subscriber.historyOf(author), `${author.number} at ${subscriber.number}`).toEqual([
      { start: subscriber.firstNumberOf(author), end: expect.any(Number) },
    ]);
  }
});

test('a subscriber that is frozen until it counts as dead stalls no other, and loses nothing', async (context) => {
  const { members } = await startCluster(context, [5_000, 0, 0]);
  const [author, reader, frozen] = members as [Member, Member, Member];
  frozen.program.child.kill('SIGSTOP');
  await untilTogether([author, reader]);
  frozen.program.child.kill('SIGCONT');
  await untilTogether(members);
  await stopPublishing(members);
  expectComplete(members);
});

test('a subscriber that is frozen beyond the retention learns exactly how many it missed', async (context) => {
  const { members } = await startCluster(context, [0, 0, 5_000], { retentionSize: '2MB' });
  const [reader, frozen, author] = members as [Member, Member, Member];
  frozen.program.child.kill('SIGSTOP');
  // These messages are more than the retention and all buffers on the way can hold.
  await Promise.all([author.untilPublished(40_000), untilTogether([author, reader])]);
  frozen.program.child.kill('SIGCONT');
  await untilTogether(members);
  await stopPublishing(members);
  expectComplete([reader], [author]);

  const history = frozen.historyOf(author);
  expect(history.filter((entry) => 'missed' in entry)).not.toEqual([]);
  let next = frozen.firstNumberOf(author);
  for (const entry of history) {
    if ('missed' in entry) {
      const { missed } = entry;
      expect(entry).toEqual({
        missed,
        exact: true,
        topics: { numbers: missed },
        reason: 'expired',
      });
    } else expect(entry.start, JSON.stringify(history)).toBe(next);
    next = 'missed' in entry ? next + entry.missed : entry.end;
  }
  expect(next).toBe(author.report.published);
});
