/** Probes of a node over a separate connection to its address. */
import { type Address, addressOf, type NodeId } from '@hearsay/common/address';
import {
  OneShotRequest,
  type OneShotRequestOptions,
  type OneShotRequestOutcome,
} from '@hearsay/common/node/one-shot-request';
import { encode } from '@hearsay/common/protocol/codec';
import { formatTimestamp, nameIn } from '@hearsay/common/protocol/message';
import { RateLimiter, TokenBucket } from '@hearsay/common/token-bucket';
import type { PeerContext } from '../context.js';

export function livenessRequest({ runtime, self, settings }: PeerContext): string {
  const timestamp = formatTimestamp(runtime.wallMs());
  return encode({ kind: 'liveness-request', timestamp, ...nameIn(settings.format, self) });
}

/** The fields do not matter: any reply shows that the node is alive. */
export function isLivenessReply(text: string): boolean {
  return text.startsWith('Liveness Reply');
}

export type ProbeOptions = Partial<
  Pick<
    OneShotRequestOptions,
    'answerTimeoutMs' | 'connectTimeoutMs' | 'isLineFramed' | 'endsLineLate' | 'onSent'
  >
>;

/** Sends a liveness request: by default as to a Hearsay peer, with a timeout of one interval. */
export function probeAddress(
  context: PeerContext,
  to: Address,
  done: (outcome: OneShotRequestOutcome) => void,
  options: ProbeOptions = {},
): OneShotRequest {
  const text = livenessRequest(context);
  const answerTimeoutMs = context.settings.livenessIntervalMs;
  const usual = { to, text, isLineFramed: true, answerTimeoutMs, isAnswer: isLivenessReply };
  return new OneShotRequest(context, { ...usual, ...options }, done);
}

/** With TLS, learns the key at an address that a peer has only announced, by dialing it. */
export class AddressVerifier {
  private readonly probeRate: TokenBucket;
  private readonly addressRates: RateLimiter;
  private runningProbes = 0;

  /** @param verified called when the key at an address is known. */
  constructor(
    private readonly context: PeerContext,
    private readonly verified: (id: NodeId) => void,
  ) {
    const { connectRequestsMax, connectRequestsPerSecondMax, rememberedPeersMax } = context.limits;
    const perSecond = 1_000 / context.settings.livenessIntervalMs;
    this.probeRate = new TokenBucket(connectRequestsMax, connectRequestsPerSecondMax);
    this.addressRates = new RateLimiter(1, perSecond, rememberedPeersMax);
  }

  /** Probes an address, at most once an interval. */
  verify(id: NodeId): void {
    const { knownKeys, runtime, limits, health } = this.context;
    if (knownKeys.isVerified(id) || (health.isOverloaded && this.runningProbes > 0)) return;
    const nowMs = runtime.monotonicMs();
    if (!this.addressRates.take(id, nowMs) || !this.probeRate.take(nowMs)) return;
    this.runningProbes += 1;
    // The answer does not matter: the key was checked when the connection opened.
    const done = () => {
      this.runningProbes -= 1;
      if (knownKeys.isVerified(id)) this.verified(id);
    };
    probeAddress(this.context, addressOf(id), done, { answerTimeoutMs: limits.tlsAnswerMs });
  }
}
