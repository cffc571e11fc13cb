/** The log records of members, topics, queries, handlers and the control socket. */
export const AGENT_RECORDS = {
  member: {
    fields: { peer: 'text', change: 'text', name: 'text?', tags: 'text?', from: 'text' },
    meaning: 'peer: the member list has changed: `join`, `update`, `suspect`, `dead` or `left`',
    screen: false,
  },
  published: {
    fields: { topic: 'text?', text: 'text?', bytes: 'number', id: 'text', neighbors: 'number' },
    meaning: 'peer: a message of its own on a topic, or a large one',
  },
  delivered: {
    fields: { topic: 'text?', text: 'text?', bytes: 'number', id: 'text', author: 'text' },
    meaning: 'peer: it has received a message on one of its topics, or a large one',
  },
  'message-refused': {
    fields: { topic: 'text?', id: 'text', reason: 'text', author: 'text', from: 'text' },
    meaning: 'peer: a query, a message on a topic or a large one was refused, ignored or rejected',
  },
  slowed: {
    fields: { author: 'text', from: 'text' },
    meaning: 'peer: after rejected messages, it takes one a second of this author by this neighbor',
  },
  'content-fetched': {
    fields: { id: 'text', bytes: 'number', ms: 'number', from: 'text' },
    meaning: 'peer: the content of a large message has arrived, and its SHA-256 is correct',
    screen: false,
  },
  'content-failed': {
    fields: { id: 'text', reason: 'text', from: 'text' },
    meaning: 'peer: a neighbor promised the content of a large message, but did not deliver it',
  },
  'content-missed': {
    fields: { id: 'text', bytes: 'number', reason: 'text', author: 'text' },
    meaning: 'peer: it has given up a large message',
  },
  'query-received': {
    fields: { text: 'text', id: 'text', author: 'text' },
    meaning: 'peer: a query asks for its tags',
  },
  'query-ended': {
    fields: { text: 'text', id: 'text', answers: 'number', silent: 'list', ms: 'number' },
    meaning: 'peer: a query of its own is over; the members that did not answer',
  },
  'answer-failed': {
    fields: { id: 'text', reason: 'text', peer: 'text' },
    meaning: 'peer: its answer or receipt could not be sent to this peer',
  },
  'handler-output': {
    fields: { on: 'text', run: 'number', stream: 'text', text: 'text' },
    meaning: 'peer: a line that a handler has printed',
  },
  'handler-ended': {
    fields: { on: 'text', run: 'number', command: 'text', about: 'text', ms: 'number' },
    meaning: 'peer: a handler has ended with exit code 0; the member or ID that it ran for',
  },
  'handler-failed': {
    fields: { on: 'text', run: 'number?', command: 'text', about: 'text', reason: 'text' },
    meaning: 'peer: a handler has failed, was ended at a limit, or was not started',
  },
  'control-closed': {
    fields: { reason: 'text' },
    meaning: 'peer: a client of the control socket was disconnected at a limit',
  },
  'control-lost': {
    fields: { path: 'text', reason: 'text' },
    meaning:
      'peer: the file of its control socket was removed or replaced, or cannot be made again',
  },
  'control-reopened': {
    fields: { path: 'text' },
    meaning: 'peer: it listens at a control socket again',
  },
} as const;
