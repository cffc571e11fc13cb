/**
 * A cluster of six machines that all run the command line of the production guide. It starts,
 * moves, changes its secret, splits and heals, while outsiders keep trying to join and to publish.
 * A shared map must survive all of that.
 * The environment variable RNG chooses another random order.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { MemberInfo } from '@hearsay/common/api';
import { Random } from '@hearsay/common/random';
import { socketPath } from '@hearsay/runtime/control/socket-files';
import { newSecret } from '@hearsay/runtime/keys/secrets';
import { ControlClient } from '@hearsay/service/cli/control-client';
import type { AgentEvent } from '@hearsay/service/types';
import { expect, onTestFailed, onTestFinished, test, vi } from 'vitest';
import { skipFor } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { Markdown } from '../markdown.js';
import { type Host, hearsay, ipAt, Lan, whyNoHosts } from './hosts.js';

const [commandLine = ''] = new Markdown('docs/guides/production.md').blocks
  .flatMap(({ lines }) => lines)
  .filter((line) => line.startsWith('hearsay peer '));
const openLine = commandLine.replace(/ --secret-file \S+/, ' --open');
const names = ['web-1', 'web-2', 'web-3', 'web-4', 'web-5', 'web-6'];
const handler = 'message:deploy=echo "$HEARSAY_MESSAGE_TEXT" >> handled';
const patiently = { timeout: 90_000, interval: 150 };

/** One run of a peer, on a machine of its own. */
class Run {
  readonly program: Program;
  readonly events: AgentEvent[] = [];
  control!: ControlClient;

  constructor(
    readonly name: string,
    readonly number: number,
    readonly host: Host,
    line: string,
    secrets: readonly string[],
  ) {
    // Hiding /run also hides the target of /etc/resolv.conf on machines with systemd-resolved.
    host.sh(`
      cp /etc/resolv.conf .; mkdir secrets; mount -t tmpfs tmpfs /run
      [ -e /etc/resolv.conf ] || install -D resolv.conf "$(readlink -m /etc/resolv.conf)"
      mkdir /run/secrets; mount --bind secrets /run/secrets`);
    this.writeSecrets(secrets);
    this.program = host.start([...hearsay, ...line.split(' ').slice(1)], {
      HEARSAY_NAME: name,
      HEARSAY_TOPIC: 'news',
      HEARSAY_LOG_FORMAT: 'json',
      // A handler also runs for its own peer's messages, and the outsiders publish many.
      ...(names.includes(name) && { HEARSAY_ON: handler }),
    });
  }

  get address(): string {
    return `${ipAt(this.number)}:7000`;
  }

  /** The texts for which its handler has run. */
  get handled(): string[] {
    const path = join(this.host.folder, 'handled');
    return existsSync(path) ? readFileSync(path, 'utf8').trim().split('\n') : [];
  }

  /** The texts that it has received from other peers. */
  get received(): string[] {
    return this.events.flatMap((one) =>
      one.event === 'message' && one.message.author !== this.address ? one.message.text : [],
    );
  }

  get refusedIps(): string[] {
    return this.program.records('not-admitted').map(({ from }) => `${from}`.replace(/:\d+$/, ''));
  }

  writeSecrets(secrets: readonly string[]): void {
    writeFileSync(join(this.host.folder, 'secrets/hearsay'), secrets.join('\n'), { mode: 0o600 });
  }

  async monitor(): Promise<void> {
    const path = socketPath(this.host.folder, { listen: { ip: ipAt(this.number), port: 7000 } });
    await vi.waitFor(() => {
      this.control = new ControlClient(path, this.address, patiently.timeout);
      return this.control.greeting;
    }, patiently);
    onTestFinished(() => this.control.close());
    await this.control.monitor((event) => this.events.push(event));
  }

  /** The change that it has logged last for a name. */
  lastChangeOf(name: string): unknown {
    return this.program.records('member').findLast((record) => record.name === name)?.change;
  }
}

class Cluster {
  readonly runs: Run[] = [];
  readonly outsiders: Run[] = [];
  /** The newest run of each name. */
  private readonly newest = new Map<string, Run>();
  private lastNumber = 10;

  constructor(
    readonly lan: Lan,
    readonly random: Random,
  ) {}

  /** In random order. */
  get members(): Run[] {
    return this.random.shuffle([...this.newest.values()]);
  }

  /** Starts a member at an IP that was never used. The name server does not know that IP yet. */
  async startMember(name: string, secret: string): Promise<Run> {
    const run = await this.start(name, commandLine, [secret]);
    this.newest.set(name, run);
    return run;
  }

  async startOutsider(name: string, line: string, ...secrets: string[]): Promise<void> {
    this.outsiders.push(await this.start(name, line, secrets));
  }

  /** The name also lists the outsiders, so that connections are tried in both directions. */
  updateRecords(outsiders = this.outsiders): void {
    const listed = this.random.shuffle([...this.members, ...outsiders]);
    this.lan.point('web', ...listed.map(({ number }) => number));
  }

  /** Repeats a check until it passes. The outsiders publish before each attempt. */
  until(check: () => unknown): Promise<unknown> {
    return vi.waitFor(async () => {
      for (const { name, control } of this.outsiders)
        await control.publish(`from ${name}`, { topic: 'deploy' });
      await check();
    }, patiently);
  }

  /** Waits until each of these members lists all of them as alive, and no other member. */
  async untilTogether(group = this.members): Promise<void> {
    const expected = group.map(({ name, address }) => `${name} ${address} alive`).sort();
    const isPresent = ({ status }: MemberInfo) => status === 'alive' || status === 'suspect';
    await this.until(async () => {
      for (const run of group) {
        const present = (await run.control.members()).filter(isPresent);
        const rows = present.map(({ name, address, status }) => `${name} ${address} ${status}`);
        expect(rows.sort(), `the list of ${run.name}`).toEqual(expected);
        for (const { name } of group.filter((other) => other !== run)) {
          const what = `what ${run.name} has logged last about ${name}`;
          expect(run.lastChangeOf(name), what).toMatch(/^(join|update)$/);
        }
      }
    });
  }

  private async start(name: string, line: string, secrets: readonly string[]): Promise<Run> {
    this.lastNumber += 1;
    const host = await this.lan.addHost(this.lastNumber);
    const run = new Run(name, this.lastNumber, host, line, secrets);
    this.runs.push(run);
    await run.monitor();
    return run;
  }
}

/**
 * The first half starts before the name exists, and each later member before its own record. The
 * outsiders are listed last, because a new cluster waits for a contact that may have the maps.
 */
async function startInRandomOrder(cluster: Cluster, secret: string): Promise<void> {
  for (const [index, name] of cluster.random.shuffle(names).entries()) {
    const { program } = await cluster.startMember(name, secret);
    if (index >= names.length / 2) cluster.updateRecords([]);
    else await cluster.until(() => expect(program.records('name-unresolved')).not.toEqual([]));
  }
  await cluster.untilTogether();
}

/** Each way of ending is tried twice: the new run starts at once, or after all know of the end. */
async function moveEveryMember(cluster: Cluster, secret: string): Promise<void> {
  const endings = (['SIGTERM', 'SIGKILL', 'host gone'] as const).flatMap((how) =>
    [true, false].map((isNoticed) => ({ how, isNoticed })),
  );
  const { members } = cluster;
  for (const [index, { how, isNoticed }] of cluster.random.shuffle(endings).entries()) {
    const old = members[index] as Run;
    // Without its cable, the machine cannot even close its connections.
    if (how === 'host gone') cluster.lan.hub.sh(`ip link delete host${old.number}`);
    const exitCode = await old.program.end(how === 'SIGTERM' ? how : 'SIGKILL');
    expect(exitCode).toBe(how === 'SIGTERM' ? 0 : 'SIGKILL');
    const witnesses = isNoticed ? cluster.members.filter((run) => run !== old) : [];
    await cluster.until(() => {
      for (const run of witnesses) {
        const what = `${old.name} after ${how}, as ${run.name} sees it`;
        expect(run.lastChangeOf(old.name), what).toBe(how === 'SIGTERM' ? 'left' : 'dead');
      }
    });
    await cluster.startMember(old.name, secret);
    cluster.updateRecords();
    await cluster.untilTogether();
  }
}

/** Changes one file at a time, while all members publish. */
async function rotateSecret(cluster: Cluster, oldSecret: string, secret: string): Promise<void> {
  const published: { author: Run; text: string }[] = [];
  for (const secrets of [[oldSecret, secret], [secret]]) {
    for (const run of cluster.members) {
      run.writeSecrets(secrets);
      await cluster.until(async () => {
        for (const author of cluster.members) {
          const text = `news ${published.length}`;
          published.push({ author, text });
          await author.control.publish(text, { topic: 'news' });
        }
        expect(run.program.records('trust-changed').at(-1)?.trusted).toBe(secrets.length);
      });
    }
  }
  await cluster.until(() => {
    for (const run of cluster.members) {
      const expected = published.flatMap(({ author, text }) => (author === run ? [] : text));
      expect(run.received.sort(), `the messages at ${run.name}`).toEqual(expected.sort());
    }
  });
  await cluster.untilTogether();
  const ips = cluster.members.map(({ number }) => ipAt(number));
  for (const { name, refusedIps } of cluster.members) {
    expect(
      ips.filter((ip) => refusedIps.includes(ip)),
      `members that ${name} refused`,
    ).toEqual([]);
  }
}

/** Waits until each of these members has exactly these keys in the map `m`. */
function untilKeys(cluster: Cluster, group: readonly Run[], keys: readonly string[]) {
  return cluster.until(async () => {
    for (const { name, control } of group) {
      const entries: { key: string }[] = await control.request('mapList', { map: 'm' });
      expect(
        entries.map(({ key }) => key),
        `the keys at ${name}`,
      ).toEqual(keys.toSorted());
    }
  });
}

async function setKey(run: Run | undefined, key: string, ephemeral = false): Promise<void> {
  await run?.control.request('mapSet', { map: 'm', key, value: 1, ephemeral });
}

/** The half that is moved to another switch loses the name server too. */
async function splitAndHeal(cluster: Cluster): Promise<void> {
  const { members, lan } = cluster;
  const [near, far] = [members.slice(0, 3), members.slice(3)] as [Run[], Run[]];
  const plugInto = (bridge: string) =>
    lan.hub.sh(far.map(({ number }) => `ip link set host${number} master ${bridge}`).join('\n'));
  const outsidersReads = Promise.allSettled(
    cluster.outsiders.map(({ control }) => control.request('mapList', { map: 'm' })),
  );
  const namesOf = (group: Run[]) => group.map(({ name }) => name);
  for (const run of members) await setKey(run, run.name, true);
  // The key `early` has outlived every process that had it at first.
  await untilKeys(cluster, members, ['early', ...names]);
  lan.hub.sh('ip link add island up type bridge');
  plugInto('island');
  await cluster.untilTogether(near);
  await cluster.untilTogether(far);
  await near[0]?.control.request('mapDelete', { map: 'm', key: 'early' });
  await setKey(far[0], 'far');
  await untilKeys(cluster, near, namesOf(near));
  await untilKeys(cluster, far, ['early', 'far', ...namesOf(far)]);
  plugInto('switch');
  await cluster.untilTogether();
  await untilKeys(cluster, members, ['far', ...names]);
  for (const result of await outsidersReads)
    expect(result).toMatchObject({ reason: { code: 'TIMEOUT' } });
}

async function expectOutsidersGotNothing(cluster: Cluster): Promise<void> {
  const { members, outsiders, runs } = cluster;
  // This message shows that the handlers would have run.
  await members[0]?.control.publish('from a member', { topic: 'deploy' });
  await cluster.until(() => {
    for (const run of members) expect(run.handled, run.name).toEqual(['from a member']);
    const refused = runs.filter((run) => !outsiders.includes(run)).flatMap((run) => run.refusedIps);
    for (const { name, number, program } of outsiders) {
      expect(program.records('not-admitted'), `${name} knows why`).not.toEqual([]);
      expect(refused, `a member has refused ${name}`).toContain(ipAt(number));
    }
  });
  for (const run of outsiders) {
    expect(await run.control.members(), run.name).toMatchObject([{ name: run.name }]);
    expect(run.program.records('member'), run.name).toEqual([]);
    expect(run.received, run.name).toEqual([]);
  }
  for (const run of runs.filter((one) => !outsiders.includes(one))) {
    const strangers = run.program.records('member').filter((one) => !names.includes(`${one.name}`));
    expect(strangers, run.name).toEqual([]);
    const texts = [...run.received, ...run.handled];
    expect(texts.filter((text) => !/^(news \d+|from a member)$/.test(text))).toEqual([]);
  }
}

test('six hosts start, move, rotate their secret and heal a split, and outsiders get nothing', async (context) => {
  skipFor(context, whyNoHosts());
  const rng = Number(process.env.RNG ?? 1);
  const cluster = new Cluster(await Lan.create(), new Random(rng));
  onTestFailed(() => {
    for (const { name, address, program } of cluster.runs)
      console.error(`--- ${name} ${address} (RNG=${rng})\n${program.stdout}${program.stderr}`);
  });
  const [oldSecret, secret] = [newSecret(), newSecret()];
  await cluster.startOutsider('wrong-secret', commandLine, newSecret());
  await cluster.startOutsider('open-tls', `${openLine} --transport tls`);
  await cluster.startOutsider('plain-text', openLine);
  await startInRandomOrder(cluster, oldSecret);
  await setKey(cluster.members[0], 'early');
  await untilKeys(cluster, cluster.members, ['early']);
  cluster.updateRecords();
  await moveEveryMember(cluster, oldSecret);
  await rotateSecret(cluster, oldSecret, secret);
  await cluster.startOutsider('removed-secret', commandLine, oldSecret);
  cluster.updateRecords();
  await splitAndHeal(cluster);
  await expectOutsidersGotNothing(cluster);
  await cluster.untilTogether();
  for (const { program } of cluster.runs)
    for (const text of [oldSecret, secret])
      expect(program.stdout + program.stderr).not.toContain(text);
  for (const { program } of cluster.members) expect(program.stderr).toBe('');
}, 600_000);
