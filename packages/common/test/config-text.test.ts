import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { formatIp } from '../src/address.js';
import { parseConfig } from '../src/config-text.js';
import { LIMITS } from '../src/limits.js';

function seedsOf(text: string): string[] {
  const config = parseConfig(text);
  if (!config.ok) throw new Error(JSON.stringify(config.error));
  return config.value.seeds.map(({ host, port }) => `${formatIp(host)}:${port}`);
}

function problemsOf(text: string) {
  const config = parseConfig(text);
  return config.ok ? [] : config.error;
}

describe('A1: a config file lists the seeds, one address per line', () => {
  test('seeds are returned in file order', () => {
    expect(seedsOf('127.0.0.1:5002\n127.0.0.1:5001\n')).toEqual([
      '127.0.0.1:5002',
      '127.0.0.1:5001',
    ]);
  });

  test.each([
    ['a last line without its end', '127.0.0.1:5001\n127.0.0.1:5002'],
    ['Windows line ends', '127.0.0.1:5001\r\n127.0.0.1:5002\r\n'],
    ['line ends of old Macs', '127.0.0.1:5001\r127.0.0.1:5002\r'],
    ['a byte order mark', '\uFEFF127.0.0.1:5001\n127.0.0.1:5002\n'],
    ['a byte order mark before a comment', '\uFEFF# seeds\n127.0.0.1:5001\n127.0.0.1:5002\n'],
    ['blank lines', '\n\n127.0.0.1:5001\n   \n\t\n127.0.0.1:5002\n\n'],
    ['comments', '# two seeds\n127.0.0.1:5001 # first\n  # then\n127.0.0.1:5002# second\n'],
    ['spaces around', '  127.0.0.1:5001\t\n\t127.0.0.1:5002  \n'],
    ['commas for colons', '127.0.0.1,5001\n127.0.0.1 , 5002\n'],
    ['semicolons', '127.0.0.1;5001\n127.0.0.1;5002;\n'],
    ['tabs', '127.0.0.1\t5001\n127.0.0.1\t\t5002\n'],
    ['blanks', '127.0.0.1 5001\n127.0.0.1   5002\n'],
    ['blanks around the colon', '127.0.0.1: 5001\n127.0.0.1 : 5002\n'],
    ['quotes', '"127.0.0.1","5001"\n\'127.0.0.1:5002\'\n'],
    ['commas at the end, and rows of them', '127.0.0.1:5001,\n,,\n127.0.0.1,5002,,\n,,\n'],
    ['comments of other languages', '; one\n127.0.0.1:5001 // first\n  // two\n127.0.0.1:5002\n'],
    ['headings', 'Seed nodes:\n127.0.0.1:5001\n127.0.0.1:5002\n'],
    ['the parentheses of Python', "('127.0.0.1', 5001),\n('127.0.0.1', 5002)\n"],
    ['labels', '127.0.0.1:5001 seed-one\n127.0.0.1,5002,node2\n'],
    ['labels before them', 'seed-one 127.0.0.1:5001\n2,127.0.0.1,5002\n'],
    ['dashes before them', '- 127.0.0.1:5001\n- 127.0.0.1:5002\n'],
    ['invisible characters', '127.0.0.1:5001\u200B\n\u202A127.0.0.1\u2060:5002\u00A0\n'],
    ['full-width characters', '127.0.0.1：5001\n１２７.0.0.1，５００２\n'],
    ['commas between several in a line', '127.0.0.1:5001, 127.0.0.1:5002'],
    ['blanks between several in a line', '127.0.0.1:5001 127.0.0.1:5002'],
  ])('%s are ignored', (_, text) => {
    expect(seedsOf(text)).toEqual(['127.0.0.1:5001', '127.0.0.1:5002']);
  });

  test.each([
    ['two columns', 'IP,Port\n127.0.0.1,5001\n127.0.0.1,5002\n'],
    ['a further column of numbers', 'host;port;max_listen\n127.0.0.1;5001;5\n127.0.0.1;5002;5'],
    ['a column before them', 'Node ID,IP Address,Port\n1,127.0.0.1,5001\n2,127.0.0.1,5002'],
    ['the columns in another order', 'port\thost\n5001\t127.0.0.1\n5002\t127.0.0.1'],
    ['decimals', 'sep=;\nIP;port\n127.0.0.1;5001.0\n127.0.0.1;5002.0\n'],
    ['one column', '# seeds\nIP:Port\n127.0.0.1:5001\n127.0.0.1:5002\n'],
  ])('a table header with %s marks the address columns', (_, text) => {
    expect(seedsOf(text)).toEqual(['127.0.0.1:5001', '127.0.0.1:5002']);
  });

  test('a seed can have a host name, which is not resolved here', () => {
    expect(seedsOf('localhost:5001\nSeed_1:5002\nalice.example.org,5003\n')).toEqual([
      'localhost:5001',
      'seed_1:5002',
      'alice.example.org:5003',
    ]);
  });

  test.each([
    ['web.cluster.test.', 'web.cluster.test.'],
    ['Zürich.test', 'xn--zrich-kva.test'],
    ['3f2a.10-0-0-1.test', '3f2a.10-0-0-1.test'],
    ['web.1', 'web.1'],
  ])('%s is the host name %s', (name, host) => {
    expect(seedsOf(`${name}:5001\n${name} 5002`)).toEqual([`${host}:5001`, `${host}:5002`]);
  });

  test('IPv6 needs brackets before a colon, but not before a comma', () => {
    expect(seedsOf('[::1]:5001\n::1,5002\n[::1],5003')).toEqual([
      '[::1]:5001',
      '[::1]:5002',
      '[::1]:5003',
    ]);
  });
});

describe('problems are reported with line and fix', () => {
  test('an invalid address is reported with its line number, text and fix', () => {
    expect(problemsOf('127.0.0.1:5001\n# x\nlocalhost # no port\n')).toEqual([
      {
        code: 'bad-address',
        line: 3,
        text: 'localhost',
        fix: 'add a port, like 127.0.0.1:5001',
      },
    ]);
  });

  test.each(['127.0.0.1.:5001', 'l27.0.0.1:5001', '10.0.O.1:5001', 'web..:5001', 'ü/x:5001'])(
    '%s is no host name',
    (text) => {
      expect(problemsOf(text)).toMatchObject([{ code: 'bad-address', line: 1, text }]);
    },
  );

  test.each(['127.0.0:5001', '127.0.0.1.5001', '300.0.0.1:5001', '127.0.0.1:', ':5001', '5001'])(
    '%s is a mistyped IP, not a host name',
    (text) => {
      expect(problemsOf(text)).toMatchObject([{ code: 'bad-address', line: 1, text }]);
    },
  );

  test.each([
    ['JSON', '{\n  "seeds": [\n'],
    ['JSON', '["127.0.0.1:5001"]'],
    ['YAML', '- ip: "127.0.0.1"\r\n  port: 5001\r\n'],
    ['INI', '[servers]\nserver1_ip = 127.0.0.1\n'],
    ['INI', 'SEED_1=127.0.0.1:5001\n'],
    ['RTF', '{\\rtf1\\ansi 127.0.0.1:5001\\par\n}'],
    ['a Word or Excel file', 'PK\u0003\u0004\u0014'],
    ['XML', '<?xml version="1.0"?>\n'],
  ])('%s is reported once, with a fix: %j', (format, text) => {
    const fix = `this looks like ${format}: write only IP:port on each line`;
    expect(problemsOf(text)).toMatchObject([{ code: 'other-format', line: 1, fix }]);
  });

  test.each(['0.0.0.0:5001', '0.0.0.0,5001', '[::]:5001', '::,5001', '[0:0::0]:5001'])(
    '%s is a wildcard and cannot be a seed',
    (text) => {
      const fix = 'write the IP that other nodes use';
      expect(problemsOf(`127.0.0.1:5001\n${text}\n`)).toEqual([
        { code: 'bad-address', line: 2, text, fix },
      ]);
    },
  );

  test.each(['127.0.0.1 127.0.0.2 5001', '127.0.0.1 5001 5002', '127.0.0.1,127.0.0.2'])(
    '%s is ambiguous and therefore refused',
    (text) => {
      expect(problemsOf(text)).toMatchObject([{ code: 'bad-address', line: 1, text }]);
    },
  );

  test('all invalid lines are reported', () => {
    const problems = problemsOf('127.0.0.1\n127.0.0.1:5001\n127.0.0.1:70000\n127.0.0.1,1,2\n');
    expect(problems.map((problem) => problem.line)).toEqual([1, 3, 4]);
  });

  test('a very long line is shortened in the report', () => {
    const [problem] = problemsOf('x'.repeat(10_000));
    expect(problem?.text).toBe('x'.repeat(LIMITS.quotedCharactersMax));
  });

  test('a duplicate is used once, with a warning that names both lines', () => {
    const config = parseConfig('127.0.0.1:5001\n127.0.0.1:5002\n127.0.0.1,5001\n');
    expect(config.ok && config.value.seeds).toHaveLength(2);
    expect(config.ok && config.value.warnings).toEqual([
      {
        code: 'duplicate',
        line: 3,
        text: '127.0.0.1,5001',
        fix: 'it is already in line 1 and is used only once; remove one of them',
      },
    ]);
  });

  test.each(['', '\n\n', '# 127.0.0.1:5001\n', '\uFEFF'])(
    '%j contains no seeds, which is an error',
    (text) => {
      expect(problemsOf(text)).toMatchObject([
        { code: 'no-seeds', fix: expect.stringContaining('127.0.0.1:5001') },
      ]);
    },
  );

  test('seedsMax seeds are accepted without counting duplicates; the next one is an error', () => {
    const many = Array.from({ length: LIMITS.seedsMax }, (_, i) => `127.0.0.1:${i + 1}\n`);
    const text = `${many.join('')}127.0.0.1:2\n`;
    expect(problemsOf(text)).toEqual([]);
    expect(problemsOf(`${text}127.0.0.2:1\n`)).toMatchObject([
      { code: 'too-many-seeds', line: LIMITS.seedsMax + 2 },
    ]);
  });

  test('the parser never throws, and returns either seeds or problems', async () => {
    const pieces = fc.constantFrom('127.0.0.1', ':5001', ',', '\n', '\r', '#', ' ', '[::1]', 'é');
    await fc.assert(
      fc.property(
        fc.oneof(
          fc.string(),
          fc.array(pieces).map((p) => p.join('')),
        ),
        (text) => {
          const config = parseConfig(text);
          if (config.ok) expect(config.value.seeds.length).toBeGreaterThan(0);
          else expect(config.error.length).toBeGreaterThan(0);
        },
      ),
    );
  });
});
