/** A student's own list of seeds keeps its notation, with fewer or more rows. */
import { expect, test } from 'vitest';
import { withSeeds } from '../../src/submission/seed-list.js';

interface Seed {
  readonly ip: string;
  readonly port: number;
  readonly number: number;
}

const seedsAt = (ip: string, firstPort: number, length: number): Seed[] =>
  Array.from({ length }, (_, index) => ({ ip, port: firstPort + index, number: index + 1 }));
const lines = (seeds: Seed[], line: (seed: Seed) => string, end = '\n'): string =>
  seeds.map((seed) => line(seed) + end).join('');
const plain = ({ ip, port }: Seed): string => `${ip}:${port}`;

const notations: Readonly<Record<string, (seeds: Seed[]) => string>> = {
  'plain lines': (seeds) => lines(seeds, plain),
  'lines without a last line end': (seeds) => seeds.map(plain).join('\r\n'),
  'blank lines around the list': (seeds) => `\n${lines(seeds, plain)}\n\n`,
  'comments with addresses': (seeds) =>
    `# Seeds for the peers\n#10.0.0.9:7000\n${lines(seeds, plain)}`,
  'a header and a column that counts': (seeds) =>
    `IP,Port,Name\n${seeds.map(({ ip, port, number }) => `${ip},${port},s${number}`).join('\n')}`,
  'a first column that counts from 0': (seeds) =>
    lines(seeds, ({ ip, port, number }) => `${number - 1} ${ip} ${port}`),
  'a constant column': (seeds) =>
    `host,port,backlog\n${lines(seeds, ({ ip, port }) => `${ip},${port},3`)}`,
  'quoted columns': (seeds) => lines(seeds, ({ ip, port }) => `"${ip}";"${port}"`),
  'the port first': (seeds) => lines(seeds, ({ ip, port }) => `${port}\t${ip}`),
  'ports alone': (seeds) => lines(seeds, ({ port }) => `${port}`),
  'the number of seeds in the first line': (seeds) => `${seeds.length}\n${lines(seeds, plain)}`,
  'one line for all seeds': (seeds) => `SEEDS=${seeds.map(plain).join(',')}\nTIMEOUT_MS=5000\n`,
  'JSON with a count and other settings': (seeds) =>
    JSON.stringify(
      {
        num_seeds: seeds.length,
        seeds: seeds.map(({ number, ip, port }) => ({ id: number, host: ip, port })),
        max_peers: 3,
        buffer: 4096,
      },
      null,
      2,
    ),
  'JSON on one line': (seeds) => JSON.stringify(seeds.map(({ ip, port }) => [ip, port])),
  'JSON with two lists': (seeds) =>
    JSON.stringify({ ips: seeds.map(({ ip }) => ip), ports: seeds.map(({ port }) => port) }),
  'JSON with one host': (seeds) =>
    JSON.stringify({ host: seeds[0]?.ip, ports: seeds.map(({ port }) => port) }),
  'JSON that also lists peers': (seeds) =>
    JSON.stringify({ seeds: seeds.map(plain), peers: ['10.0.0.7:7001', '10.0.0.7:7002'] }),
  'a column for the role': (seeds) =>
    `${lines(seeds, ({ ip, port }) => `${ip},${port},seed`)}10.0.0.7,7001,peer\n`,
  YAML: (seeds) =>
    `seeds:\n${lines(seeds, ({ ip, port }) => `  - ip: "${ip}"\n    port: ${port}`)}`,
  'INI with numbered keys': (seeds) =>
    `[all]\nn = ${seeds.length}\n` +
    lines(seeds, ({ ip, port, number }) => `s${number}_ip = ${ip}\ns${number}_port = ${port}`),
  'INI with a section for each seed': (seeds) =>
    seeds.map(({ ip, port, number }) => `[seed${number}]\nip=${ip}\nport=${port}\n`).join('\n'),
  'Python code': (seeds) =>
    `SEEDS = [\n${lines(seeds, ({ ip, port }) => `    ('${ip}', ${port}),`)}]`,
};

test.each(Object.entries(notations))('only the addresses and the rows change in %s', (_, write) => {
  for (const before of [2, 3, 5]) {
    for (const after of [1, 3, 7]) {
      const seeds = seedsAt('127.0.0.1', 21_001, after);
      expect(withSeeds(write(seedsAt('10.0.0.1', 4_001, before)), seeds)).toBe(write(seeds));
    }
  }
});

test.each(['plain lines', 'lines without a last line end', 'JSON on one line', 'YAML'])(
  'a single row is repeated in %s',
  (name) => {
    const seeds = seedsAt('127.0.0.1', 21_001, 3);
    const write = notations[name] as (seeds: Seed[]) => string;
    const written = withSeeds(write(seedsAt('10.0.0.1', 4_001, 1)), seeds);
    expect(written?.replaceAll('\r', '').replaceAll(', ', ',')).toBe(
      write(seeds).replaceAll('\r', ''),
    );
  },
);

test.each(['localhost:121\nlocalhost:122\n', 'seed1:4001\nseed2:4002\n', '[::1]:4001\n'])(
  'host names, IPv6 addresses and low ports are addresses too: %j',
  (text) => {
    const seeds = seedsAt('127.0.0.1', 21_001, 3);
    expect(withSeeds(text, seeds)).toBe(lines(seeds, plain));
  },
);

test('a text without a port is no list', () => {
  expect(withSeeds('timeout = 5000\nhost = 10.0.0.1\n', [])).toBeUndefined();
});
