/**
 * What happens to the cluster: each round combines a change with a fault. The seed fixes all
 * choices, but not the timing. A round kills at most one member, and no member closes in that
 * round, because a handover promises only one other copy.
 */
import { randomBytes } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import { cut, Member } from './cluster.js';
import { Dice } from './dice.js';
import { append, type Fact, topics } from './history.js';

const changes = [
  'job',
  'job',
  'deploy',
  'deploy',
  'crash',
  'crash',
  'stay',
  'overflow',
  'busy',
] as const;
const faults = ['none', 'block', 'freeze', 'cut', 'cut'] as const;
type Fault = (typeof faults)[number];

/** Even the shortest run on the slowest machine plays these. Their faults hit all other members. */
const opening: readonly (readonly [(typeof changes)[number], Fault])[] = [
  ['job', 'block'],
  ['deploy', 'freeze'],
  ['crash', 'cut'],
  ['overflow', 'cut'],
  ['job', 'cut'],
  ['crash', 'none'],
  ['busy', 'none'],
];

export const note = (fact: Fact) => append('schedule', [fact]);
const namesOf = (members: readonly Member[]) => members.map(({ name }) => name).join(' ');

export class Schedule {
  rounds = 0;
  /** This member lives throughout, and has the default retention. */
  readonly veteran: Member;
  private members: Member[] = [];
  private starts = 0;
  private healing: Promise<void> | undefined;
  private readonly dice: Dice;
  private readonly secret = randomBytes(32).toString('base64url');

  constructor(
    private readonly seed: string,
    private readonly patienceMs: number,
  ) {
    this.dice = new Dice(seed);
    this.veteran = this.start();
  }

  get isOpening(): boolean {
    return this.rounds < opening.length;
  }

  async begin(): Promise<void> {
    await this.veteran.run('ready', 'ballast');
    for (const _ of [1, 2, 3]) await this.start().run('ready');
  }

  async tellAll(command: 'work' | 'rest' | 'read'): Promise<void> {
    await Promise.all(this.running.map((member) => member.run(command)));
  }

  async playRound(): Promise<void> {
    const { dice } = this;
    const [change, fault] = opening[this.rounds] ?? [dice.pick(changes), dice.pick(faults)];
    note({ is: 'round', text: `${change}, ${fault}` });
    await this.tellAll('work');
    await sleep(1_000 + dice.below(2_000));
    await this[change](fault, dice.pick(this.running.slice(1)));
    await this.healing;
    await this.tellAll('rest');
    this.rounds += 1;
  }

  async job(fault: Fault): Promise<void> {
    const job = this.start();
    await job.run('ready');
    this.disturb(fault, job);
    await job.run(this.burstFor(fault), 'close');
    note({ is: 'job' });
  }

  async deploy(fault: Fault, unlucky: Member): Promise<void> {
    const hitsStart = this.dice.pick([true, false]);
    for (const old of this.running.slice(1)) {
      const successor = this.start();
      if (old === unlucky && hitsStart) this.disturb(fault, successor);
      await successor.run('ready', 'work');
      if (old === unlucky && !hitsStart) this.disturb(fault, old);
      await old.run(this.burstFor(fault), 'close');
    }
    note({ is: 'deployed' });
  }

  async crash(fault: Fault, member: Member): Promise<void> {
    this.disturb(fault, member);
    const unflushed = this.dice.pick([[], ['burst']] as const);
    await member.run(this.burstFor(fault), 'flush', ...unflushed, 'kill');
    await this.start(member.host).run('ready', 'burst');
  }

  async stay(fault: Fault, member: Member): Promise<void> {
    this.disturb(fault, member);
    await Promise.all(this.running.map((one) => one.run('burst', 'flush')));
  }

  /** One member works without a break, while all of them publish and subscribe. */
  async busy(_: Fault, member: Member): Promise<void> {
    await member.run('getBusy');
    await Promise.all(this.running.map((one) => one.run('smallBurst')));
    await sleep(9_000);
    await member.run('calmDown');
  }

  /**
   * Three members are cut off while the others publish more than they retain. A subscription that
   * begins among the lost messages makes a gap inexact, which can happen to the veteran and to the
   * newcomer. The witness keeps only its first subscriptions, so its gaps can always be exact.
   */
  async overflow(_: Fault, old: Member): Promise<void> {
    note({ is: 'overflow' });
    const witness = this.dice.pick(this.running.slice(1).filter((member) => member !== old));
    const far = this.running.slice(1).filter((member) => member !== witness);
    await witness.run('rest', 'leaveRooms');
    const newcomer = this.start();
    const heal = this.apply('cut', [this.veteran, witness, newcomer], far, 0);
    // A command is run only after the start, so the newcomer is owed the flood.
    await newcomer.run('read');
    await this.dice.pick(far).run('burst', 'flood', 'flush');
    await old.run('burst', 'close');
    heal();
    await newcomer.run('ready');
  }

  private get running(): Member[] {
    return this.members.filter((member) => !member.isEnding);
  }

  /** A large burst can outlast a cut, because `publish` waits for the neighbors. */
  private burstFor(fault: Fault) {
    if (this.isOpening) return fault === 'cut' ? 'smallBurst' : 'burst';
    return this.dice.pick(['smallBurst', 'burst'] as const);
  }

  private start(formerHost?: string): Member {
    const number = ++this.starts;
    const left = this.dice.pick([...topics, 'none']);
    const options = {
      profile: 'lan' as const,
      secret: this.secret,
      name: `m${number}`,
      host: formerHost ?? `10.${number >> 14}.${(number >> 7) % 128}.${number % 128}`,
      port: 7000,
      redis: 0,
      connect: number === 1 ? undefined : this.running.map(({ host }) => `${host}:7000`),
      topics: topics.filter((topic) => number === 1 || topic !== left),
      retentionSize: number === 1 ? undefined : ('4MB' as const),
    };
    const member = new Member({ seed: this.seed, options }, this.patienceMs);
    this.members = [...this.running, member];
    return member;
  }

  /** Keeps some or all others from hearing a member. After 10 s, they count as dead. */
  private disturb(fault: Fault, member: Member): void {
    if (fault === 'none') return;
    const { dice, isOpening } = this;
    const others = this.running.filter((other) => other !== member);
    const one = dice.pick(others);
    const rest = others.filter((other) => other !== one);
    const sides: [Member[], Member[]][] = [
      [[member], others],
      [[member], [one]],
      [[member, one], rest],
    ];
    const [near, far] = dice.pick(isOpening ? sides.slice(0, 1) : sides);
    const ms = isOpening ? 2_500 : dice.pick([500, 1_500, 4_000, 10_000]);
    this.healing = sleep(ms).then(this.apply(fault, near, far, ms));
  }

  /** Returns the function that ends the fault. */
  private apply(fault: Fault, near: Member[], far: Member[], ms: number): () => void {
    const signal = (name: NodeJS.Signals) => far.map(({ child }) => child.kill(name));
    const reconnect = fault === 'cut' ? cut(near, far) : undefined;
    if (fault === 'cut') note({ is: 'cut', text: `${namesOf(near)} from ${namesOf(far)}` });
    if (fault === 'block') for (const { child } of far) child.send({ blockMs: ms });
    if (fault === 'freeze') {
      signal('SIGSTOP');
      note({ is: 'frozen', text: namesOf(far) });
    }
    return () => {
      reconnect?.();
      signal('SIGCONT');
      note({ is: 'healed' });
    };
  }
}
