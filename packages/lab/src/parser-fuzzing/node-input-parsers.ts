/** The parsers of what nodes read on their machine: files, options, typed lines and requests. */

import { dirname } from 'node:path';
import { parseConfig } from '@hearsay/common/config-text';
import { LIMITS } from '@hearsay/common/limits';
import { parseLogLine } from '@hearsay/common/log/log-line';
import {
  InMemoryPeerStore,
  parsePeerStore,
  peerStoreHeader,
} from '@hearsay/common/node/peer-store';
import { parseTopicName, tagsProblem } from '@hearsay/common/options/profile';
import { bytesOfName, nameOfBytes } from '@hearsay/common/protocol/topic-name';
import { success } from '@hearsay/common/result';
import { peerProgram } from '@hearsay/peer/cli/run-peer';
import { parseCommand } from '@hearsay/peer/console/command-parser';
import { readCommandLine } from '@hearsay/runtime/cli/command-line';
import { shardOption } from '@hearsay/runtime/cli/shard';
import { decodeText } from '@hearsay/runtime/files/text-encoding';
import { readCredentials } from '@hearsay/runtime/keys/credentials-file';
import { certificateFormatProblem, keyFormatProblem } from '@hearsay/runtime/keys/key-formats';
import { parseSecrets } from '@hearsay/runtime/keys/secrets';
import { reserveLog } from '@hearsay/runtime/log/log-name';
import { findLogOwner } from '@hearsay/runtime/log/log-owner';
import { parseSeedData, seedDataHeader } from '@hearsay/seed/store/seed-data';
import type { Agent } from '@hearsay/service/agent';
import { publishRefusal, queryRefusal } from '@hearsay/service/checks';
import { ControlServer } from '@hearsay/service/control/control-server';
import { MemoryBudget } from '@hearsay/service/memory/budget';
import { REDIS_LIMITS } from '@hearsay/service/redis/limits';
import { RequestParser } from '@hearsay/service/redis/request-parser';
import { matchesBytes } from '@hearsay/service/topic-lists/patterns';
import { eventOfCutLine, eventOfLogLine, eventOfStoryLine } from '@hearsay/web/read/log-line-event';
import {
  bytesOf,
  fingerprint,
  halvesOf,
  logTime,
  type Parser,
  sampleKey,
  scratchFile,
  stamp,
  textOf,
} from './parser.js';
import { certificate } from './wire-parsers.js';

/** The certificate of `sampleKey`, which is valid until 2120. */
const certificateDer = Buffer.from(
  'MIHWMIGJoAMCAQICAQEwBQYDK2VwMBIxEDAOBgNVBAMTB2hlYXJzYXkwIBcNMjAwMTAxMDAwMDAwWhgPMjEyMDAxMDEw' +
    'MDAwMDBaMBIxEDAOBgNVBAMTB2hlYXJzYXkwKjAFBgMrZXADIQAsdbZLyAX0T9dd78XqSc3FPNKWJQ0uDW68J5mGcDj6' +
    'r6MCMAAwBQYDK2VwA0EAUjhtbWjbwBVFtukqsFUM8ZycQvo1uWs19bMxmz/b/GfJUnISn5noZ/wkLmIWsh8tCPKtRfbY' +
    'DwvziIO5w5rrDQ==',
  'base64',
);
const keyBase64 = sampleKey.export({ type: 'pkcs8', format: 'der' }).toString('base64');
const keyPem = sampleKey.export({ type: 'pkcs8', format: 'pem' }).toString();

const config = '# seeds\n127.0.0.1:5001\r\n127.0.0.1,5002 # one more\n[::1]:5003\n';
const started =
  `${logTime} [seed 127.0.0.1:5001] seed-started version=1 node=v20 process=0 ` +
  'config=a seeds="" trustReports=false probeIntervalMs=1';

export const nodeInputParsers: readonly Parser[] = [
  {
    name: 'config',
    accepts: (text) => parseConfig(decodeText(bytesOf(text))).ok,
    allowedCharacters: 800_000,
    samples: [
      config,
      textOf(Buffer.from(`\ufeff${config}`, 'utf16le')),
      'Node ID;IP;Port\nnode1;"seed1";5001 # caf\xe9\n',
    ],
  },
  {
    name: 'memory',
    accepts: (text) => parsePeerStore(Buffer.from(text), new InMemoryPeerStore(LIMITS)).ok,
    samples: [
      `${peerStoreHeader}peer 127.0.0.1:6001 ${fingerprint}\n` +
        `peer [::1]:6002\nheard ${'0f'.repeat(32)} ${stamp}\nforgotten [::1]:6002\n`,
    ],
  },
  {
    name: 'seed data',
    accepts: (text) => {
      const parsed = parseSeedData(text);
      if (!parsed.ok) return false;
      const { peers, certificates, floor } = parsed.value.data;
      return peers.length + certificates.length + floor > 0;
    },
    samples: [
      `own key ${keyBase64}\nown tls QUJD end\nown floor 4\nvoter [::1]:5002 ${fingerprint}\n`,
      'peer 127.0.0.1:6001 hearsay\r\npeer [::1]:6002 classic\npeer [::1]:6002 deleted\npeer 1',
      `certificate 127.0.0.1:6001 ${certificate}\n`,
    ].map((lines) => seedDataHeader + lines),
  },
  {
    name: 'key files of other tools',
    isCostly: true,
    accepts: (text) => {
      const file = { path: 'file', bytes: Buffer.from(bytesOf(text)) };
      const asKey = keyFormatProblem(file, { hasAuthority: true });
      return (certificateFormatProblem(file, '--ca') ?? asKey) !== undefined;
    },
    samples: [textOf(certificateDer), '-----BEGIN PKCS7-----\nMIIB\n-----END PKCS7-----\n'],
  },
  {
    name: 'key files',
    isCostly: true,
    accepts: (text) => {
      // Changed bytes reach further than changed Base64, so one sample is the bare certificate.
      const pem = text.startsWith('0') ? keyPem + certificatePemOf(bytesOf(text)) : text;
      const [key = '', cert = ''] = pem.split(/(?=-----BEGIN C)/);
      return readCredentials(scratchFile('key', key), scratchFile('cert', cert)).ok;
    },
    samples: [
      `Bag Attributes\n  friendlyName: a sample\n${keyPem}${certificatePemOf(certificateDer)}`,
      textOf(certificateDer),
    ],
  },
  {
    name: 'secrets',
    accepts: (text) => parseSecrets(text).ok,
    samples: [
      '# samples\n9F2C41D7B86E05A3C1F4E8027D5B96AE, "q3J/8vXk2LmZ+0pRt7YbN4cWd9HsAe1/Gf=="\n',
    ],
  },
  {
    name: 'log line',
    accepts: (text) => {
      // The page reads the same lines, and those of a simulation's story.
      const events = [eventOfLogLine(text), eventOfCutLine(text)];
      if (text.includes('-started')) findLogOwner(scratchFile('log', `${text}\n`));
      return parseLogLine(text).ok ? events.some(Boolean) : eventOfStoryLine(text) !== undefined;
    },
    samples: [
      `${logTime} [peer 127.0.0.1:6001] gossip-received message="a \\"b\\" \\u{a}" hash=e5 from=x`,
      `${logTime} [seed [::1]:5001] list peers=127.0.0.1:6001,127.0.0.1:6002 from=127.0.0.1:5001`,
      `{"time":"${logTime}","role":"seed","address":"x","event":"listed","peer":"127.0.0.1:6001"}`,
      `${logTime} [peer 10.0.0.1:1] gossip-received message=a hash=${'0f'.repeat(32)} from=[::1]:2`,
      `${logTime} [peer 10.0.0.1:1] strike neighbor=10.0.0.2:1 strikes=2`,
      started,
      '   20.000  peer 4 crashes',
    ],
  },
  {
    name: 'log reservation',
    isCostly: true,
    accepts: (text) => {
      const dir = dirname(scratchFile('.peerlog_6001.txt.starting', text));
      const log = reserveLog({ role: 'peer', address: '192.0.2.1:6001', port: 6001, dir });
      log.release();
      return log.path.endsWith('peerlog_6001.txt');
    },
    samples: ['{"address":"192.0.2.1:6001","process":1,"machine":"another"}'],
  },
  {
    name: 'typed line',
    accepts: (text) => parseCommand(text).kind !== 'unknown',
    samples: ['hello \u202e', '//text', '/peers', '/get "a b.txt"', '/forget [::1]:6001', '/leave'],
  },
  {
    name: 'command line',
    isCostly: true,
    accepts: (text) => {
      // Other commands have these values.
      const others = [shardOption.parse(text), parseTopicName(text)];
      return (
        readCommandLine(peerProgram, text.split(' ')).kind === 'run' || others.some(({ ok }) => ok)
      );
    },
    samples: [
      '--port 6001 --host ::1 --advertise [::1]:6001 --connect 5000,seed1:5001 --alpha 0.5',
      '--name a --tag role=web --topic builds,rate=5,size=1MB --on query:load=uptime',
      '--gossip-interval off --period 1.5s --transport tls --no-seeds',
      '--pattern user:* --redis [::1]:0',
      '3/20',
    ],
  },
  {
    name: 'control request',
    accepts: acceptsRequests,
    samples: [
      '{"id":1,"method":"members"}\n{"id":"b","method":"monitor","params":{}}\r\n\n{"method":"ping"}',
      '{"id":2,"method":"publish","params":{"text":"a\\n\\u00e9","topic":"t","timeoutMs":5}}\n',
      '{"id":3,"method":"ask","params":{"text":"load","tags":{"role":"web"}}}\n',
      '{"id":4,"method":"setTags","params":{"tags":{"role":"db","zone":"a"}}}\n',
    ],
  },
  {
    name: 'redis request',
    accepts: acceptsRedisRequests,
    samples: [
      '*3\r\n$7\r\nPUBLISH\r\n$4\r\nnews\r\n$3\r\n\xff\r\n\r\n*1\r\n$4\r\nping\r\n*0\r\n',
      `subscribe "a b\\x41\\n" 'c\\'d'\r\n\nPING\n`,
    ],
  },
  {
    name: 'topic pattern',
    accepts: (text) => {
      const [pattern, topic] = halvesOf(text);
      const name = nameOfBytes(textOf(bytesOf(topic.slice(0, LIMITS.topicBytesMax))));
      return matchesBytes(pattern.slice(0, LIMITS.patternBytesMax), bytesOfName(name));
    },
    // The first half of a text is the pattern.
    samples: ['u*:[^a-c\\]]?\\*' + 'user:\xc3\xa9\xff:1:d\xff*', 'a*b*c?' + 'a-b-cd'],
  },
];

function acceptsRedisRequests(text: string): boolean {
  const parser = new RequestParser(REDIS_LIMITS);
  let count = 0;
  for (const half of halvesOf(text)) {
    parser.push(bytesOf(half));
    for (
      let next = parser.next('runs-requests');
      next !== undefined;
      next = parser.next('runs-requests')
    ) {
      if ('problem' in next) return false;
      count += 1;
    }
    parser.keepRest();
  }
  return count > 0;
}

function certificatePemOf(der: Buffer): string {
  return `-----BEGIN CERTIFICATE-----\n${der.toString('base64')}\n-----END CERTIFICATE-----\n`;
}

/** Gives the text to a session of the control socket, and its requests to the agent's checks. */
function acceptsRequests(text: string): boolean {
  let isAccepted = false;
  const accept = (refusal?: unknown) => {
    isAccepted ||= refusal === undefined;
    return success({});
  };
  const unread = { length: 0, clear: () => {} };
  const agent: Partial<Agent> = {
    publish: (content, options) => accept(publishRefusal(content, options)),
    ask: (query, options) => accept(queryRefusal(query, options)),
    setTags: (tags) => accept(tagsProblem(tags)),
    refreshMembers: () => accept(),
    watchMembers: () => accept(),
    listen: () => () => {},
    subscribeSink: (() => accept()) as unknown as Agent['subscribeSink'],
    table: { selectors: [], end: accept } as unknown as Agent['table'],
    memory: new MemoryBudget(LIMITS, 0),
    shellReaders: new Map(),
    life: { work: new Set() } as unknown as Agent['life'],
    flow: { readers: { create: () => unread }, changed: () => {} } as unknown as Agent['flow'],
  };
  const peer = { agent: agent as Agent, leave: accept, record: () => {}, monotonicMs: () => 0 };
  const session = new ControlServer(peer).accept({ write: () => true, end: () => {} });
  for (const half of halvesOf(text)) session.received(bytesOf(half));
  session.ended();
  return isAccepted;
}
