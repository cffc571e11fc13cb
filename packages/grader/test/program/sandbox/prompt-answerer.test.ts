import { LineSplitter } from '@hearsay/common/line-splitter';
import { expect, test } from 'vitest';
import { PromptAnswerer } from '../../../src/program/sandbox/sandboxed-program.js';

const answersFor = (answerer: PromptAnswerer, ...pieces: string[]): string[] =>
  pieces.flatMap((piece) => answerer.answersTo(Buffer.from(piece)));

test('identical prompts are answered once each, in order', () => {
  const answerer = new PromptAnswerer([
    { after: 'Enter', type: 'first' },
    { after: 'Enter', type: 'second' },
  ]);
  expect(answersFor(answerer, 'En', 'ter: ')).toEqual(['first']);
  expect(answersFor(answerer, 'thanks\n')).toEqual([]);
  expect(answersFor(answerer, 'Enter: ', 'Enter: ')).toEqual(['second']);
});

test('a skipped prompt is no longer expected', () => {
  const answerer = new PromptAnswerer([
    { after: 'name', type: 'ann' },
    { after: 'port', type: '1' },
  ]);
  expect(answersFor(answerer, 'port? ', 'name? ')).toEqual(['1']);
});

test('a line that is typed without a prompt waits for the prompts before it', () => {
  const answerer = new PromptAnswerer([
    { after: 'port', type: '1' },
    { after: '', type: 'go' },
  ]);
  expect(answersFor(answerer, '', 'port? ')).toEqual(['1', 'go']);
});

test('two prompts at once are answered in the order of the output', () => {
  const answerer = new PromptAnswerer([
    { after: 'ip', type: 'a' },
    { after: 'port', type: 'b' },
  ]);
  expect(answersFor(answerer, 'ip? port? ')).toEqual(['a', 'b']);
});

test('after skipped data, the next complete line is reported with the right number', () => {
  const received: [string, number][] = [];
  const splitter = new LineSplitter(
    10,
    (line) => received.push([line.toString(), splitter.lineCount + 1]),
    () => {},
  );
  splitter.push(Buffer.from('one\nthe beginning of'));
  splitter.skip(Buffer.from(' two\nthree\nfo'));
  splitter.push(Buffer.from('ur\nfive\n'));
  splitter.skip(Buffer.from('six\n'));
  splitter.push(Buffer.from('seven\n'));
  expect(received).toEqual([
    ['one', 1],
    ['five', 5],
    ['seven', 7],
  ]);
});
