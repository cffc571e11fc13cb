/** What the parts of file sharing have in common, in a peer and in a command. */
import { hash } from 'node:crypto';
import type { Address } from '@hearsay/common/address';
import type { Runtime } from '@hearsay/common/node/runtime';
import type { Timers } from '@hearsay/common/node/timers';
import { encodeToSharedBuffer, type FileMessage } from './file-message.js';
import type { FileLimits } from './limits.js';

export interface FileContext {
  readonly runtime: Pick<Runtime, 'monotonicMs' | 'sendDatagram'>;
  readonly timers: Timers;
  readonly limits: FileLimits;
  readonly secretTokens: SecretTokens;
}

/** Hexadecimal digits of a token: 64 bits cannot be guessed. */
const secretDigits = 16;

/** Makes texts that others cannot guess. A node that returns one must have received it. */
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

/** Asks a provider for no bytes of a file. It answers with the size, the SHA-256 and a token. */
export function requestFileInfo(
  context: FileContext,
  to: Address,
  msgid: string,
  filename: string,
) {
  sendFileMessage(context, to, { msgtype: 'getfile', msgid, filename, length: 0, binary: true });
}
