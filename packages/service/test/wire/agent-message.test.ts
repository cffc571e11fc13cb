/** The texts of the extension `agent`, as src/wire/README.md gives them. */

import { decode } from '@hearsay/common/protocol/codec';
import { expect, test } from 'vitest';
import {
  type AgentWireMessage,
  decodeAgentMessage,
  encodeAgentMessage,
  hasAgentTitle,
} from '../../src/wire/agent-message.js';

const id = '0123456789abcdef';
const head = '1770000000.123:[::1]:6001:7';

test.each([
  'Member:suspect:127.0.0.1:6001:1770000000123:{"version":"1","run":1,"name":"é","tags":{"a":"b:c"}}',
  'Member:alive:127.0.0.1:6001:1:{"version":"2","run":1,"topics":{"t":{"rate":0.5}},"new":1}:Signed:k:s',
  'Members:0123abcd',
  `Query:${head}:{"text":"load","tags":{"role":"web"},"ms":3000}`,
  `Query:${head}:{"text":"a\\nb}:Signed:k:s","tags":{},"ms":1}`,
  `Answer:${id}:127.0.0.1:6002:{"text":"0.4","more":true}`,
])('%s is written as it was read, and is no message of the assignment', (text) => {
  expect(hasAgentTitle(text)).toBe(true);
  expect(encodeAgentMessage(decodeAgentMessage(text) as AgentWireMessage)).toBe(text);
  expect(decode(text).ok).toBe(false);
});

test.each([
  'Member:asleep:127.0.0.1:6001:1:{"version":"1","run":1}',
  'Member:alive:127.0.0.1:99999:1:{"version":"1","run":1}',
  'Member:alive:127.0.0.1:6001:1:{"run":1}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1"}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1","run":1,"tags":{"__proto__":"x"}}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1","run":1,"tags":["a"]}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1","run":1,"name":"a\\u202eb"}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1","run":1,"topics":{"t":{"rate":0}}}',
  'Member:alive:127.0.0.1:6001:1:{"version":"1","run":1,"topics":{"t":null}}',
  `Query:${head}:{"text":"load","tags":{},"ms":1e9}`,
  `Query:${head}:{"text":1,"tags":{},"ms":1}`,
  `Query:${head}:{"text":"load",}`,
  `Answer:${id}:127.0.0.1:6002:{"text":"","error":"two\\nlines"}`,
])('%s is malformed', (text) => {
  expect(decodeAgentMessage(text)).toBeUndefined();
});
