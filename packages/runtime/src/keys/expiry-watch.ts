/** Logs when the chain of a node's certificate expires, and warns before that time. */
import type { X509Certificate } from 'node:crypto';
import type { LogRecord } from '@hearsay/common/log/records';
import type { AdmissionFailure } from '@hearsay/common/reasons';
import { realTime, type Timer } from '../system/real-time.js';
import { expiryMsOf, nameOf } from './chains.js';

const dayMs = 86_400_000;

/**
 * The warnings begin when this share of a certificate's life is left, or `noticeMsMax`. Tools renew
 * earlier: usually with a third left, and seldom with less than a sixth.
 */
const noticeShare = 1 / 7;
const noticeMsMax = 30 * dayMs;

/** Timers stand still while a machine is suspended, and do not follow a clock that is set. */
const checkMs = 1_000;

export class ExpiryWatch {
  /** The time of the next warning about each certificate of the chain. */
  private warnAtMs = new Map<X509Certificate, number>();
  private timer: Timer | undefined;

  constructor(private readonly record: (record: LogRecord) => void) {}

  /** @param chain the node's certificate first. The records follow after this call has returned. */
  watch(chain: readonly X509Certificate[]): void {
    this.close();
    const expiry = new Date(Math.min(...chain.map(expiryMsOf)));
    // The year 9999 stands for a certificate that never expires (RFC 5280).
    if (!(expiry.getUTCFullYear() < 9999)) return;
    this.warnAtMs = new Map(chain.map((one) => [one, firstWarningMsOf(one)]));
    this.timer = realTime.setInterval(() => this.check(chain), checkMs).unref();
    void Promise.resolve().then(() => {
      this.record({ event: 'certificate-read', expires: expiry.toISOString() });
      this.check(chain);
    });
  }

  /** Why other nodes refuse the chain, if a part of it has expired. */
  get failure(): AdmissionFailure | undefined {
    const index = [...this.warnAtMs.keys()].findIndex(
      (one) => expiryMsOf(one) <= realTime.wallMs(),
    );
    if (index < 0) return undefined;
    return index === 0 ? 'own-certificate-expired' : 'own-authority-expired';
  }

  close(): void {
    realTime.clearInterval(this.timer);
    this.warnAtMs.clear();
  }

  /** A warning is repeated each day, and when the certificate has expired. */
  private check(chain: readonly X509Certificate[]): void {
    const nowMs = realTime.wallMs();
    for (const [certificate, atMs] of this.warnAtMs) {
      if (nowMs < atMs) continue;
      const expiryMs = expiryMsOf(certificate);
      const hasExpired = nowMs >= expiryMs;
      this.warnAtMs.set(certificate, Math.min(nowMs + dayMs, hasExpired ? Infinity : expiryMs));
      const isOwn = certificate === chain[0];
      const whose = isOwn ? 'this node' : `the authority ${nameOf(certificate)}`;
      const expires = new Date(expiryMs).toISOString();
      const problem = hasExpired
        ? `has expired at ${expires}, so new connections fail`
        : `expires at ${expires}, and new connections will then fail`;
      const file = isOwn || certificate !== chain.at(-1) ? '--cert' : 'the --ca of all nodes';
      // Only a node with `--ca` has a chain, and reads its files again.
      const restart = chain.length === 1 ? ' for the same key, and restart this node' : '';
      this.record({
        event: 'certificate-expiring',
        expires,
        reason: `the certificate of ${whose} ${problem}`,
        remedy: `renew it in ${file}${restart}`,
      });
    }
  }
}

function firstWarningMsOf(certificate: X509Certificate): number {
  const lifeMs = expiryMsOf(certificate) - Date.parse(certificate.validFrom);
  return expiryMsOf(certificate) - Math.min(noticeShare * lifeMs, noticeMsMax);
}
