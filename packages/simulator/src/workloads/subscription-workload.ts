/**
 * Plays a service with a topic for each room. All peers publish steadily, while the subscriptions
 * of their programs and their Redis clients begin, overlap, replace each other and end.
 */
import type { TopicSelector } from '@hearsay/common/api';
import { Random } from '@hearsay/common/random';
import { RedisServer } from '@hearsay/service/redis/redis-server';
import type { SimulatedCluster } from '../cluster/simulated-cluster.js';
import type { Plan } from '../plans/plan.js';
import { ResendMonitor, roomText } from '../properties/resend-monitor.js';
import type { SafetyChecker } from '../properties/safety-checker.js';
import type { SequenceChecker } from '../properties/sequence-checker.js';
import { matches, type Publication, type User } from '../properties/user.js';
import { RedisSubscriber } from './redis-subscriber.js';

type Options = NonNullable<NonNullable<Plan['agent']>['subscriptions']>;

const roomPatterns = ['room:*', 'room:a*', 'room:b?', 'r*1'].map((pattern) => ({ pattern }));
/** No peer publishes on these topics. */
const unusedTopics = ['unused:1', 'unused:2', 'unused:3'];
const unusedSelectors = [...unusedTopics, { pattern: 'unused:*' }];

export class SubscriptionWorkload {
  readonly topics: readonly string[];
  readonly resends: ResendMonitor;
  private readonly rooms: readonly string[];
  private readonly roomSelectors: readonly TopicSelector[];
  private readonly messages = new Map<string, Publication>();
  private readonly ports = new Map<User, { server: RedisServer; clients: RedisSubscriber[] }>();
  private readonly random: Random;

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly options: Options,
    checker: SafetyChecker,
    private readonly sequences: SequenceChecker,
    private readonly publish: (user: User, text: string, topic: string) => Publication,
  ) {
    this.random = new Random(cluster.plan.rng ^ 0x5ab5);
    this.rooms = Array.from({ length: options.rooms }, (_, n) => `room:${'ab'[n % 2]}${n >> 1}`);
    this.topics = [...this.rooms, ...unusedTopics];
    this.roomSelectors = [...this.rooms, ...(options.patterns ? roomPatterns : [])];
    this.resends = new ResendMonitor(cluster, checker, sequences.users, this.messages);
  }

  /** Call this inside the new process. */
  addUser(user: User): void {
    const { agent, instance } = user;
    if (instance === undefined || !this.sequences.users.includes(user)) return;
    user.toggle([this.random.pick(this.roomSelectors)], this.nowMs);
    if (this.options.redisClients === 0) return;
    const server = new RedisServer({
      agent,
      version: 'simulated',
      password: undefined,
      record: (record) => instance.record(record),
      monotonicMs: () => instance.monotonicMs(),
      after: (ms, callback) => this.after(ms, user, callback),
    });
    server.start();
    const clients = Array.from({ length: this.options.redisClients }, () =>
      this.connect(server, user),
    );
    this.ports.set(user, { server, clients });
  }

  /** The messages of one turn share a batch, of which a neighbor may want only a part. */
  publishSome(): void {
    this.inRandomProcess((user) => {
      for (let left = this.random.pick([1, 1, 2, 4]); left > 0; left -= 1) {
        const text = roomText(this.messages.size + 1);
        this.messages.set(text, this.publish(user, text, this.random.pick(this.rooms)));
      }
    });
  }

  makeRandomChange(): void {
    this.inRandomProcess((user) => {
      const { unused, patterns, redisClients } = this.options;
      const unusedChoices = patterns ? unusedSelectors : unusedTopics;
      const choices = this.random.fraction() < unused ? unusedChoices : this.roomSelectors;
      if (redisClients > 0 && this.random.pick([true, false])) this.changeClient(user, choices);
      else this.changeProgram(user, choices);
    });
  }

  private changeProgram(user: User, choices: readonly TopicSelector[]): void {
    const toggle = (...selectors: TopicSelector[]) => user.toggle(selectors, this.nowMs);
    const one = this.pickSelector(user.program.selectors, choices);
    const topics = this.topics.filter((topic) => matches(one, topic));
    const related = choices.filter((other) => topics.some((topic) => matches(other, topic)));
    const other = this.random.pick([one, ...related]);
    this.random.pick([
      () => toggle(one),
      () => toggle(...this.random.shuffle([one, other])),
      () => {
        // After a pause or an overlap this short, messages from before it are still on their way.
        toggle(one);
        this.after(1 + this.random.below(this.random.pick([30, 200, 600])), user, () =>
          toggle(other),
        );
      },
    ])();
  }

  private changeClient(user: User, choices: readonly TopicSelector[]): void {
    const { server, clients = [] } = this.ports.get(user) ?? {};
    const index = this.random.below(this.options.redisClients);
    const client = clients[index];
    if (server && client?.state === 'closed') clients[index] = this.connect(server, user);
    else if (client?.state === 'idle') client.toggle(this.pickSelector(client.selectors, choices));
  }

  /** This prefers present subscriptions, so that a sink keeps few and leaves most topics out. */
  private pickSelector(present: readonly TopicSelector[], choices: readonly TopicSelector[]) {
    const ending = present.filter((one) => choices.includes(one));
    return this.random.pick([...ending, this.random.pick(choices)]);
  }

  private connect(server: RedisServer, user: User): RedisSubscriber {
    return new RedisSubscriber(server, user, this.sequences, this.messages, this.cluster.simulator);
  }

  private inRandomProcess(call: (user: User) => void): void {
    const living = this.sequences.users.filter(({ instance }) => !instance?.isDead);
    if (living.length === 0) return;
    const user = this.random.pick(living);
    user.instance?.run(() => call(user));
  }

  private after(ms: number, { instance }: User, call: () => void): void {
    this.cluster.simulator.clock.after(ms, () => instance?.run(call));
  }

  private get nowMs(): number {
    return this.cluster.simulator.nowMs;
  }
}
