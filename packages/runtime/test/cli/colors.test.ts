import { describe, expect, test } from 'vitest';
import { colorsFor } from '../../src/cli/colors.js';

describe('colors', () => {
  test.each([
    ['a terminal', true, {}, true],
    ['a pipe', false, {}, false],
    ['a pipe on a CI machine', false, { CI: 'true' }, false],
    ['a terminal that has none', true, { TERM: 'dumb' }, false],
    ['a terminal and NO_COLOR', true, { NO_COLOR: '1' }, false],
    ['a terminal and an empty NO_COLOR', true, { NO_COLOR: '' }, true],
    ['a pipe and FORCE_COLOR', false, { FORCE_COLOR: '1' }, true],
    ['a terminal and FORCE_COLOR=0', true, { FORCE_COLOR: '0' }, false],
    ['both variables', true, { FORCE_COLOR: '1', NO_COLOR: '1' }, false],
  ])('for %s', (_, isTTY, env, wanted) => {
    expect(colorsFor({ isTTY }, env).red('dead')).toBe(wanted ? '\x1b[31mdead\x1b[39m' : 'dead');
  });

  test('a color goes on after another one inside it has ended', () => {
    const { red, green } = colorsFor({ isTTY: true }, {});
    const text = red(`a${green('b')}c`);
    expect(text.slice(text.indexOf('b'))).toContain('\x1b[31mc');
  });
});
