import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { helpLines, parseCommand } from '../../src/console/command-parser.js';

const kinds = ['gossip', 'ml', 'log', 'leave', 'quit', 'nothing', 'unknown'];

describe('a typed line', () => {
  test.each([
    ['hello there', { kind: 'gossip', text: 'hello there' }],
    ['  spaces around  ', { kind: 'gossip', text: 'spaces around' }],
    ['', { kind: 'nothing' }],
    [' \t\u0000 ', { kind: 'nothing' }],
    ['/peers', { kind: 'peers' }],
    ['/seeds', { kind: 'seeds' }],
    ['/ml', { kind: 'ml' }],
    ['/log', { kind: 'log' }],
    ['/help', { kind: 'help' }],
    [' /QUIT ', { kind: 'quit' }],
    ['/leave', { kind: 'leave' }],
    ['／peers', { kind: 'peers' }],
    ['/get "my notes.txt"', { kind: 'get', text: 'my notes.txt' }],
    ['/', { kind: 'unknown', name: '/', suggestions: [] }],
    ['/peers now', { kind: 'unknown', name: '/peers now', suggestions: ['/peers'] }],
    ['/ Peer', { kind: 'unknown', name: '/ Peer', suggestions: ['/peers'] }],
    ['/exit', { kind: 'unknown', name: '/exit', suggestions: ['/quit'] }],
    ['a/b', { kind: 'gossip', text: 'a/b' }],
    ['//users/42', { kind: 'gossip', text: '/users/42' }],
  ])('%j is parsed as %j', (line, command) => {
    expect(parseCommand(line)).toEqual(command);
  });

  test.each([
    ['a Persian word with a non-joiner', 'می\u200cخواهم'],
    ['Hindi with a joiner', 'क्\u200dष'],
    ['a family', '👨\u200d👩\u200d👧'],
    ['the flag of Wales', '🏴\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}'],
    ['wide spaces and those that do not break', '東京\u3000大阪 a\u00a0b'],
    ['Hebrew with a mark for its direction', '(שלום\u200f!)'],
  ])('is sent as it was typed: %s', (_, text) => {
    expect(parseCommand(text)).toEqual({ kind: 'gossip', text });
  });

  test('with only joiners and spaces sends nothing', () => {
    expect(parseCommand('\u200b \u200d\u3000')).toEqual({ kind: 'nothing' });
  });

  test('loses directional isolates, and no space replaces them', () => {
    const text = 'call +49 30 now';
    expect(parseCommand('call \u2068+49 30\u2069 now')).toEqual({ kind: 'gossip', text });
  });

  test('gets spaces in place of control characters, line ends and lone surrogates', () => {
    expect(parseCommand('a\u001b[2Jb\r\nc\u2028d\u202ee\ud800f')).toEqual({
      kind: 'gossip',
      text: 'a [2Jb  c de f',
    });
  });

  test('never makes the parser throw, and the text to gossip is one clean line', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.constantFrom('', '/', ' '), (line, before) => {
        const command = parseCommand(before + line);
        expect(kinds).toContain(command.kind);
        if (command.kind !== 'gossip') return;
        expect(command.text).toBe(command.text.trim());
        expect(command.text).not.toMatch(/[\p{Cc}\p{Zl}\p{Zp}\p{Cs}\u202a-\u202e\u2066-\u2069]/u);
        expect(Buffer.from(command.text, 'utf8').toString('utf8')).toBe(command.text);
      }),
    );
  });

  test('every command of the help is known', () => {
    const named = helpLines
      .map((line) => line.split(' ')[0] as string)
      .filter((word) => word.startsWith('/'));
    expect(named).toHaveLength(10);
    for (const name of named) expect(parseCommand(name).kind).not.toBe('unknown');
  });
});
