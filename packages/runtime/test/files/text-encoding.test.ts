/** Texts in any encoding are read correctly, or reported. */
import { expect, test } from 'vitest';
import { decodeExactly, decodeText, encodeText, toUtf8 } from '../../src/files/text-encoding.js';

const utf16 = (written: string): Buffer => Buffer.from(written, 'utf16le');
const forms: [name: string, bytesOf: (text: string) => Buffer][] = [
  ['UTF-8', (text) => Buffer.from(text)],
  ['UTF-8 with a byte order mark', (text) => Buffer.from(`\uFEFF${text}`)],
  ['UTF-16 as PowerShell writes it', (text) => utf16(`\uFEFF${text}`)],
  ['UTF-16 with the other byte order', (text) => utf16(`\uFEFF${text}`).swap16()],
  ['UTF-16 without a byte order mark', (text) => utf16(text)],
  ['that with the other byte order', (text) => utf16(text).swap16()],
];

/** Statistics take several of the short names for Latin-1. */
const texts = [
  '# Zoë — 日本\r\n127.0.0.1:5001\r\n',
  ...['Müller', 'Søren', 'Ömer', 'Zoë', 'Åsa', 'Weiß', 'Ann'],
  'Søren:\n  logs:\n    points: 1\n    because: late\n',
  '王一:\n  logs:\n    points: 1\n',
  `${'x'.repeat(31)}ü is cut in half by the sample`,
  'A file may contain \ufffd itself.',
];

test.each(forms)('a text in %s is decoded exactly, and encoded as it was', (_, bytesOf) => {
  for (const text of texts) {
    const bytes = bytesOf(text);
    expect(decodeText(bytes)).toBe(text);
    expect(toUtf8(bytes).toString().replace('\uFEFF', '')).toBe(text);
    const decoded = decodeExactly(bytes);
    if (!decoded.ok) throw new Error(`${text} is refused`);
    expect(decoded.value.text).toBe(text);
    expect(encodeText(decoded.value.byteOrderMark + text, decoded.value.encoding)).toEqual(bytes);
  }
});

test.each([
  ['in its middle', 'one\ntwo\nfür\nfour\n', 3],
  ['at its end', 'one\nfür', 2],
  ['in its first line', 'für\ntwo', 1],
  ['in its last byte', 'one\nJosé', 2],
  ['far from its start', `${'one\n'.repeat(999)}für`, 1_000],
])(
  'a text in a legacy encoding is reported with the first affected line, %s',
  (_, legacy, line) => {
    expect(decodeExactly(Buffer.from(legacy, 'latin1'))).toEqual({ ok: false, error: line });
  },
);

test('the ASCII characters of a text in a legacy encoding stay readable', () => {
  const bytes = Buffer.from('# Åsa é\n127.0.0.1:5001\n', 'latin1');
  expect(decodeText(bytes)).toBe('# \ufffdsa \ufffd\n127.0.0.1:5001\n');
  expect(toUtf8(bytes)).toBe(bytes);
});

test('an empty file is an empty text', () => {
  expect(decodeText(Buffer.alloc(0))).toBe('');
});
