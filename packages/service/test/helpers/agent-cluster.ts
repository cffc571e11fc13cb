/** Peers that use the agent in a simulated network, and scripted neighbors that offer it. */

import type { AskResult, Gap, Message, PublishResult } from '@hearsay/common/api';
import type { Profile } from '@hearsay/common/protocol/member-profile';
import type { Result } from '@hearsay/common/result';
import type { ServicePeerOptions } from '@hearsay/peer/with-service/service-peer';
import type { Agent } from '@hearsay/service/agent';
import type { MemberList } from '@hearsay/service/members/member-list';
import { Charge } from '@hearsay/service/memory/budget';
import type { MessagingService } from '@hearsay/service/service';
import type { AgentError, AgentEvent, PublishOptions, QueryOptions } from '@hearsay/service/types';
import type { Hello } from '@hearsay/service/wire/stream-message';
import { addressAt, idAt, TestCluster, testSigner } from '@hearsay/simulator/testing/test-cluster';
import { ScriptedDialer } from '../../../peer/test/helpers/scripted-nodes.js';

export type Description = Omit<Profile, 'version'> &
  Pick<ServicePeerOptions, 'settings' | 'publishLimit'>;

/** Peers on a given graph, named by their ports. They look for no other neighbors. */
export class AgentCluster extends TestCluster {
  readonly signers = new Map<number, ServicePeerOptions['signer']>();
  private readonly events = new Map<number, AgentEvent[]>();

  start(port: number, neighbors: readonly number[] = [], description: Description = {}): this {
    const { settings, publishLimit = this.options.publishLimit, ...profile } = description;
    const { transport = 'tcp' } = this.options;
    const options: Partial<ServicePeerOptions> = {
      profile: { version: '1.2.3', ...profile },
      signer: transport === 'tls' ? testSigner(`key of ${port}`) : undefined,
      udp: { secret: String(port), name: String(port), utcOffsetMsAt: () => 0 },
      publishLimit,
      [settings?.overlay === 'mesh' ? 'connect' : 'neighbors']: neighbors.map(addressAt),
      settings: { transport, neighborsMin: Math.max(1, neighbors.length), ...settings },
    };
    this.signers.set(port, options.signer);
    this.startWithoutSeeds(port, options);
    const events: AgentEvent[] = [];
    this.events.set(port, events);
    this.agent(port).listen((event) => events.push(event));
    return this.wait(20);
  }

  /** Peers 1, 2, 3, …, each connected to the one before. */
  line(...descriptions: Description[]): this {
    for (const [at, one] of descriptions.entries()) this.start(at + 1, at === 0 ? [] : [at], one);
    return this.wait(500);
  }

  agent(port: number): Agent {
    return this.peerAt(port).node.agent;
  }

  serviceAt(port: number): MessagingService {
    return Reflect.get(this.agent(port), 'service');
  }

  /** Takes memory for objects away from a peer. @returns a function that gives it back. */
  occupy(port: number, bytes: number): () => void {
    const charge = new Charge(this.sharesAt(port).subscriptions);
    charge.share.owners.push(() => charge.bytes);
    charge.set(Math.floor(bytes));
    return () => charge.set(0);
  }

  sharesAt(port: number) {
    return this.serviceAt(port).context.memory.shares;
  }

  memberListAt(port: number): MemberList {
    return this.serviceAt(port).members.list;
  }

  wait(forMs: number): this {
    this.simulator.run({ forMs });
    return this;
  }

  until(condition: () => boolean, withinMs = 400_000): void {
    if (!this.simulator.runUntil(condition, { withinMs })) throw new Error(`never: ${condition}`);
  }

  /** Runs the network until a call has ended. */
  finish<T>(call: (done: (value: T) => void) => void): T {
    const values: T[] = [];
    call((value) => values.push(value));
    this.until(() => values.length > 0);
    return values[0] as T;
  }

  tryPublish(port: number, content: string | Uint8Array, options: PublishOptions = {}) {
    return this.finish<Result<PublishResult, AgentError>>((done) =>
      this.agent(port).publish(content, options, done),
    );
  }

  publish(port: number, content: string | Uint8Array, options: PublishOptions = {}) {
    return resultOf(this.tryPublish(port, content, options));
  }

  tryAsk(port: number, text: string, options: QueryOptions = {}) {
    return this.finish<Result<AskResult, AgentError>>((done) =>
      this.agent(port).ask(text, options, done),
    );
  }

  ask(port: number, text: string, options: QueryOptions = {}): AskResult {
    return resultOf(this.tryAsk(port, text, options));
  }

  cut(one: readonly number[], other: readonly number[]): this {
    const nodes = (ports: readonly number[]) => ports.map((port) => ({ address: addressAt(port) }));
    this.simulator.cut(nodes(one), nodes(other));
    return this;
  }

  messagesAt(port: number): Message[] {
    return (this.events.get(port) ?? []).flatMap((one) => ('message' in one ? one.message : []));
  }

  textsAt(port: number): string[] {
    return this.messagesAt(port).map(({ text }) => text);
  }

  gapsAt(port: number): Gap[] {
    return (this.events.get(port) ?? []).flatMap((one) => ('gap' in one ? one.gap : []));
  }

  /** The texts of the messages and the sizes of the gaps, in their order. */
  streamAt(port: number): (string | number)[] {
    return (this.events.get(port) ?? []).flatMap<string | number>((one) =>
      'message' in one ? one.message.text : 'gap' in one ? one.gap.missed : [],
    );
  }

  /** The events about one member, as a peer has told them. */
  changesAt(port: number, about: number): string[] {
    const isAbout = (one: AgentEvent) => 'member' in one && one.member.address === idAt(about);
    return (this.events.get(port) ?? []).filter(isAbout).map(({ event }) => event);
  }

  memberAt(port: number, about: number) {
    return this.agent(port)
      .members()
      .find(({ address }) => address === idAt(about));
  }

  /** From now on, all lines that peers send over connections. */
  tapLines(): string[] {
    const lines: string[] = [];
    this.simulator.tapStreams((_, bytes) => {
      lines.push(...Buffer.from(bytes).toString().split('\n').filter(Boolean));
    });
    return lines;
  }

  /** A scripted neighbor of a peer that offers these extensions. */
  script(port: number, of: number, extensions = 'agent', fingerprint?: string): ScriptedDialer {
    const dialer = new ScriptedDialer(this.simulator, this.peerAt(of), idAt(port), fingerprint);
    this.wait(20);
    dialer.sendLine(`Extensions:${extensions}`);
    this.wait(20);
    return dialer;
  }

  /** A query as src/wire/README.md describes it. */
  broadcast(title: 'Query', author: number, number: number, body: object): string {
    const stamp = (this.simulator.wallMs / 1_000).toFixed(3);
    return `${title}:${stamp}:${idAt(author)}:${number}:${JSON.stringify(body)}`;
  }

  /** The first frame of a scripted neighbor that has started so long ago. */
  hello(uptimeMs = 0): Hello {
    const wallMs = Math.round(this.simulator.wallMs);
    return { type: 'hello', uptimeMs, awakeMs: uptimeMs, wallMs };
  }
}

function resultOf<T>(result: Result<T, AgentError>): T {
  if (!result.ok) throw new Error(result.error.message);
  return result.value;
}

export function errorOf<T>(result: Result<T, AgentError>): AgentError | undefined {
  return result.ok ? undefined : result.error;
}

/** Bytes in which no block is like another, and that are no UTF-8. */
export function patternBytes(length: number, start = 0): Buffer {
  const bytes = Buffer.alloc(length);
  for (let at = 0; at < length; at += 1) bytes[at] = start + at + Math.floor(at / 251);
  return bytes;
}
