/** Counts made-up files up to each limit, and one more. */
import { describe, expect, test } from 'vitest';
import { mebibyte, SizeLimit } from '../../../src/program/submission/size-limit.js';

describe.each([
  ['src/peer.c', 20_000, 256, 'target/peer'],
  ['node_modules/ws/index.js', 200_000, 4_096, 'peer.js'],
])('files such as %s', (path, filesMax, mebibytesMax, ofOtherKind) => {
  test('are limited in number, apart from the other kind', () => {
    const limit = new SizeLimit();
    for (let count = 1; count < filesMax; count += 1) limit.add(path, 0);
    expect(limit.add(path, 0)).toBeUndefined();
    expect(limit.add(ofOtherKind, 0)).toBeUndefined();
    expect(limit.add(path, 0)).toBe(`${filesMax} files`);
  });

  test('are limited in size, apart from the other kind', () => {
    const limit = new SizeLimit();
    expect(limit.add(path, mebibytesMax * mebibyte)).toBeUndefined();
    expect(limit.add(ofOtherKind, 1)).toBeUndefined();
    expect(limit.add(path, 1)).toBe(`${mebibytesMax} MiB`);
  });
});
