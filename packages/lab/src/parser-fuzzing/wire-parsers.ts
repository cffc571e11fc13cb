/** The parsers of what nodes receive from other nodes. */

import { FileMessageReader } from '@hearsay/assisted/run/proxy/datagram-proxy';
import { parseNodeIds } from '@hearsay/common/address';
import { LIMITS } from '@hearsay/common/limits';
import { decode } from '@hearsay/common/protocol/codec';
import { FrameDecoder } from '@hearsay/common/protocol/framing';
import { isLocalTime, localTimeLength, parseLocalTime } from '@hearsay/common/protocol/local-time';
import { readSigned } from '@hearsay/common/signatures';
import {
  decodeFileMessage,
  encodeFileMessage,
  type FileMessage,
  isFileMessage,
} from '@hearsay/peer/variants/files/file-message';
import { decodeDatagram } from '@hearsay/peer/variants/udp/datagram';
import { isWholeRecord, serverNameOf } from '@hearsay/runtime/sockets/client-hello';
import {
  decodeAnswer,
  decodeRequest,
  digestBuckets,
  statementText,
} from '@hearsay/seed/voting-message';
import { SERVICE_LIMITS } from '@hearsay/service/limits';
import { mapFileHeader, parseMapFile } from '@hearsay/service/maps/map-file';
import { decodeAgentMessage } from '@hearsay/service/wire/agent-message';
import { decodeBatch } from '@hearsay/service/wire/batch';
import { decodeDirectFrame } from '@hearsay/service/wire/direct-frame';
import { valueIn } from '@hearsay/service/wire/map-delta';
import {
  decodeStreamMessage,
  encodeStreamMessage,
  parseStreamKey,
} from '@hearsay/service/wire/stream-message';
import { keyOf, topicIn, unpacked } from '@hearsay/service/wire/topic-key';
import { decodePage } from '@hearsay/service/wire/topics-frame';
import { bytesOf, fingerprint, halvesOf, type Parser, sign, stamp, textOf } from './parser.js';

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
  `Liveness Inquiry:127.0.0.1:6001:${fingerprint}`,
  '20/12/2026 19:38:23good morning',
  // Other spellings.
  "[('127.0.0.1', 6001), ('127.0.0.1', 6002)]",
  'New Connection Request From : :6001',
  'Liveness Request:21-12-2026 23-05-09:127.0.0.1',
];

const signed = (text: string) => text + sign(text);
const vote = 'Vote:127.0.0.1:6001:hearsay:1:1769938200';
export const certificate = `${vote.replace('Vote', 'Certificate')}${sign(vote)}${sign(vote)}`;

const peer = { ip: '127.0.0.1', port: 6001 };
const sha256 = '0f'.repeat(32);
const fileMessages: readonly FileMessage[] = [
  { msgtype: 'ping', msgid: 2n ** 40n },
  { msgtype: 'pong', replyto: Uint8Array.of(1, 2) },
  { msgtype: 'peerlist', replyto: 1.5, peers: [peer, { ip: '::1', port: 1 }] },
  { msgtype: 'search', msgid: 'a', filename: 'a.txt', searchid: 'b', hops: 3 },
  { msgtype: 'searchresult', replyto: 'a', atpeer: peer },
  { msgtype: 'getfile', msgid: 7, filename: 'a', offset: 2 ** 33, length: 9, token: 't', sha256 },
  { msgtype: 'filecontents', replyto: 7, filecontents: Uint8Array.of(0, 255), size: 2, sha256 },
];

const stream = '127.0.0.1:6001/7';
const batches = [
  `Batch:${stamp}:127.0.0.1:6001:7:1:2:\n\0\x01t\0\0\0\x01a\x07\0\0\0\x02\xff\0`,
  `${stamp}000007:127.0.0.1:6001:GOSSIP2:hello\n`,
];

export const wireParsers: readonly Parser[] = [
  {
    name: 'frame',
    accepts: (text) => {
      const frame = new FrameDecoder(1_024);
      const events = halvesOf(text).flatMap((half) => [...frame.push(bytesOf(half))]);
      return [...events, frame.end()].some((event) => event?.kind === 'message');
    },
    samples: [`${messages.join('\n')}\n`, ...messages, `${messages[0]}\r\n\r\n`],
  },
  { name: 'message', accepts: (text) => decode(text).ok, samples: messages },
  {
    name: 'peer list',
    accepts: (text) => parseNodeIds(text) !== undefined,
    samples: ['127.0.0.1:6001,,[2001:DB8:0::1]:6002,10.0.0.1:65535'],
  },
  {
    name: 'datagram',
    accepts: (text) => {
      const datagram = decodeDatagram(bytesOf(text));
      const time = datagram?.text.slice(0, localTimeLength) ?? '';
      return isLocalTime(time) && parseLocalTime(time, 0) > 0;
    },
    samples: ['', '\n0123456789abcdef:', '\n0123456789abcdef:[::1]:6001'].map(
      (trailer) => `20/12/2026 19:38:23good morning${trailer}`,
    ),
  },
  {
    name: 'signature',
    // A false signature counts as accepted too, since the parser has read it to its end.
    accepts: (text) => readSigned(text)?.isGenuine() !== undefined,
    samples: [signed(`${stamp}:127.0.0.1:6001:GOSSIP1:hello`)],
  },
  {
    name: 'vote',
    accepts: (text) => {
      const request = decodeRequest(text);
      if (request === undefined || request.kind === 'digest')
        return (request ?? decodeAnswer(text)) !== undefined;
      return request.signatures.every((one) => readSigned(statementText(request) + one));
    },
    samples: [
      signed(vote),
      signed('Vote:[::1]:6001:classic:2:1'),
      certificate,
      `Digest:${Array(digestBuckets).fill('0123abcd')}`,
      `Voter Key:${fingerprint}`,
      'Voter Key Refused',
      'Differences:0,17,63',
      'Removal Held:127.0.0.1:6001:2',
      'Renewal Request:[::1]:6001',
    ],
  },
  {
    name: 'agent message',
    accepts: (text) => decodeAgentMessage(text) !== undefined,
    samples: [
      'Member:alive:[::1]:6001:1769938200123:{"version":[0,1,2],"version":"1","run":1,"tags":{"a":"b"},"topics":{"t":{}}}',
      `Query:${stamp}:127.0.0.1:6001:3:{"text":"load","tags":{},"ms":3000}:Signed:a:b`,
      'Answer:0123456789abcdef:127.0.0.1:6002:{"text":"","error":"no handler"}',
      'Members:0123abcd',
      'Member Probe:1769938200123',
      'Member Unreached:10.0.0.1:7000:1769938200123',
      'Member:left:10.0.0.1:1:2:{"version":[0,1,2],"version":"1","run":1,"name":"a","topics":{"t":{"rate":5,"size":9}}}',
    ],
  },
  {
    name: 'stream frame',
    accepts: (text) => {
      const frame = new FrameDecoder(1_024);
      frame.binaryBytesMax = 4_096;
      const [event] = halvesOf(text).flatMap((half) => frame.push(bytesOf(half)));
      const decoded = event?.kind === 'binary' ? decodeStreamMessage(event.payload) : undefined;
      if (decoded?.message.type === 'direct')
        return decodeDirectFrame(decoded.message, decoded.part, '127.0.0.1:6001') !== undefined;
      if (decoded?.message.type !== 'data') return decoded !== undefined;
      return (
        (parseStreamKey(decoded.message.stream) && decodeBatch(decoded.part, false)) !== undefined
      );
    },
    samples: [
      encodeStreamMessage({ type: 'notes', notes: [[stream, 1, 2, true]] }),
      encodeStreamMessage({ type: 'synced', number: 1, stream, next: 3 }),
      encodeStreamMessage({ type: 'base', stream, next: 3, totals: [['a:b', 2]], proof: 'x' }),
      encodeStreamMessage({ type: 'topics', needs: ['[::1]:1'], notes: [['[::1]:1', 7, 2, 1]] }),
      encodeStreamMessage(
        {
          type: 'direct',
          runs: [1, 2],
          items: [
            ['request', '0123456789abcdef', 2, 7, 3_000],
            ['answer', '0123456789abcdef', -1, 1, 'no handler'],
          ],
        },
        bytesOf('abc'),
      ),
      encodeStreamMessage(
        {
          type: 'direct',
          runs: [1, 2],
          takesParts: true,
          items: [
            ['request', '0123456789abcdef', 2, 7, 3_000, { part: [1, 122_882, 'utf8'] }],
            ['answer', '0123456789abcdef', 1, 1, null, { part: [0, 1, 'bytes'] }],
            ['answer', '0123456789abcdef', '', 1, 'closing', { declined: true }],
          ],
        },
        bytesOf('abc'),
      ),
      encodeStreamMessage({ type: 'closing', others: ['[::1]:1'], lastRequest: [1, 7, 2] }),
      ...batches.map((batch) =>
        encodeStreamMessage({ type: 'data', stream, last: 2, ageMs: 5, offset: 0 }, bytesOf(batch)),
      ),
    ].map(textOf),
  },
  {
    // The text is the key of a topic, a line break, and the content of a message.
    name: 'topic key',
    accepts: (text) => {
      const [key = '', content = ''] = text.split(/\n(.*)/s);
      unpacked(key, bytesOf(content));
      return keyOf(topicIn(key, content)) === key;
    },
    samples: [
      'hearsay:t:_8OpIGE\ntext',
      `${keyOf('é'.repeat(50))}\n${Buffer.from('é'.repeat(50)).toString('base64url')} text`,
    ],
  },
  {
    name: 'topic page',
    accepts: (text) => decodePage(text) !== undefined,
    samples: [
      'Page:{"member":"[::1]:1","run":7,"number":2,"version":3,"size":2,"first":1,' +
        '"add":["a:b",["c",{"rate":5,"size":9,"count":2,"spelling":"YQ"}]],"remove":["d"]}',
    ],
  },
  {
    // Frames have the same lines as the data file.
    name: 'map delta',
    allowedCharacters: 800_000,
    accepts: (text) => {
      const parsed = parseMapFile(bytesOf(text), { ...LIMITS, ...SERVICE_LIMITS });
      if (!parsed.ok) return false;
      for (const map of parsed.value.data.maps.values())
        for (const { write } of map.values()) valueIn(write);
      return true;
    },
    samples: [
      `${mapFileHeader}["writer","10.0.0.1:7000/17/a",2,5,1]\n[3,9,"m","k",{"a":[1]}]\n` +
        '[4,10,"m","b","AAE=","base64"]\n[5,11,"m","k"]\n["outdated",1,2]\n["end",3]\n',
    ],
  },
  {
    name: 'TLS hello',
    accepts: (text) => isWholeRecord(bytesOf(text)) && serverNameOf(bytesOf(text)) !== undefined,
    samples: [
      // The server name follows one cipher suite, one compression and another extension.
      `\x16\x03\x01\0\x42\x01\0\0\x3e\x03\x03${'r'.repeat(32)}\0\0\x02\x13\x01\x01\0\0\x13` +
        '\0\x2b\0\x03\x02\x03\x04\0\0\0\x08\0\x06\0\0\x03a.b',
    ],
  },
  {
    name: 'file message',
    accepts: (text) => {
      const bytes = bytesOf(text);
      // The lab's proxy reads the same datagrams.
      new FileMessageReader(() => 'peer 1').read('peer 1', 'peer 2', bytes);
      const decoded = decodeFileMessage(bytes);
      if (!decoded.ok || !isFileMessage(bytes)) return false;
      // An answer repeats the ID, whatever it is.
      const { value } = decoded;
      return (
        !('msgid' in value) ||
        encodeFileMessage({ msgtype: 'pong', replyto: value.msgid }).length > 0
      );
    },
    samples: [
      ...fileMessages.flatMap((one) =>
        [true, false].map((is) => textOf(encodeFileMessage(one, is))),
      ),
      // Its ID is a list with a map, an extension type and a long text.
      '\x82\xa7msgtype\xa4ping\xa5msgid\x93\x81\x01\x02\xd4\x01\x02\xda\0\x01a',
    ],
  },
];
