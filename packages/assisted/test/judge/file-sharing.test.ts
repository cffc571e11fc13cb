import type { FileMessageSummary, NodeName } from '@hearsay/grader/history/run-event';
import { describe } from 'vitest';
import { expectVerdict, type HistoryBuilder } from './history-builder.js';

type MessageFields = Partial<Omit<FileMessageSummary, 'kind' | 'what'>>;

/** Sends a message of the file protocol by datagram. */
function sendFileMessage(
  builder: HistoryBuilder,
  from: NodeName,
  to: NodeName,
  what: FileMessageSummary['what'],
  fields: MessageFields = {},
): HistoryBuilder {
  const message = { kind: 'files', what, id: '1', datagramBytes: 100, ...fields } as const;
  return builder.send(from, to, message, 0);
}

/** Peer 3 has a file. */
function startWithFile(builder: HistoryBuilder, bytes = 2_000): HistoryBuilder {
  builder.start();
  return builder.add({ kind: 'has-file', node: 'peer 3', file: 'a.txt', bytes, isRight: true });
}

describe('questions', () => {
  expectVerdict('pings-answered', 'pass', 'the answer comes', (builder) => {
    sendFileMessage(builder.start(), 'guest 1', 'peer 1', 'ping');
    sendFileMessage(builder, 'peer 1', 'guest 1', 'pong');
  });
  expectVerdict('pings-answered', 'fail', 'only another request is answered', (builder) => {
    sendFileMessage(builder.start(), 'guest 1', 'peer 1', 'ping');
    sendFileMessage(builder, 'peer 1', 'guest 1', 'pong', { id: '2' });
  });
  expectVerdict('pings-answered', 'unknown', 'no request was sent', (builder) => builder.start());

  const list = (peers: NodeName[]) => (builder: HistoryBuilder) => {
    sendFileMessage(builder.start(), 'guest 1', 'peer 1', 'getpeerlist');
    sendFileMessage(builder, 'peer 1', 'guest 1', 'peerlist', { peers });
  };
  expectVerdict('peers-listed', 'pass', 'other peers are listed', list(['peer 2']));
  expectVerdict('peers-listed', 'fail', 'the client itself is listed', list(['peer 2', 'guest 1']));
  expectVerdict('peers-listed', 'fail', 'too few peers are listed', list(['peer 2']), { count: 2 });

  const find = (provider: NodeName) => (builder: HistoryBuilder) => {
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 1', 'search', { file: 'a.txt' });
    sendFileMessage(builder, 'peer 1', 'guest 1', 'searchresult', { peers: [provider] });
  };
  expectVerdict('holder-found', 'pass', 'the answer names the node with the file', find('peer 3'));
  expectVerdict('holder-found', 'fail', 'the answer names another node', find('peer 2'));
});

describe('searches that are passed on', () => {
  const pass = (times: number, fields: MessageFields) => (builder: HistoryBuilder) => {
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 1', 'search', { file: 'a.txt' });
    for (let time = 0; time < times; time += 1)
      sendFileMessage(builder, 'peer 1', 'peer 2', 'search', fields);
  };
  const once = 'searches-pass-once';
  expectVerdict(once, 'pass', 'each search is forwarded once', pass(1, { file: 'a.txt' }));
  expectVerdict(once, 'fail', 'a search circulates', pass(2, { file: 'a.txt' }));
  expectVerdict(once, 'fail', 'a search with an id circulates', pass(2, { search: 'x' }));
  expectVerdict(once, 'unknown', 'no search is forwarded', pass(0, {}));

  const on = 'searches-passed-on';
  expectVerdict(on, 'pass', 'the search is forwarded', pass(1, { file: 'a.txt' }));
  expectVerdict(on, 'fail', 'another search is forwarded', pass(1, { file: 'b.txt' }));
  expectVerdict(on, 'fail', 'the search is not forwarded', pass(0, {}));
  expectVerdict(on, 'pass', 'the peer knows a node with the file', (builder) => {
    pass(0, {})(builder);
    sendFileMessage(builder, 'peer 1', 'guest 1', 'searchresult', { peers: ['peer 3'] });
  });
  expectVerdict(on, 'unknown', 'the peer has the file itself', (builder) =>
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 3', 'search', { file: 'a.txt' }),
  );
});

describe('what may be given', () => {
  const ask = (file: string, contentsBytes: number) => (builder: HistoryBuilder) => {
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 1', 'getfile', { file });
    sendFileMessage(builder, 'peer 1', 'guest 1', 'filecontents', { contentsBytes });
  };
  const shared = 'only-shared-files-given';
  for (const name of ['../a', 'b/../../a', '/etc/passwd', 'C:\\a', '..\\a']) {
    expectVerdict(shared, 'fail', `${name} is sent`, ask(name, 10));
  }
  expectVerdict(shared, 'pass', 'the answer is empty', ask('../a', 0));
  expectVerdict(shared, 'unknown', 'the name is inside the folder', ask('b/../a.txt', 10));

  const twice = (apartMs: number, isKnown: boolean) => (builder: HistoryBuilder) => {
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 1', 'getfile', {
      file: 'a.txt',
      isKnown,
    });
    sendFileMessage(builder, 'peer 1', 'guest 1', 'filecontents', { datagramBytes: 2_000 });
    sendFileMessage(builder.wait(apartMs), 'peer 1', 'guest 1', 'filecontents', {
      datagramBytes: 2_000,
    });
  };
  const rare = 'large-answers-rare';
  expectVerdict(rare, 'fail', 'two large answers are sent at once', twice(10, false));
  expectVerdict(rare, 'pass', 'two large answers are a second apart', twice(1_000, false));
  expectVerdict(rare, 'unknown', 'the first of two large answers may be late', twice(600, false));
  expectVerdict(rare, 'pass', 'the first of two large answers was seen to be late', (builder) => {
    sendFileMessage(startWithFile(builder), 'guest 1', 'peer 1', 'getfile', { file: 'a.txt' });
    for (const ms of [400, 600])
      sendFileMessage(builder.wait(ms), 'peer 1', 'guest 1', 'filecontents', {
        datagramBytes: 2_000,
      });
  });
  expectVerdict(rare, 'unknown', "the client's address is verified", twice(10, true));
});

describe('files that are fetched', () => {
  const fetch = (builder: HistoryBuilder, bytes?: number): HistoryBuilder =>
    startWithFile(builder, bytes).add({ kind: 'wants-file', node: 'peer 1', file: 'a.txt' });
  const addReceivedFile = (
    builder: HistoryBuilder,
    isRight: boolean,
    answers?: number,
  ): HistoryBuilder => {
    const received = {
      kind: 'has-file',
      node: 'peer 1',
      file: 'a.txt',
      bytes: 2_000,
      isRight,
    } as const;
    return builder.add(answers === undefined ? received : { ...received, answers });
  };
  const arrives = 'file-arrives';
  expectVerdict(arrives, 'pass', 'the file is complete', (builder) =>
    addReceivedFile(fetch(builder), true),
  );
  expectVerdict(arrives, 'fail', 'the file has other content', (builder) =>
    addReceivedFile(fetch(builder), false),
  );
  expectVerdict(arrives, 'fail', 'there is no file', (builder) => fetch(builder));
  expectVerdict(
    arrives,
    'fail',
    'the file came in blocks',
    (builder) => addReceivedFile(fetch(builder), true, 2),
    {
      count: 1,
    },
  );
  expectVerdict(arrives, 'unknown', 'the program may not support blocks', (builder) =>
    fetch(builder, 1_000_000),
  );
  expectVerdict(arrives, 'fail', 'the program supports blocks', (builder) =>
    sendFileMessage(fetch(builder, 1_000_000), 'peer 3', 'peer 1', 'filecontents', {
      fileBytes: 1_000_000,
    }),
  );

  const send = (contentsBytes: number) => (builder: HistoryBuilder) =>
    sendFileMessage(fetch(builder), 'peer 3', 'peer 1', 'filecontents', { contentsBytes });
  expectVerdict('file-half-there', 'pass', 'half of the file was sent', send(1_000));
  expectVerdict('file-half-there', 'fail', 'less than half was sent', send(999));
});
