/** Three services in processes of their own, and what their users expect of them at any time. */
import { hash } from 'node:crypto';
import { expect } from 'vitest';
import { emptyFolder, patiently } from './harness.js';
import { Member, type Version } from './member.js';

/** A restarted node keeps its port. No other test file uses the ports from 9350 to 9359. */
export const ports = { seed: 9350, members: [9351, 9352, 9353], classic: 9359 } as const;
export const addressOf = (port: number) => `127.0.0.1:${port}`;

const nameOf = (port: number) => `web-${port}`;
const slowly = { timeout: '30s' };

interface Heard {
  readonly author?: string;
  readonly topic?: string | undefined;
  readonly text?: string;
}

export class Cluster {
  readonly folder = emptyFolder();
  private readonly members = new Map<number, Member>();
  private readonly entries: Record<string, unknown> = {};
  private round = 0;

  /** @param optionsOf gives the options that decide how the member at a port finds the others. */
  constructor(private readonly optionsOf: (port: number) => object) {}

  /** Starts the member at a port, after closing the one that runs there. */
  async run(port: number, version: Version): Promise<void> {
    await this.members.get(port)?.stop();
    const options = {
      host: '127.0.0.1',
      port,
      name: nameOf(port),
      topics: ['news'],
      dataDir: `data-${port}`,
      logEvents: 'all',
      ...this.optionsOf(port),
    };
    this.members.set(port, await Member.start(version, 'createPeer', options, this.folder));
  }

  async stop(): Promise<void> {
    for (const member of this.members.values()) await member.stop();
    this.members.clear();
  }

  /** Each member sets a tag, and lists all members with that tag and their versions. */
  async expectMembers(): Promise<void> {
    const tags = { round: `${++this.round}` };
    await this.atEach((member) => member.call('setTags', tags));
    const listed = [...this.members].map(([port, { version }]) =>
      expect.objectContaining({
        name: nameOf(port),
        status: 'alive',
        version: version.number,
        tags,
      }),
    );
    await this.atEach(async (member) => {
      await expect
        .poll(() => member.call('fetchMembers'), patiently)
        .toEqual(expect.arrayContaining(listed));
      await member.call('ready', slowly);
    });
  }

  /** All members publish these texts. The others get them once, in order and without a gap. */
  async expectDelivery(texts: readonly string[], topic?: string): Promise<void> {
    const heardBy = (member: Member) => member.call<Heard[]>('heard');
    const countsBefore = await this.atEach(async (member) => (await heardBy(member)).length);
    await this.atEach((member) =>
      Promise.all(texts.map((text) => member.call('publish', text, { topic }))),
    );
    await this.atEach(async (member, port, index) => {
      const others = ports.members.filter((other) => other !== port).map(addressOf);
      const owed = others.flatMap((author) => texts.map((text) => ({ author, topic, text })));
      const heardSince = async () =>
        (await heardBy(member))
          .slice(countsBefore[index])
          .filter(({ author }) => author !== addressOf(ports.classic))
          .toSorted((a, b) => `${a.author}`.localeCompare(`${b.author}`))
          .map(shortened);
      await expect.poll(heardSince, patiently).toEqual(owed.map(shortened));
    });
  }

  /** Each member gets the answer of each other member to a request with this text. */
  async expectRequests(text: string): Promise<void> {
    const answer = [...text].reverse().join('');
    await this.atEach(async (member, port) => {
      for (const name of ports.members.filter((other) => other !== port).map(nameOf)) {
        const reply = await member.call<Heard>('request', name, text, slowly);
        expect(shortened(reply)).toMatchObject({ name, ...shortened({ text: answer }) });
      }
    });
  }

  /** Each member's query gets the answers of all three. */
  async expectQueries(): Promise<void> {
    await this.atEach(async (member) => {
      const { answers } = await member.call<{ answers: Heard[] }>('ask', 'load', slowly);
      expect(answers.map(({ text }) => text)).toEqual(['daol', 'daol', 'daol']);
    });
  }

  /** Each member sets a key. All members have every key so far, and agree on the owners of keys. */
  async expectMaps(): Promise<void> {
    await this.atEach((member, port) => {
      const key = `round ${this.round} of ${port}`;
      this.entries[key] = { port };
      return member.call('set', key, { port });
    });
    await this.atEach((member) =>
      expect.poll(() => member.call('entries'), patiently).toEqual(this.entries),
    );
    const keys = Array.from({ length: 64 }, (_, key) => `job ${key}`);
    const owners = await this.atEach((member) => member.call<string[]>('owners', keys));
    expect(new Set(owners[0])).toEqual(new Set(ports.members.map(nameOf)));
    expect(owners).toEqual(owners.map(() => owners[0]));
  }

  /** Each member has heard a message of this author. */
  async expectHeardFrom(author: string): Promise<void> {
    await this.atEach((member) =>
      expect
        .poll(async () => (await member.call<Heard[]>('heard')).map((one) => one.author), patiently)
        .toContain(author),
    );
  }

  private atEach<T>(act: (member: Member, port: number, index: number) => Promise<T>) {
    return Promise.all([...this.members].map(([port, member], index) => act(member, port, index)));
  }
}

/** Keeps a large text out of the report of a failure. */
function shortened<T extends Heard>(message: T): T {
  const { text = '' } = message;
  return text.length > 100 ? { ...message, text: hash('sha256', text) } : message;
}
