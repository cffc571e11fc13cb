/** The parsers of what students hand in, and of what their programs send and print. */

import { join } from 'node:path';
import { adapterSchema } from '@hearsay/assisted/adapters/adapter';
import { changeTexts, hasEnvelope, unwrapMessage } from '@hearsay/assisted/adapters/envelope';
import { LogReader } from '@hearsay/assisted/adapters/log-reader';
import { MessageCodec } from '@hearsay/assisted/adapters/message-codec';
import { MessageSplitter } from '@hearsay/assisted/adapters/message-splitter';
import { unpickle } from '@hearsay/assisted/adapters/pickle';
import { findMentions, translateAddresses } from '@hearsay/assisted/run/proxy/node-directory';
import { parseFileName } from '@hearsay/grader/class/uploads/student-names';
import { unpackSubmission } from '@hearsay/grader/class/uploads/unpack-submission';
import { OutputLimiter, OutputSplitter } from '@hearsay/grader/program/sandbox/output-recorder';
import { removePath } from '@hearsay/runtime/system/files';
import { Header } from 'tar';
import {
  bytesOf,
  halvesOf,
  type Parser,
  scratchFile,
  scratchFolder,
  stamp,
  textOf,
} from './parser.js';

const adapter = adapterSchema.parse({
  name: 'A',
  peer: { run: 'peer' },
  lines: {
    peer: { list: 'List from {from}: {peers}', received: 'Got {message} from {from} at {clock}' },
  },
});
const codec = new MessageCodec(adapter.dialect);
const gossip = `${stamp}:127.0.0.1:6001:GOSSIP1`;

/** Python's `pickle.dumps` wrote these. Together they have every operation that is read. */
const pickles = [
  '\x80\x04\x95\x1f\0\0\0\0\0\0\0]\x94(\x8c\t127.0.0.1\x94Mq\x17\x86\x94h\x01Jp\x11\x01\0\x86\x94e.',
  '\x80\x02}q\0(X\x02\0\0\0atq\x01G?\xf8\0\0\0\0\0\0X\x01\0\0\0nq\x02\x8a\x06\0\0\0\0\0\x01u.',
  '\x80\x03]q\0(]q\x01X\x01\0\0\0aq\x02ah\x01K\x01\x85q\x03(\x88\x89N)tq\x04}q\x05h\x02K\x01se.',
  '\x80\x04\x8f\x94(K\x01K\x02K\x03\x87\x94\x90.',
  '\x80\x04\x8c\x0e127.0.0.1:6001\x94.',
];

/** Has `src/` and a compressed `src/peer.py`. */
const zip = Buffer.from(
  'UEsDBBQAAAAAAAAAIQAAAAAAAAAAAAAAAAAEAAAAc3JjL1BLAwQUAAAACAAAACEA1avCrw4AAAAkAAAACwAAAHNyYy9w' +
    'ZWVyLnB5KyjKzCvRMNTkKsDNAABQSwECFAMUAAAAAAAAACEAAAAAAAAAAAAAAAAABAAAAAAAAAAAAAAAgAEAAAAAc3Jj' +
    'L1BLAQIUAxQAAAAIAAAAIQDVq8KvDgAAACQAAAALAAAAAAAAAAAAAACAASIAAABzcmMvcGVlci5weVBLBQYAAAAAAgAC' +
    'AGsAAABZAAAAAAA=',
  'base64',
);
const tarBlockBytes = 512;

export const submissionParsers: readonly Parser[] = [
  {
    name: 'pickle',
    accepts: (text) => {
      const pickle = textOf(bytesOf(text));
      changeTexts(pickle, translate);
      return unpickle(pickle) !== undefined;
    },
    samples: pickles,
  },
  {
    name: 'foreign message',
    // The longest text has 100,000 characters, and may consist of valid messages.
    allowedCharacters: 200_000,
    accepts: (text) => {
      const sent = textOf(bytesOf(text));
      changeTexts(sent, translate);
      // The lab's guests read the ID of each message that they send.
      codec.gossipId(unwrapMessage(sent));
      const splitter = new MessageSplitter(codec, { from: 'seed', to: 'peer' });
      // A message with a length is not split, as the proxy waits for its rest.
      const messages = (hasEnvelope(sent) ? [sent] : halvesOf(sent)).flatMap((piece) => {
        splitter.isCutShort(piece);
        return splitter.split(piece);
      });
      return [...messages, ...splitter.finish()].some(({ parsed }) => parsed.kind !== 'other');
    },
    samples: [
      `${gossip}${gossip}:hello\nLiveness Request:${stamp}:127.0.0.1\r\n`,
      `Dead Node:127.0.0.1:6001:${stamp}:127.0.0.1\n127.0.0.1:6001,localhost:6002\n`,
      ...['14        ', '\0\x0e', '\0\0\0\x0e', '\x0e\0\0\0'].map(
        (head) => `${head}127.0.0.1:6001`,
      ),
      `${pickles[4]}${pickles[0]}`,
    ],
  },
  {
    name: 'foreign log',
    accepts: acceptsLog,
    samples: [
      "List from 127.0.0.1:5001: [('127.0.0.1', 6001), ('localhost', 6002)]\n",
      `waiting 1\nwaiting 1\nGot ${gossip} from ('127.0.0.1', 40000) at 12:30:01\r\n`,
    ],
  },
  {
    name: 'upload name',
    accepts: (text) => parseFileName(text).id !== '',
    samples: [
      'Garcia Maria_48213_assignsubmission_file_p2p.zip',
      'P2P_kim_attempt_2026-02-01-10-00-00_p2p.tar.gz',
      'LATE_anon_x7Kq2_99120_p2p.zip',
      'kimjun_LATE_1045_99120_peer.py',
    ],
  },
  { name: 'archive', isCostly: true, accepts: acceptsArchive, samples: [textOf(zip), tarHeader()] },
];

/** Translates addresses as the proxy does. Only the port 6001 belongs to a node. */
function translate(text: string): string {
  const mentions = findMentions(text, ({ port }) => (port === 6001 ? 'peer 1' : undefined));
  return translateAddresses(text, mentions, () => ({ ip: '127.0.2.1', port: 16_001 }));
}

function acceptsLog(text: string): boolean {
  const reader = new LogReader(adapter, codec, {
    nameOf: ({ port }) => (port === 6001 ? 'peer 1' : undefined),
    nameOfSocket: () => undefined,
    withOwnAddresses: translate,
  });
  let isAccepted = false;
  const read = (line: Buffer) => {
    const source = { node: 'peer 1', role: 'peer', file: 'log', line: 1 } as const;
    const events = reader.read(source, line.toString());
    isAccepted ||= events.some(({ event }) => event !== 'other');
  };
  const lines = new OutputSplitter(new OutputLimiter(), read, () => {});
  for (const half of halvesOf(text)) lines.write(bytesOf(half));
  return isAccepted;
}

/** That of a file, without the zeros at its end. */
function tarHeader(): string {
  const block = Buffer.alloc(tarBlockBytes);
  new Header({ path: 'src/peer.py', type: 'File', size: 9, mode: 0o644 }).encode(block);
  return textOf(block).replace(/\0+$/, '');
}

/** A whole archive whose checksum fits this header; otherwise the reader would stop there. */
function tarWith(header: Buffer): Buffer {
  const archive = Buffer.alloc(4 * tarBlockBytes);
  header.copy(archive);
  const checksum = archive.subarray(148, 156).fill(' ');
  const sum = archive.subarray(0, tarBlockBytes).reduce((all, byte) => all + byte, 0);
  checksum.write(`${sum.toString(8).padStart(6, '0')}\0`);
  return archive;
}

async function acceptsArchive(text: string): Promise<boolean> {
  const bytes = bytesOf(text);
  const path = scratchFile('upload.zip', text.startsWith('PK') ? bytes : tarWith(bytes));
  const folder = join(scratchFolder(), 'unpacked');
  removePath(folder, { recursive: true });
  const upload = { path, kind: 'archive', file: 'upload.zip', canvasNumber: 0 } as const;
  return (await unpackSubmission([upload], folder)).ok;
}
