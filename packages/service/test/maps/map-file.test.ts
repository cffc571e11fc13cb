/** The data file of a peer, in format 1. Later versions must still read `saved` as it is. */

import { mapFileHeader, parseMapFile, replicaText } from '@hearsay/service/maps/map-file';
import { DeltaReader, valueIn } from '@hearsay/service/wire/map-delta';
import { ALL_LIMITS } from '@hearsay/simulator/all-limits';
import { expect, test } from 'vitest';
import { SERVICE_LIMITS } from '../../src/limits.js';

const state = `# Hearsay peer data, format 1
# Do not edit this. To change an entry, use "hearsay map".
# Process 4032 writes here.
["writer","10.0.0.1:7000/1798503566833/inl51",0,5,1]
[2,1798503569002000,"flags","größe",{"on":true}]
[5,1798503569190000,"flags","old",1]
["end",1798503568000000]
`;
const changes = [
  `["writer","[::1]:7000/1798503565867/ky2g9j",0,2,0]
[1,1798503571321000,"flags","old"]
[2,1798503571321001,"logos","größe","AP8=","base64"]
["end",0]
`,
  `["writer","10.0.0.1:7000/1798503566833/inl51",5,5,1]
["outdated",1,4]
["end",0]
`,
];
const saved = state + changes.join('');
const steps = [
  { 'flags größe': { on: true }, 'flags old': 1 },
  { 'flags größe': { on: true }, 'logos größe': Buffer.of(0, 255) },
  { 'logos größe': Buffer.of(0, 255) },
];

function read(text: string | Buffer) {
  const parsed = parseMapFile(Buffer.from(text), ALL_LIMITS);
  if (!parsed.ok) throw new Error(`${parsed.error.line}: ${parsed.error.fix}`);
  const writes = [...parsed.value.data.maps.values()].flatMap((map) => [...map.values()]);
  const entries = writes.map(({ write }) => [`${write.map} ${write.key}`, valueIn(write)]);
  return { ...parsed.value, entries: Object.fromEntries(entries) };
}

test('a file that is cut off at any byte of a change has exactly the changes before it', () => {
  const bytes = Buffer.from(saved);
  for (let length = Buffer.byteLength(state); length <= bytes.length; length += 1) {
    const text = bytes.subarray(0, length);
    const { entries, tornLine } = read(text);
    expect(entries).toEqual(steps[(`${text}`.match(/\["end",\d+\]/g)?.length ?? 0) - 1]);
    expect(tornLine === undefined).toBe(/\["end",\d+\]\n?$/.test(`${text}`));
  }
});

test('a file that is written anew keeps its entries, its tombstones and what it has seen', () => {
  const { data } = read(state + changes[0]);
  const again = read(mapFileHeader + replicaText(data));
  expect(again.entries).toEqual(steps[1]);
  expect([again.data.sum, again.data.horizon]).toEqual([data.sum, 1798503568000000]);
  expect(again.data.entriesAt('flags', 'old')).toMatchObject([{ write: { isDeletion: true } }]);
});

test.each([
  ['CRLF', saved.replaceAll('\n', '\r\n')],
  ['a byte order mark', `\ufeff${saved}`],
  ['empty lines and trailing spaces', saved.replaceAll('\n', ' \n\n')],
])('a file with %s gives the same entries', (_, text) => {
  expect(read(text).entries).toEqual(steps[2]);
});

test.each([
  [
    'a damaged line',
    saved.replace('"old",1]', '"old",1'),
    '6: the file is damaged; restore a copy',
  ],
  ['a state that is cut off', state.slice(0, -30), 'the file is damaged'],
  [
    'the header of a seed',
    '# Hearsay seed data, format 1\n',
    '1: this is not the data file of a peer',
  ],
])('a file with %s is refused', (_, text, problem) => {
  expect(() => read(text)).toThrow(problem);
});

test('a delta ends beyond the bytes that overfull maps can need', () => {
  const reader = new DeltaReader();
  reader.add('["writer","10.0.0.1:7000/1/a",0,9,0]');
  const line = (number: number) => `[${number},1,"m","k",1]`;
  reader.bytes = (SERVICE_LIMITS.mapOverfillMax + 1) * SERVICE_LIMITS.mapBytesMax - line(1).length;
  expect([reader.add(line(1)), reader.add(line(2))]).toEqual([true, false]);
});
