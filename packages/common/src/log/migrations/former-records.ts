/** The events that stored logs can contain, although no node writes them. */

export const FORMER_RECORDS = {
  'content-fetched': {
    fields: { id: 'text', bytes: 'number', ms: 'number', from: 'text' },
    severity: 'normal',
    screen: false,
  },
  'content-failed': {
    fields: { id: 'text', reason: 'text', from: 'text' },
    severity: 'warning',
  },
  'content-missed': {
    fields: { id: 'text', bytes: 'number', reason: 'text', author: 'text' },
    severity: 'warning',
  },
} as const;
