/** What the parts of file sharing have in common, in a peer and in a command. */
import { hash } from 'node:crypto';
import type { Address } from '@hearsay/common/address';
import type { Limits } from '@hearsay/common/limits';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Timers } from '@hearsay/common/node/timers';
import { encodeToSharedBuffer, type FileMessage } from '@hearsay/common/protocol/file-message';

export interface FileContext {
  readonly runtime: Pick<Runtime, 'monotonicMs' | 'sendDatagram'>;
  readonly timers: Timers;
  readonly limits: Limits;
  readonly secretTokens: SecretTokens;
}

/** 64 bits. */
const secretDigits = 16;

/** Random-looking texts. A node that returns one has received it. */
export class SecretTokens {
  private count = 0;

  constructor(private readonly secret: string) {}

  /** Always the same for the same subject. */
  tokenFor(subject: string): string {
    return hash('sha256', `${this.secret} ${subject}`, 'hex').slice(0, secretDigits);
  }

  nextToken(): string {
    this.count += 1;
    return this.tokenFor(`#${this.count}`);
  }
}

export function sendFileMessage({ runtime }: FileContext, to: Address, message: FileMessage): void {
  runtime.sendDatagram(to, encodeToSharedBuffer(message));
}
