import { expect, onTestFinished, test, vi } from 'vitest';
import { ErrorReader, repeatsMax } from '../../src/run/error-reader.js';

const traces = {
  Python: [
    ...['Traceback (most recent call last):', '  File "peer.py", line 3, in <module>'],
    'ValueError: invalid literal',
  ],
  Node: [
    ...['Error: connect ECONNREFUSED', '    at TCPConnectWrap', "Emitted 'error' event at:"],
    ...['    at emitErrorNT', '  errno: -111', '}', '', 'Node.js v20.20.0'],
  ],
  Java: [
    'Exception in thread "main" java.io.IOException: no config',
    '\tat Peer.main(Peer.java:3)',
  ],
  Go: [
    ...['panic: no config', '', 'goroutine 1 [running]:', 'main.fail(...)', '\t/peer.go:4'],
    ...['main.main()', '\t/peer.go:8 +0x1d', 'exit status 2'],
  ],
};

test.each([
  ['Python', 'ValueError: invalid literal'],
  ['Node', 'Error: connect ECONNREFUSED'],
  ['Java', 'Exception in thread "main" java.io.IOException: no config'],
  ['Go', 'panic: no config'],
] as const)('of a trace of %s the cause is quoted', (language, cause) => {
  expect(messageOf(['listening', ...traces[language]])).toBe(cause);
});

test.each([
  [
    'Hearsay',
    "seed: unknown option '--trust-report' Did you mean --trust-reports?",
    [
      ...["seed: unknown option '--trust-report'", 'Did you mean --trust-reports?'],
      '(examples and all options: npx --no-install seed --help)',
    ],
  ],
  [
    'Python',
    'peer.py: error: unrecognized arguments: --trust',
    ['usage: peer.py [-h]', 'peer.py: error: unrecognized arguments: --trust'],
  ],
  [
    'Java',
    'Unrecognized option: --trust',
    [
      ...['Unrecognized option: --trust', 'Error: Could not create the Java Virtual Machine.'],
      'Error: A fatal exception has occurred. Program will exit.',
    ],
  ],
  ['C', "./peer: invalid option -- 'x'", ["./peer: invalid option -- 'x'", 'Usage: ./peer [-p]']],
  [
    'Go',
    'flag provided but not defined: -trust',
    [
      ...['flag provided but not defined: -trust', 'Usage of ./peer:', '  -port int'],
      ...['    \tthe port', 'exit status 2'],
    ],
  ],
  [
    'a compiler',
    "Peer.java:3: error: ';' expected",
    [
      "Peer.java:3: error: ';' expected",
      '  int x',
      '    ^',
      '1 error',
      'error: compilation failed',
    ],
  ],
])('what %s says first is quoted, not the explanation after it', (_, cause, lines) => {
  expect(messageOf(lines)).toBe(cause);
});

test('without an error message, the last line is quoted', () => {
  expect(messageOf([])).toBeUndefined();
  expect(messageOf(['hello', 'bye', ''])).toBe('bye');
});

function messageOf(lines: readonly string[]): string | undefined {
  return read(lines.join('\n')).reader.lastWords;
}

const sources = new Map([
  ['peer.py', 'spread(line)\nlog(mesage)\njson.loads(line)\nclass Full(Exception): pass'],
  ...['server.py', 'peer.js', 'src/Peer.java', 'server.go', 'src/main.rs', 'peer.cpp'].map(
    (path) => [path, ''] as const,
  ),
]);

function read(output: string) {
  const errors: string[] = [];
  const reader = new ErrorReader(
    'out',
    () => sources,
    ({ place = '-', text }) => errors.push(`${place} ${text}`),
  );
  for (const [index, text] of output.split('\n').entries())
    reader.addLine({ text, number: index + 1 });
  return { reader, errors };
}

const begin = 'Traceback (most recent call last):\n';
const at = (line: number, name = 'spread') =>
  `  File "/run/peer-1/peer.py", line ${line}, in ${name}\n`;
const nameError = "NameError: name 'mesage' is not defined";

test.each([
  [
    'Python, in a library',
    `${begin}${at(1, 'serve')}${at(3)}  File "/usr/lib/python3.11/http/server.py", line 9, in f\n    raise OSError\nsocket.timeout: timed out`,
    ['peer.py:3 socket.timeout: timed out'],
  ],
  [
    'Python, among log lines',
    `${begin}${at(1)}Received: 3\nhandled OSError: reset\n${at(2)}Full: no room`,
    ['peer.py:2 Full: no room'],
  ],
  [
    'Python, in its syntax',
    '  File "C:\\a\\peer.py", line 2\n    x =\n       ^\nSyntaxError: invalid syntax',
    ['peer.py:2 SyntaxError: invalid syntax'],
  ],
  [
    'Python, in two threads at once',
    `Exception in thread ${begin}${begin}${at(1, 'serve')}${at(2)} ^${at(3)}${at(1, 'serve')} ^NameError^^  ^: ^name 'mesage' is not defined^\n  ValueError: bad`,
    [`peer.py:2 ${nameError}`, 'peer.py:2 or peer.py:3 ValueError: bad'],
  ],
  [
    'Node',
    'TypeError: x\n    at f (/a/node_modules/b/peer.js:9:1)\n    at file:///a/peer.js:4:2\n    at g (/a/peer.js:8:1)',
    ['peer.js:4 TypeError: x'],
  ],
  [
    'Node, in its syntax',
    '/a/peer.js:7\nlet = ;\n    ^\n\nSyntaxError: token\n    at wrapSafe (node:internal/loader:14:18)',
    ['peer.js:7 SyntaxError: token'],
  ],
  [
    'Java',
    'Exception in thread "T-1" java.lang.NullPointerException\n\tat java.base/java.net.Socket.read(Native Method)\n\tat Peer.lambda$run$0(Peer.java:3)',
    ['src/Peer.java:3 java.lang.NullPointerException'],
  ],
  [
    'Go',
    'panic: nil map\n\ngoroutine 1 [running]:\nhttp.f()\n\t/usr/local/go/src/net/http/server.go:9 +0x1\nmain.main()\n\t/a/server.go:8 +0x1d',
    ['server.go:8 panic: nil map'],
  ],
  [
    'Rust',
    "thread '<unnamed>' (7) panicked at src/main.rs:5:51:\nno config\nnote: run with",
    ['src/main.rs:5 panic: no config'],
  ],
  [
    'C++',
    "terminate called after throwing an instance of 'E'\n  what():  stoi",
    ["- terminate called after throwing an instance of 'E' what():  stoi"],
  ],
  [
    'an assertion',
    "peer: peer.cpp:6: int main(): Assertion `n' failed.",
    ["peer.cpp:6 peer: peer.cpp:6: int main(): Assertion `n' failed."],
  ],
  [
    'ordinary log lines',
    'Error: no answer\nConnectionRefusedError: 111\n  at 12:30:01\n[ERROR] panic: fatal',
    [],
  ],
])('errors are found with their own line while the program runs: %s', (_, output, expected) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const { errors } = read(output);
  vi.runAllTimers();
  expect(errors).toEqual(expected);
});

test.each([
  ['SIGSEGV', 1],
  ['SIGKILL', 0],
])('a silent end by %s makes %i errors', (signal, count) => {
  const { reader, errors } = read('listening');
  reader.finish(signal);
  expect(errors).toHaveLength(count);
});

test('an error in a loop is reported up to a limit, and hides no later one', () => {
  const loop = `${begin}${at(2)}${nameError}\n`.repeat(3 * repeatsMax);
  const { errors } = read(`${loop}${begin}${at(3)}KeyError: 1`);
  expect(errors.slice(repeatsMax)).toEqual(['peer.py:3 KeyError: 1']);
});
