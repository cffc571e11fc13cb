import { expect, test } from 'vitest';
import { CrashMessage } from '../../src/run/crash-message.js';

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
  const message = new CrashMessage();
  for (const line of lines) message.addLine(line);
  return message.text;
}
