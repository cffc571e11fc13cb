/**
 * @module-tag core
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { LIMITS } from '@hearsay/common/limits';
import { failure, success } from '@hearsay/common/result';
import { describe, expect, test } from 'vitest';
import { scratchFolder } from '../../../test/kit/folders.js';
import { readConfigFile } from '../src/node-config.js';

const read = (path: string) => readConfigFile(path);

async function errorOf(path: string): Promise<string> {
  const config = await read(path);
  if (config.ok) throw new Error('it was read');
  expect(config.error).not.toContain('\n');
  return config.error;
}

function writeConfigText(text: string): string {
  const path = join(scratchFolder(), 'config.txt');
  writeFileSync(path, text);
  return path;
}

describe('a config file', () => {
  test('contains seeds, with a warning for each duplicate', async () => {
    const path = writeConfigText('\uFEFF127.0.0.1:5001\r\n127.0.0.1:5001\r\n127.0.0.1:5002');
    expect(await read(path)).toEqual({
      ok: true,
      value: {
        seeds: [
          { ip: '127.0.0.1', port: 5001 },
          { ip: '127.0.0.1', port: 5002 },
        ],
        contacts: [
          { ip: '127.0.0.1', port: 5001 },
          { ip: '127.0.0.1', port: 5002 },
        ],
        warnings: [
          `${path}:2: "127.0.0.1:5001" is a duplicate: ` +
            'it is already in line 1 and is used only once; remove one of them',
        ],
      },
    });
  });

  test('that is missing is reported with a fix', async () => {
    const path = join(scratchFolder(), 'config.txt');
    expect(await errorOf(path)).toBe(
      `${path}: there is no such file: create one with the IP:port of each seed on a line, ` +
        'or name another with --config',
    );
  });

  test('that is a folder is reported', async () => {
    const folder = scratchFolder();
    expect(await errorOf(folder)).toBe(
      `${folder}: this is a folder: name the file in it with --config`,
    );
  });

  test('with invalid lines is refused with the first one and its fix', async () => {
    const path = writeConfigText('127.0.0.1:5001\nlocal\u0007host:5001\n127.0.0.1\n127.0.0.1:0\n');
    expect(await errorOf(path)).toBe(
      `${path}:2: "local\\u0007host:5001" is not an address: ` +
        'write IP:port, like 127.0.0.1:5001 (and 2 more like it)',
    );
  });

  test('without seeds is refused with a fix', async () => {
    const path = writeConfigText('# nothing yet\n');
    expect(await errorOf(path)).toContain(':2: no seeds in this file: add a line');
  });

  test('with too many seeds is refused at the first excess line', async () => {
    const lines = Array.from({ length: LIMITS.seedsMax + 1 }, (_, i) => `127.0.0.1:${i + 1}\n`);
    expect(await errorOf(writeConfigText(lines.join('')))).toContain(
      `:${LIMITS.seedsMax + 1}: "127.0.0.1:${LIMITS.seedsMax + 1}" exceeds the maximum number of seeds`,
    );
  });

  test.each([
    ['below', -1],
    ['at', 0],
  ])('%s configBytesMax is read completely', { tags: 'slow' }, async (_, more) => {
    const whole = '127.0.0.1:5001'.padStart(LIMITS.configBytesMax + more, '\n');
    const seeds = [{ ip: '127.0.0.1', port: 5001 }];
    expect(await read(writeConfigText(whole))).toEqual({
      ok: true,
      value: { seeds, contacts: seeds, warnings: [] },
    });
  });

  test('one byte above configBytesMax is refused', async () => {
    const whole = '127.0.0.1:5001'.padStart(LIMITS.configBytesMax + 1, '\n');
    expect(await errorOf(writeConfigText(whole))).toContain(
      `larger than ${LIMITS.configBytesMax} bytes`,
    );
  });

  test.runIf(process.platform === 'linux')('without an end is refused as too large', async () => {
    expect(await errorOf('/dev/zero')).toContain('larger than');
  });
});

describe('host names in a config file', () => {
  const known: Record<string, string[]> = {
    seed1: ['10.0.0.1'],
    seed2: ['10.0.0.2'],
    alias: ['10.0.0.1'],
  };
  const resolving = {
    lookup: async (host: string) => (known[host] ? success(known[host]) : failure('ENOTFOUND')),
  };
  const resolved = (path: string) => readConfigFile(path, resolving);

  test('are resolved to IPs', async () => {
    const config = await resolved(writeConfigText('seed1:5001\nseed2:5001\n127.0.0.1:5001\n'));
    const ips = ['10.0.0.1', '10.0.0.2', '127.0.0.1'];
    const seeds = ips.map((ip) => ({ ip, port: 5001 }));
    const contacts = [
      { host: 'seed1', port: 5001, ips: ['10.0.0.1'] },
      { host: 'seed2', port: 5001, ips: ['10.0.0.2'] },
      seeds[2],
    ];
    const warnings = [expect.stringContaining(':3: 127.0.0.1:5001 is a loopback address')];
    expect(config).toEqual({ ok: true, value: { seeds, contacts, warnings } });
  });

  test('of the same host and port are one seed, with a warning', async () => {
    const path = writeConfigText('seed1:5001\nalias:5001\n');
    const warnings = [
      `${path}:2: "alias:5001" is a duplicate: ` +
        'it is already in line 1 and is used only once; remove one of them',
    ];
    expect(await resolved(path)).toEqual({
      ok: true,
      value: {
        seeds: [{ ip: '10.0.0.1', port: 5001 }],
        contacts: [{ host: 'seed1', port: 5001, ips: ['10.0.0.1'] }],
        warnings,
      },
    });
  });

  test('that do not resolve yet count as seeds, with a warning', async () => {
    const path = writeConfigText('seed1:5001\nseed3:5001\n');
    const unknown = `${path}:2: no IP of seed3 is known (ENOTFOUND)`;
    expect(await resolved(path)).toMatchObject({
      value: {
        seeds: { length: 1 },
        contacts: [{ host: 'seed1' }, { host: 'seed3', port: 5001, ips: [] }],
        warnings: [`${unknown}: continuing without this seed until it has one`],
      },
    });
  });
});
