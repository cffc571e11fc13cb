/** The {@link api.ConnectedPeer} that `connectPeer` returns: a client of a control socket. */

import { isBytes } from '@hearsay/common/bytes';
import { isObject } from '@hearsay/common/json';
import { tagsProblem } from '@hearsay/common/options/profile';
import type { Failure } from '@hearsay/common/result';
import { TokenBucket } from '@hearsay/common/token-bucket';
import { realTime } from '@hearsay/runtime/system/real-time';
import { publishRefusal, queryRefusal, withoutRemoved } from '@hearsay/service/checks';
import { connectControl } from '@hearsay/service/cli/connect-control';
import { type ControlClient, ControlError } from '@hearsay/service/cli/control-client';
import { lossText, unfinishedText } from '@hearsay/service/handover/loss-text';
import type { AgentError, AgentEvent } from '@hearsay/service/types';
import {
  abortable,
  errorOf,
  readAskOptions,
  readPublishOptions,
  readRequest,
} from './call-options.js';
import { ListenedEmitter } from './listened-emitter.js';
import { refuseOption } from './node-options.js';
import { checkNames, invalidOption } from './option-reader.js';
import { realEnvironment } from './real-environment.js';
import type * as api from './types.js';
import { UnheardWarnings } from './unheard-warnings.js';
import { gapWarning } from './warnings.js';

const { defer } = realEnvironment;

export class PeerClient
  extends ListenedEmitter<api.ConnectedPeerEvents>
  implements api.ConnectedPeer
{
  closed = false;
  readonly address: string;
  readonly #client: ControlClient;
  readonly #ended: Promise<void>;
  readonly #warnings = new TokenBucket(1, 1 / 60);
  readonly #unheard = new UnheardWarnings();
  #isMonitoring = false;

  static async connect(options: api.ConnectOptions): Promise<api.ConnectedPeer> {
    checkNames(options, ['peer']);
    const { peer } = options;
    if (!['string', 'number', 'undefined'].includes(typeof peer)) {
      throw invalidOption('peer', peer, 'Use a port, an address or a name, like 6001.');
    }
    return new PeerClient(await settled(connectControl({ peer: peer?.toString() })));
  }

  private constructor(client: ControlClient) {
    super();
    this.#client = client;
    this.address = client.address;
    this.#ended = settled(client.closed).then(({ message }) => {
      this.closed = true;
      defer(() => this.emit('close', message));
    });
  }

  // The peer checks all calls. These methods check only what JSON could change or drop in silence.

  async publish(content: string | Uint8Array, given: api.PublishOptions = {}) {
    const options = readPublishOptions(given, defer);
    refuse(publishRefusal(content, options));
    return settled(this.#client.publish(content, options));
  }

  async ask(text: string, given: api.AskOptions = {}): Promise<api.AskResult> {
    const options = readAskOptions(given, defer);
    const { signal } = given;
    refuse(queryRefusal(text, {}));
    if (options.tags !== undefined) refuseOption(tagsProblem(options.tags));
    return sent('ask()', signal, () =>
      this.#client.ask(text, {
        ...options,
        onAnswer: (one) => signal?.aborted || options.onAnswer?.(one),
      }),
    );
  }

  async request(
    member: string | api.Member | api.Role,
    content: string | Uint8Array,
    given: api.RequestOptions = {},
  ) {
    const { target, timeoutMs } = readRequest(member, given);
    if (!isBytes(content)) refuse(queryRefusal(content, {}));
    if (typeof target !== 'string') refuseOption(tagsProblem(target.tags));
    return sent('request()', given.signal, () => this.#client.askOne(target, content, timeoutMs));
  }

  async setTags(changes: api.TagChanges): Promise<api.Tags> {
    refuseOption(tagsProblem(isObject(changes) && withoutRemoved(changes)));
    return settled(this.#client.setTags(changes));
  }

  fetchMembers(): Promise<api.MemberInfo[]> {
    return settled(this.#client.members());
  }

  async forget(address: string): Promise<api.ForgetResult> {
    return settled(this.#client.forget(address));
  }

  async leave(): Promise<void> {
    if (this.#client.handlerRun !== undefined) return settled(this.#client.beginToLeave());
    const left = this.#client.leave(({ lost, unfinished }) => {
      if (lost) this.emit('warning', lossText(lost), { code: 'HANDOVER_FAILED' });
      if (unfinished) this.#warn(unfinishedText(unfinished), { code: 'HANDLERS_BEHIND' });
    });
    await settled(left);
    await this.#ended;
  }

  close(): Promise<void> {
    this.closed = true;
    this.#client.close();
    return this.#ended;
  }

  protected override listenerAdded(event: string): void {
    if (this.#isMonitoring || !/^(message$|gap$|member-)/.test(event)) return;
    this.#isMonitoring = true;
    // Without its events the connection must not seem to work.
    this.#client.monitor((one) => defer(() => this.#emit(one))).catch(() => this.close());
  }

  #emit(event: AgentEvent): void {
    if (this.closed || event.event === 'query') return;
    if (event.event === 'message') this.emit('message', event.message);
    else if (event.event !== 'gap') this.emit(`member-${event.event}`, event.member);
    else if (!this.emit('gap', event.gap) && this.#warnings.take(realTime.monotonicMs()))
      this.#warn(gapWarning(event.gap), { code: 'GAP' });
  }

  #warn(text: string, details: api.WarningDetails): void {
    if (!this.emit('warning', text, details))
      this.#unheard.print(text, details, realTime.monotonicMs());
  }
}

function refuse(refusal: Failure<AgentError> | undefined): void {
  if (refusal !== undefined) throw errorOf(refusal.error);
}

/** The peer cannot be told of an abort, so it waits for the answers until the timeout. */
function sent<T>(
  name: string,
  signal: AbortSignal | undefined,
  send: () => Promise<T>,
): Promise<T> {
  if (signal === undefined) return settled(send());
  return abortable(name, signal, (cancellation) => {
    cancellation.stop = () => {};
    return settled(send());
  });
}

/** Settles after the callbacks that were deferred, and with the errors of the library. */
async function settled<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw error instanceof ControlError ? errorOf(error) : error;
  } finally {
    await new Promise<void>((done) => defer(done));
  }
}
