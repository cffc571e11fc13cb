/** The peer's side of the control socket: admits clients and passes their requests to the agent. */
import type { LogRecord } from '@hearsay/common/log/records';
import type { ControlChannel, ControlListener } from '@hearsay/common/node/control-channel';
import { failure, success } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import type { Agent } from '../agent/agent.js';
import { ControlSession, type Replier, type SessionOwner } from './control-session.js';
import {
  CONTROL_LIMITS,
  type ControlLimits,
  encodeLine,
  eventToJson,
  type Greeting,
  type Methods,
  protocolVersion,
} from './protocol.js';
import type { Request } from './requests.js';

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
  /** A client in a loop must not fill the log. */
  private readonly recordRate = new TokenBucket(20, 1);

  constructor(
    private readonly peer: ControlledPeer,
    readonly limits: ControlLimits = CONTROL_LIMITS,
  ) {}

  accept(channel: ControlChannel): ControlListener {
    const session = new ControlSession(channel, this);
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
    let bytes = 0;
    for (const session of this.sessions) bytes += session.unfinishedBytes;
    return bytes;
  }

  remove(session: ControlSession, reason?: string): void {
    this.sessions.delete(session);
    if (this.monitors.delete(session) && this.monitors.size === 0) this.stopListening?.();
    if (reason === undefined || !this.recordRate.take(this.peer.monotonicMs())) return;
    this.peer.record({ event: 'control-closed', reason });
  }

  handle({ method, params }: Request, reply: Replier, session: ControlSession): void {
    const { agent } = this.peer;
    switch (method) {
      case 'ping':
        return reply.done(success({}));
      case 'members':
        return agent.refreshMembers((members) => reply.done(success(members)));
      case 'publish':
        return this.publish(params, reply);
      case 'ask':
        return agent.ask(params.text, { ...params, onAnswer: reply.update }, reply.done);
      case 'setTags':
        return reply.done(agent.setTags(params.tags));
      case 'monitor':
        reply.done(success({ topics: agent.topics }));
        return this.addMonitor(session);
      case 'leave':
        reply.done(success({}));
        return this.peer.leave();
    }
  }

  private publish({ text, base64 = '', ...options }: Methods['publish']['params'], reply: Replier) {
    const content = text ?? Buffer.from(base64, 'base64');
    // Node skips what is not Base64, which would publish other bytes in silence.
    if (typeof content !== 'string' && content.toString('base64') !== base64) {
      const message = '"base64" is invalid: use standard Base64 with padding, in one line';
      return reply.done(failure({ code: 'INVALID_REQUEST', message }));
    }
    this.peer.agent.publish(content, { ...options, onProgress: reply.update }, reply.done);
  }

  private addMonitor(session: ControlSession): void {
    if (!this.sessions.has(session) || this.monitors.has(session)) return;
    this.monitors.add(session);
    if (this.monitors.size > 1) return;
    this.stopListening = this.peer.agent.listen((event) => {
      // All monitors share the bytes of a line.
      const line = encodeLine(eventToJson(event));
      for (const monitor of this.monitors) monitor.send(line);
    });
    this.peer.agent.watchMembers();
  }
}
