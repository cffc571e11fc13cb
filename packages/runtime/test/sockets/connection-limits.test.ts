import { LIMITS } from '@hearsay/common/limits';
import { describe, expect, test } from 'vitest';
import { limitsForOpenFiles, openFilesMax } from '../../src/sockets/connection-limits.js';

describe('the limits of a process with a maximum number of open files', () => {
  test('are the default ones if there are many files, or if the number is unknown', () => {
    expect(limitsForOpenFiles(undefined)).toEqual(LIMITS);
    expect(limitsForOpenFiles(1_048_576)).toEqual(LIMITS);
  });

  test.each([64, 128, 256, 1_024, 4_096])('leave some of %i files for other purposes', (files) => {
    const limits = limitsForOpenFiles(files);
    for (const linksMax of [limits.seedConnectionsMax, limits.peerConnectionsMax]) {
      const passing = limits.lingeringConnectionsMax + limits.handshakesMax;
      const most = linksMax + passing + limits.probesMax;
      expect(most).toBeLessThanOrEqual(Math.max(files - 60, 5));
    }
  });

  test('are always positive, and other limits do not change', () => {
    const { seedConnectionsMax, peerConnectionsMax, lingeringConnectionsMax, ...others } =
      limitsForOpenFiles(8);
    const { handshakesMax, probesMax, newcomerProbesMax, ...rest } = others;
    const lowered = [
      seedConnectionsMax,
      peerConnectionsMax,
      lingeringConnectionsMax,
      handshakesMax,
      probesMax,
    ];
    expect(Math.min(...lowered)).toBeGreaterThan(0);
    // Otherwise new peers could use all probes.
    expect(newcomerProbesMax).toBeLessThan(probesMax);
    expect(LIMITS).toMatchObject(rest);
  });

  test('never exceed the default ones', () => {
    for (const [name, value] of Object.entries(limitsForOpenFiles(9_000))) {
      expect(value).toBeLessThanOrEqual(LIMITS[name as keyof typeof LIMITS]);
    }
  });
});

test.runIf(process.platform === 'linux')(
  'on Linux, the maximum number of open files is known',
  () => {
    expect(openFilesMax()).toBeGreaterThan(64);
  },
);
