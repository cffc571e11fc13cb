/** The {@link ConnectedPeer} that `connectPeer` returns: a client of a peer's control socket. */
import { isObject } from '@hearsay/common/protocol/agent-message';
import type { AgentEvent } from '@hearsay/peer/agent/agent';
import { tagsProblem } from '@hearsay/peer/agent/checks';
import { connectControl } from '@hearsay/peer/commands/connect-control';
import { type ControlClient, ControlError } from '@hearsay/peer/commands/control-client';
import { errorOf, readAskOptions, readPublishOptions } from './call-options.js';
import { ListenedEmitter } from './listened-emitter.js';
import { refuseOption } from './node-options.js';
import { checkNames, invalidOption } from './option-reader.js';
import { realEnvironment } from './real-environment.js';
import type {
  AskOptions,
  AskResult,
  ConnectedPeer,
  ConnectedPeerEvents,
  ConnectOptions,
  MemberInfo,
  PublishOptions,
  PublishResult,
  TagChanges,
  Tags,
} from './types.js';

const { defer } = realEnvironment;

export class PeerClient extends ListenedEmitter<ConnectedPeerEvents> implements ConnectedPeer {
  closed = false;
  readonly address: string;
  readonly #client: ControlClient;
  readonly #ended: Promise<void>;
  #isMonitoring = false;

  static async connect(options: ConnectOptions): Promise<ConnectedPeer> {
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

  async publish(content: string | Uint8Array, options?: PublishOptions): Promise<PublishResult> {
    return settled(this.#client.publish(content, readPublishOptions(content, options, defer)));
  }

  async ask(text: string, options: AskOptions = {}): Promise<AskResult> {
    return settled(this.#client.ask(text, readAskOptions(options, defer)));
  }

  async setTags(changes: TagChanges): Promise<Tags> {
    // JSON would drop an undefined value in silence.
    const set = isObject(changes) && Object.entries(changes).filter(([, value]) => value !== null);
    refuseOption(tagsProblem(set && Object.fromEntries(set)));
    return settled(this.#client.setTags(changes));
  }

  async fetchMembers(): Promise<MemberInfo[]> {
    return [...(await settled(this.#client.members()))];
  }

  async leave(): Promise<void> {
    await settled(this.#client.leave());
    await this.#ended;
  }

  close(): Promise<void> {
    this.closed = true;
    this.#client.close();
    return this.#ended;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  protected listenerAdded(event: string): void {
    if (this.#isMonitoring || !/^(message$|member-)/.test(event)) return;
    this.#isMonitoring = true;
    // Without its events the connection must not seem to work.
    this.#client.monitor((one) => defer(() => this.#emit(one))).catch(() => this.close());
  }

  #emit(event: AgentEvent): void {
    if (this.closed || event.event === 'query') return;
    if (event.event === 'message') this.emit('message', event.message);
    else this.emit(`member-${event.event}`, event.member);
  }
}

/** Settles after the callbacks that were deferred, and with the errors of the library. */
async function settled<T>(request: Promise<T>): Promise<T> {
  try {
    return await request;
  } catch (error) {
    throw error instanceof ControlError ? errorOf(error) : error;
  } finally {
    await new Promise<void>(defer);
  }
}
