/** The peer's side of the control socket, which translates between JSON and the agent. */

import type { Answer, Tags } from '@hearsay/common/api';
import { sumOf } from '@hearsay/common/averages';
import type { LogRecord } from '@hearsay/common/log/records';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { isPattern, selectorProblem } from '@hearsay/common/options/profile';
import { failure, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent.js';
import { invalidOption } from '../checks.js';
import type { AgentEvent } from '../types.js';
import { ControlSession, type Done, type SessionOwner } from './control-session.js';
import { eventLine } from './event-json.js';
import { handleMapRequest } from './map-requests.js';
import {
  answerToJson,
  CONTROL_LIMITS,
  type ControlLimits,
  encodeLine,
  type Greeting,
  type Params,
  protocolVersion,
  type Request,
} from './protocol.js';

export interface ControlledPeer {
  readonly agent: Agent;
  leave(): void;
  record(record: LogRecord): void;
  monotonicMs(): number;
}

export class ControlServer implements SessionOwner {
  private readonly sessions = new Set<ControlSession>();
  private readonly monitors = new Set<ControlSession>();
  private stopListening: (() => void) | undefined;
  /** A client that reconnects in a loop must not fill the log. */
  private readonly recordRate = new TokenBucket(20, 1);

  constructor(
    private readonly peer: ControlledPeer,
    readonly limits: ControlLimits = CONTROL_LIMITS,
  ) {
    const { clients } = peer.agent.memory.shares;
    clients.owners.push(() => sumOf(this.sessions, ({ charge }) => charge.bytes));
    const { life } = peer.agent;
    life.work.add({
      isRunning: () => this.monitors.values().some((one) => one.isBehind),
      readsMessages: () => this.monitors.size > 0,
    });
  }

  accept(channel: ControlChannel): ControlListener {
    const session = new ControlSession(channel, this, this.peer.agent);
    const greeting: Greeting = { protocol: protocolVersion, ...this.peer.agent.self };
    const { clientsMax } = this.limits;
    if (this.sessions.size < clientsMax) {
      this.sessions.add(session);
      session.send(encodeLine(greeting));
    } else {
      const reason = `the control socket has ${clientsMax} clients`;
      session.disconnect('TOO_MANY_CLIENTS', reason, 'end one, such as a monitor', greeting);
    }
    return session;
  }

  get unfinishedBytes(): number {
    return this.sessions.values().reduce((sum, one) => sum + one.unfinishedBytes, 0);
  }

  remove(session: ControlSession, reason?: string): void {
    this.sessions.delete(session);
    for (const one of session.subscriptions) this.peer.agent.table.end(one);
    if (this.monitors.delete(session) && this.monitors.size === 0) this.stopListening?.();
    if (reason === undefined || !this.recordRate.take(this.peer.monotonicMs())) return;
    this.peer.record({ event: 'control-closed', reason });
  }

  handle(
    { method, params }: Request,
    session: ControlSession,
    update: (update: object) => void,
    done: Done,
  ): void {
    const { agent } = this.peer;
    switch (method) {
      case 'ping':
        return done(success({}));
      case 'members':
        return agent.refreshMembers((members) => done(success(members)));
      case 'publish': {
        const { topic, timeoutMs, receipts = 'large', waits, run = 0 } = params;
        const caller = agent.shellReaders.get(run);
        const waitsForTurn = waits === true;
        const options = {
          topic,
          timeoutMs,
          receipts,
          waitsForTurn,
          caller,
          onProgress: update,
        } as const;
        return agent.publish(contentIn(params), options, done);
      }
      case 'request':
        return this.request(params, done);
      case 'ask':
        return this.ask(params, update, done);
      case 'setTags':
        return done(agent.setTags(params.tags as Tags));
      case 'forget':
        return done(agent.forget(params.address as string));
      case 'monitor':
        return this.monitor(params, session, done);
      case 'leave':
        return agent.handOver((lost) => {
          const { unfinished } = agent.life;
          done(success({ lost, ...(unfinished.length > 0 && { unfinished }) }));
          this.peer.leave();
        });
      default:
        return handleMapRequest(agent, method, params, session, done);
    }
  }

  private request(params: Params<'request'>, done: Done): void {
    const { member, tags, timeoutMs } = params;
    if (member !== undefined && tags !== undefined) {
      const message = 'request needs either "member" or "tags" in "params"';
      return done(failure({ code: 'INVALID_REQUEST', message }));
    }
    const target = tags === undefined ? (member ?? '') : { tags };
    this.peer.agent.request(target, contentIn(params), { timeoutMs }, (result) =>
      done(result.ok ? success(answerToJson(result.value)) : result),
    );
  }

  private ask(params: Params<'ask'>, update: (update: object) => void, done: Done): void {
    const onAnswer = (answer: Answer) => update(answerToJson(answer));
    this.peer.agent.ask(params.text as string, { ...params, onAnswer }, (result) => {
      if (!result.ok) return done(result);
      done(success({ ...result.value, answers: result.value.answers.map(answerToJson) }));
    });
  }

  private monitor(params: Params<'monitor'>, session: ControlSession, done: Done): void {
    const { agent } = this.peer;
    const { gaps, pattern, only } = params;
    const chosen = only ? [...only.topics, ...only.patterns.map((one) => ({ pattern: one }))] : [];
    const problem = chosen.map((one) => selectorProblem(one)).find(Boolean);
    if (problem !== undefined) return done(invalidOption(problem));
    if (pattern !== undefined) {
      const added = agent.subscribeSink({ pattern }, session.sink, undefined);
      if (!added.ok) return done(added);
      session.subscriptions.add(added.value);
    }
    const { selectors } = agent.table;
    const patterns = selectors.filter(isPattern).map((one) => one.pattern);
    const names = selectors.filter((one) => !isPattern(one));
    done(success({ topics: names, ...(patterns.length > 0 && { patterns }) }));
    session.wantsGaps ||= gaps === true;
    session.only ??= only;
    this.addMonitor(session);
  }

  private addMonitor(session: ControlSession): void {
    if (!this.sessions.has(session) || this.monitors.has(session)) return;
    this.monitors.add(session);
    session.isMonitor = true;
    if (this.monitors.size > 1) return;
    const show = (event: AgentEvent) => {
      // All monitors share the bytes of a line.
      let line: Uint8Array | undefined;
      const message = event.event === 'message' ? event.message : undefined;
      if (message && !this.peer.agent.life.takesMessages) return;
      for (const monitor of this.monitors) {
        if (message ? !monitor.wants(message.topic) : event.event === 'gap' && !monitor.wantsGaps)
          continue;
        line ??= eventLine(event);
        monitor.send(line, message?.receivedFrom);
      }
    };
    this.stopListening = this.peer.agent.listen(show, { follows: 'all' });
    this.peer.agent.watchMembers();
  }
}

function contentIn({ text, base64 = '' }: Params<'publish' | 'request'>): string | Buffer {
  return text ?? Buffer.from(base64, 'base64');
}
