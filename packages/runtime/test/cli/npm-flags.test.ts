import { count, flag, time } from '@hearsay/common/options/builders';
import { expect, test } from 'vitest';
import { withNpmFlags } from '../../src/cli/npm-flags.js';

const options = {
  peers: count('--peers N', '5', [0, 200], { help: '' }),
  forMs: time('--for TIME', '1s', ['1s', '24h', '30s'], { help: '' }),
  killOne: flag('--kill-one', { help: '' }),
};
const taken = { npm_config_peers: 'true', npm_config_for: 'true', npm_config_kill_one: 'true' };
const restored = (words: string[], script = 'exec node scripts/lab.js start') =>
  withNpmFlags({ options }, words, { ...taken, npm_lifecycle_script: script });

test('flags that npm has taken get their values back', () => {
  const value = ['--peers', '3', '--for', '8s', '--kill-one'];
  expect(restored(['8s', '3'])).toEqual({ ok: true, value });
});

test('values that fit several flags are not guessed', () => {
  expect(restored(['8', '3'])).toEqual({ ok: false, error: expect.stringContaining('put "--"') });
});

test("the npm settings of another project's script are no flags", () => {
  expect(restored([], 'hearsay start')).toEqual({ ok: true, value: [] });
});
