/** Keeps the text and the error of an answer within their limits. */

import type { Reply } from '../types.js';
import type { DirectMessage } from '../wire/agent-message.js';
import { isLongerThan } from './parts.js';

const errorCharactersMax = 100;

export function bounded({ text, error }: DirectMessage['body'], bytesMax: number): Reply {
  if (!isLongerThan(text, bytesMax))
    return error === undefined ? { text } : { text, ...errorIn({ error }) };
  const kept = Buffer.from(text.slice(0, bytesMax + 1))
    .toString('utf8', 0, bytesMax)
    .replace(/\ufffd$/, '');
  return { text: kept, ...errorIn({ error: error ?? `cut off after ${bytesMax} bytes` }) };
}

/** An error is one short line. */
export function errorIn({ error }: { readonly error?: string | undefined }): Pick<Reply, 'error'> {
  if (error === undefined) return {};
  return { error: error.slice(0, errorCharactersMax).replace(/[\p{C}\p{Zl}\p{Zp}]/gu, ' ') };
}
