/**
 * Builds short histories for the judge's tests, one event after the other. Each event is a little
 * later than the one before, unless a time is given.
 */

import {
  type LogEventName,
  logEvents,
  type NodeName,
  type RunEvent,
  type WireMessage,
} from '@hearsay/grader/history/run-event';
import type { HistoryNode, RunHistory, Timing } from '@hearsay/grader/history/run-history';
import type { CheckResult } from '@hearsay/grader/run/verdict';
import { expect, test } from 'vitest';
import type { CheckParameters } from '../../src/judge/check.js';
import { type CheckName, checks } from '../../src/judge/check-registry.js';

type UntimedEvent = RunEvent extends infer One
  ? One extends RunEvent
    ? Omit<One, 'atMs'>
    : never
  : never;
type LineFields = Partial<
  Pick<Extract<RunEvent, { kind: 'logged' }>, 'about' | 'peers' | 'id' | 'from' | 'time' | 'text'>
>;

/** Everything in a history except its events. */
export type HistoryFrame = Omit<RunHistory, 'events' | 'nowMs'>;

const allLogEvents = new Set(Object.keys(logEvents) as LogEventName[]);

/** Intervals that are easy to calculate with. */
export const timing: Timing = { gossipMs: 1_000, gossipCount: 3, livenessMs: 2_000, strikes: 3 };

function nodesOfRole(role: 'seed' | 'peer' | 'guest', count: number): HistoryNode[] {
  return Array.from({ length: count }, (_, index) => ({
    name: `${role} ${index + 1}`,
    role: role === 'seed' ? 'seed' : 'peer',
    isGuest: role === 'guest',
  }));
}

/** So short that thousands of events take less than a second. */
const stepMs = 0.01;

export class HistoryBuilder {
  readonly events: RunEvent[] = [];
  nowMs = 0;
  frame: HistoryFrame;
  private connections = 0;
  private lines = 0;

  constructor({ seeds = 3, peers = 3, guests = 1 } = {}) {
    this.frame = {
      nodes: [
        ...nodesOfRole('seed', seeds),
        ...nodesOfRole('peer', peers),
        ...nodesOfRole('guest', guests),
      ],
      timing,
      expectedTiming: timing,
      isComplete: true,
      logs: { seed: allLogEvents, peer: allLogEvents, never: new Set() },
      wireComplete: true,
      mayPing: false,
      canRefuse: true,
      omittedEvents: 0,
    };
  }

  /** Sets the time of the next event. */
  setTime(ms: number): this {
    this.nowMs = ms;
    return this;
  }

  /** Lets time pass. */
  wait(ms: number): this {
    return this.setTime(this.nowMs + ms);
  }

  /** Changes the history's other properties. */
  withFrame(changes: Partial<HistoryFrame>): this {
    this.frame = { ...this.frame, ...changes };
    return this;
  }

  add(event: UntimedEvent): this {
    this.nowMs += stepMs;
    this.events.push({ atMs: this.nowMs, ...event } as RunEvent);
    return this;
  }

  /** Starts nodes, which listen (default: all that the lab starts). */
  start(...nodes: NodeName[]): this {
    const own = this.frame.nodes.filter(({ isGuest }) => !isGuest).map(({ name }) => name);
    for (const node of nodes.length > 0 ? nodes : own) {
      this.add({ kind: 'started', node }).add({ kind: 'listening', node });
    }
    return this;
  }

  kill(node: NodeName): this {
    return this.add({ kind: 'ended', node, asked: true, how: 'SIGKILL' });
  }

  /** Opens a connection. @returns its number. */
  dial(from: NodeName, to: NodeName): number {
    this.connections += 1;
    this.add({ kind: 'dialed', connection: this.connections, from, to });
    return this.connections;
  }

  hangUp(connection: number, from: NodeName, to: NodeName): this {
    return this.add({ kind: 'hung-up', connection, from, to });
  }

  /** Sends a message, over a new connection unless one is given. */
  send(
    from: NodeName,
    to: NodeName,
    message: WireMessage,
    existing?: number,
    text = 'words',
  ): this {
    const connection = existing ?? this.dial(from, to);
    return this.add({ kind: 'said', connection, from, to, message, text });
  }

  gossip(from: NodeName, to: NodeName, id: string, existing?: number): this {
    return this.send(from, to, { kind: 'gossip', id }, existing, id);
  }

  /** A peer asks another to become its neighbor, and is accepted. @returns their connection. */
  connect(from: NodeName, to: NodeName): number {
    const connection = this.dial(from, to);
    this.send(from, to, { kind: 'connect', peer: from }, connection);
    this.send(to, from, { kind: 'accepted' }, connection);
    return connection;
  }

  /** A peer registers and receives a list. @returns their connection. */
  register(peer: NodeName, seed: NodeName, ...peers: NodeName[]): number {
    const connection = this.dial(peer, seed);
    this.send(peer, seed, { kind: 'register', peer }, connection);
    this.send(seed, peer, { kind: 'list', peers: [...peers, peer] }, connection);
    return connection;
  }

  /** The lab asks a seed for its list. */
  requestList(seed: NodeName, ...peers: NodeName[]): this {
    this.register('lab', seed, ...peers);
    return this;
  }

  /** A node reports to a seed that another one is dead. */
  report(
    from: NodeName,
    to: NodeName,
    dead: NodeName | undefined,
    fields: Partial<Pick<Extract<WireMessage, { kind: 'dead-node' }>, 'by' | 'lacks'>> = {},
  ): this {
    return this.send(from, to, { kind: 'dead-node', dead, by: from, lacks: undefined, ...fields });
  }

  log(node: NodeName, eventName: LogEventName | 'other', line: LineFields = {}): this {
    this.lines += 1;
    const file = `${node}.txt`;
    return this.add({
      kind: 'logged',
      node,
      event: eventName,
      file,
      line: this.lines,
      text: 'a line',
      ...line,
    });
  }

  get history(): RunHistory {
    return { ...this.frame, events: this.events, nowMs: this.nowMs };
  }

  judge(name: CheckName, parameters: Partial<CheckParameters> = {}): CheckResult {
    return judgeHistory(this.history, name, parameters);
  }

  verdict(name: CheckName, parameters: Partial<CheckParameters> = {}): CheckResult['verdict'] {
    return this.judge(name, parameters).verdict;
  }
}

/** Three peers in a row with open connections, after a quiet second. */
export function chain(builder: HistoryBuilder): { readonly left: number; readonly right: number } {
  builder.start();
  const left = builder.connect('peer 1', 'peer 2');
  const right = builder.connect('peer 2', 'peer 3');
  builder.wait(1_000);
  return { left, right };
}

/** Judges a history by one check (default: about all nodes, from the beginning). */
export function judgeHistory(
  history: RunHistory,
  name: CheckName,
  parameters: Partial<CheckParameters> = {},
): CheckResult {
  const allParameters = {
    about: undefined,
    sinceMs: 0,
    count: undefined,
    text: undefined,
    ...parameters,
  };
  return checks[name].judge(history, allParameters);
}

const verbs = { pass: 'passes', fail: 'fails', unknown: 'is undecided' } as const;

/** Declares a test: a check gives this verdict for this history. */
export function expectVerdict(
  check: CheckName,
  verdict: CheckResult['verdict'],
  when: string,
  build: (builder: HistoryBuilder) => unknown,
  parameters: Partial<CheckParameters> = {},
): void {
  test(`\`${check}\` ${verbs[verdict]} when ${when}`, () => {
    const builder = new HistoryBuilder();
    build(builder);
    const result = builder.judge(check, parameters);
    expect(result, result.saw).toMatchObject({ verdict });
    // Every failure must refer to a node that the reader can look up.
    if (verdict === 'fail') expect(result.saw).toMatch(/(peer|seed|text|message|program)/);
  });
}
