/** Puts a failed handover into words, for errors, warnings and the command `leave`. */
import type { Loss } from '@hearsay/common/api';
import { pluralize } from '@hearsay/common/pluralize';

export function lossText(loss: Loss): string {
  return `no member that stays has acknowledged ${amountText(loss)}`;
}

export function unfinishedText(unfinished: readonly string[]): string {
  return `the peer has closed before it had finished ${unfinished.join(', ')}`;
}

export function amountText({ messages, entries }: Loss): string {
  const parts = [
    messages > 0 && pluralize(messages, 'message'),
    entries > 0 && `${pluralize(entries, 'change')} of the maps`,
  ];
  return parts.filter(Boolean).join(' and ');
}
