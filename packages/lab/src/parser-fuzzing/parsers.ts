/** All parsers of external input, with valid samples. */
import { parseConfig } from '@hearsay/common/config-text';
import { LIMITS } from '@hearsay/common/limits';
import { parseLogLine } from '@hearsay/common/log/log-line';
import {
  InMemoryPeerStore,
  parsePeerStore,
  peerStoreHeader,
} from '@hearsay/common/node/peer-store';
import { decodeAgentMessage } from '@hearsay/common/protocol/agent-message';
import { decode } from '@hearsay/common/protocol/codec';
import { FrameDecoder } from '@hearsay/common/protocol/framing';
import { parseAdapter } from '../adapters/load-adapter.js';
import { parseScenario } from '../scenarios/load-scenarios.js';
import { parsedCharactersMax } from '../yaml/syntax-correction.js';

export interface Parser {
  readonly name: string;
  /** Returns whether the text is valid. */
  accepts(text: string): boolean;
  readonly samples: readonly string[];
  /** A text is not too slow if valid texts of this total length take as long. Default: 0. */
  readonly allowedCharacters?: number;
}

/** Twice what the search for a YAML mistake parses, which takes over 100 ms on a slow machine. */
const yamlCharacters = 2 * parsedCharactersMax;

const stamp = '1769938200.123';
const messages = [
  '127.0.0.1:6001:Hearsay/1',
  '127.0.0.1:6001,[2001:db8::1]:6002,127.0.0.1:6003',
  'New Connect Request From:[::1]:6001:Hearsay/1',
  'New Connect Refused:full',
  `Liveness Request:${stamp}:127.0.0.1:6001`,
  `Liveness Reply:${stamp}:127.0.0.1:6001:[::1]:6002`,
  `${stamp}:127.0.0.1:6001:GOSSIP12:hello, world: [x]`,
  `${stamp}:10.0.0.1:7`,
  `Dead Node:127.0.0.1:6001:${stamp}:127.0.0.1:6002`,
  'Extensions:repair,other',
  `Compare:${stamp}:${stamp}:a:${Array(16).fill('0123abcd')}`,
  `Holding:${stamp}:${stamp}::0123456789abcdef`,
  'Wanted:0123456789abcdef,0123456789abcdef',
];
const time = '2026-02-02T02:40:00.123Z';

export const parsers: readonly Parser[] = [
  {
    name: 'frame',
    accepts: (text) => {
      const frame = new FrameDecoder(1_024);
      const bytes = Buffer.from(text, 'latin1');
      // In two chunks, as a network may deliver it.
      const middle = bytes.length >> 1;
      const events = [
        ...frame.push(bytes.subarray(0, middle)),
        ...frame.push(bytes.subarray(middle)),
      ];
      return [...events, frame.end()].some((event) => event?.kind === 'message');
    },
    samples: [`${messages.join('\n')}\n`, ...messages, `${messages[0]}\r\n\r\n`],
  },
  { name: 'message', accepts: (text) => decode(text).ok, samples: messages },
  {
    name: 'agent message',
    accepts: (text) => decodeAgentMessage(text) !== undefined,
    samples: [
      'Member:alive:[::1]:6001:1769938200123:{"version":"1","tags":{"a":"b"},"topics":{"t":{}}}',
      `Topic:${stamp}:127.0.0.1:6001:1:{"topic":"builds","text":"a\\nb"}`,
      `Large:${stamp}:127.0.0.1:6001:2:{"sha256":"${'0f'.repeat(32)}","size":40000}`,
      `Query:${stamp}:127.0.0.1:6001:3:{"text":"load","tags":{},"ms":3000}:Signed:a:b`,
      'Answer:0123456789abcdef:127.0.0.1:6002:{"text":"","error":"no handler"}',
      'Block:0123456789abcdef:1:QUJD',
    ],
  },
  {
    name: 'config',
    accepts: (text) => parseConfig(text).ok,
    // Twice the longest text, whose 10,000 lines take almost 100 ms on a slow machine.
    allowedCharacters: 200_000,
    samples: ['# seeds\n127.0.0.1:5001\r\n127.0.0.1,5002 # one more\n[::1]:5003\n'],
  },
  {
    name: 'memory',
    accepts: (text) => parsePeerStore(Buffer.from(text), new InMemoryPeerStore(LIMITS)).ok,
    samples: [
      `${peerStoreHeader}peer 127.0.0.1:6001 ${Array(13).fill('K3QF').join('-')}\n` +
        `peer [::1]:6002\nheard ${'0f'.repeat(32)} ${stamp}\nforgotten [::1]:6002\n`,
    ],
  },
  {
    name: 'log line',
    accepts: (text) => parseLogLine(text).ok,
    samples: [
      `${time} [peer 127.0.0.1:6001] gossip-received message="a \\"b\\" \\u{a}" hash=e5 from=x`,
      `${time} [seed [::1]:5001] list peers=127.0.0.1:6001,127.0.0.1:6002 from=127.0.0.1:5001`,
      `{"time":"${time}","role":"seed","address":"x","event":"listed","peer":"127.0.0.1:6001"}`,
    ],
  },
  {
    name: 'scenario',
    accepts: (text) => parseScenario('scenario.yaml', text).ok,
    allowedCharacters: yamlCharacters,
    samples: [
      'title: T\nnetwork: { peers: 3, links: [1-2, 2-3], classic: peer 2 }\nsteps:\n' +
        '  - start: everything\n  - { invite: guests 1-2, manner: mute }\n' +
        '  - cut: [peers 1-2, peer 3]\n  - { expect: keeps-running, rule: A8 }\n',
      'title: T\nnetwork: { files: [{ name: a.txt, bytes: 9, at: peers 1-2 }] }\n' +
        'steps: [{ start: peers }, { fetch: a.txt, at: peer 3 }, { expect: keeps-running }]\n',
      'title: T\nnetwork: { seeds: 3, peers: 4 }\nsteps:\n  - start: everything\n' +
        '  - expect: removed\n    about: peer 2\n    rule: A12\n    within: 5 liveness + 3s\n',
    ],
  },
  {
    name: 'adapter',
    accepts: (text) => parseAdapter('adapter.yaml', text).ok,
    allowedCharacters: yamlCharacters,
    samples: [
      'name: A\npeer: { run: "node peer.js {port}", log: "log_{port}.txt" }\n' +
        'timing: { gossip: 5s, strikes: 3 }\nlimits: { memory: 512 }\n' +
        'lines: { peer: { made: "Made {message}" } }\n',
    ],
  },
];
