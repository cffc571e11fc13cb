/** Puts a failed handover into words, for errors, warnings and the command `leave`. */
import type { Loss } from '@hearsay/common/api';
import { pluralize } from '@hearsay/common/pluralize';

export function lossText({ messages, entries }: Loss): string {
  const lost = [
    messages > 0 && pluralize(messages, 'message'),
    entries > 0 && `${pluralize(entries, 'change')} of the maps`,
  ];
  return `no member that stays has acknowledged ${lost.filter(Boolean).join(' and ')}`;
}
