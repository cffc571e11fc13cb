/**
 * Parses config.txt: the seeds of a network, one `IP:port` per line. Users edit this file by hand
 * or bring it from another program, so separators, quotes, CSV headers and invisible characters of
 * other formats are accepted.
 *
 * A seed can have a host name instead of an IP; the runtime resolves it.
 */
import { formatIp, isWildcardIp, parseAddress, parseHost, parseIp } from './address.js';
import { LIMITS } from './limits.js';
import { failure, type LineProblem, type Result, success } from './result.js';

/** The quoted line is without its comment. */
export interface ConfigProblem extends LineProblem {
  readonly code: 'bad-address' | 'other-format' | 'duplicate' | 'no-seeds' | 'too-many-seeds';
}

export interface ConfigSeed {
  /** A canonical IP or a host name. */
  readonly host: string;
  readonly port: number;
  /** Counted from 1. */
  readonly line: number;
}

export interface Config {
  readonly seeds: readonly ConfigSeed[];
  readonly warnings: readonly ConfigProblem[];
}

/** `#` anywhere; `;` and `//` only at the start of a line. */
const commentPattern = /#.*|^\s*(?:;|\/\/).*/s;
/** A heading above the addresses, or the `sep=` line that Excel writes above a table. */
const headingPattern = /^(?:[a-z _-]*(?:seeds|nodes|servers|addresses):?|sep=.?)$/i;

/** How a line of another file format begins. */
const otherFormats: readonly (readonly [format: string, pattern: RegExp])[] = [
  ['RTF', /^\{\\rtf/],
  ['a Word or Excel file', /^PK\W/],
  ['JSON', /^[{[]\s*(?:["{]|$)/],
  ['YAML', /^(?:---|- |[\w-]+:(?:\s|$))/],
  ['INI', /^(?:\[[\w .-]+\]$|[\w.-]+\s*=)/],
  ['XML', /^</],
];

/**
 * Parses the text of a config file. Never throws.
 *
 * @returns 1 to `seedsMax` different seeds in file order, or all problems in file order.
 */
export function parseConfig(text: string): Result<Config, readonly ConfigProblem[]> {
  const { seedsMax } = LIMITS;
  const seeds = new Map<string, ConfigSeed>();
  const warnings: ConfigProblem[] = [];
  const errors: ConfigProblem[] = [];
  const lines = text.split(/\r\n|\n|\r/);
  let columns: readonly number[] | undefined;
  for (const [index, rawLine] of lines.entries()) {
    const entry = rawLine.replace(commentPattern, '').trim();
    const cells = splitCells(entry);
    if (headingPattern.test(entry) || cells.every((cell) => cell === '')) continue;
    if (columns === undefined && seeds.size === 0) {
      columns = headerColumns(cells);
      if (columns !== undefined) continue;
    }
    const line = index + 1;
    const problem = { line, text: entry.slice(0, LIMITS.quotedCharactersMax) };
    for (const address of addressesIn(columns?.map((column) => cells[column] ?? '') ?? cells)) {
      const seed = parseSeed(address, line);
      if (!seed.ok) {
        const [format] = otherFormats.find(([, pattern]) => pattern.test(entry)) ?? [];
        if (format !== undefined) {
          const fix = `this looks like ${format}: write only IP:port on each line`;
          return failure([{ code: 'other-format', ...problem, fix }]);
        }
        errors.push({ code: 'bad-address', ...problem, fix: seed.error });
        break;
      }
      const { host, port } = seed.value;
      const id = `${formatIp(host)}:${port}`;
      const first = seeds.get(id);
      if (first === undefined) seeds.set(id, seed.value);
      else warnings.push({ code: 'duplicate', ...problem, fix: duplicateFix(first) });
    }
    if (seeds.size > seedsMax) {
      errors.push({ code: 'too-many-seeds', ...problem, fix: `keep at most ${seedsMax} seeds` });
      break;
    }
  }
  if (errors.length > 0) return failure(errors);
  if (seeds.size === 0) {
    const fix = 'add a line with the IP:port of each seed, like 127.0.0.1:5001';
    return failure([{ code: 'no-seeds', line: lines.length, text: '', fix }]);
  }
  return success({ seeds: [...seeds.values()], warnings });
}

export function duplicateFix({ line }: ConfigSeed): string {
  return `it is already in line ${line} and is used only once; remove one of them`;
}

/**
 * Splits a line into cells, without quotes, parentheses and invisible characters. NFKC turns the
 * full-width digits and colons of Chinese and Japanese keyboards into ASCII.
 */
function splitCells(entry: string): string[] {
  const plain = entry
    .replace(/["'()\p{Default_Ignorable_Code_Point}]/gu, '')
    .normalize('NFKC')
    .replace(/ +/g, ' ')
    .replace(/ ?: ?/g, ':')
    .trim();
  const separator = [/[,;]/, /\t+/].find((one) => one.test(plain)) ?? ' ';
  return plain.split(separator).map((cell) => cell.trim());
}

/** The indexes of the host and port columns, if these cells are a table header. */
function headerColumns(cells: readonly string[]): readonly number[] | undefined {
  if (cells.some((cell) => /\d/.test(cell))) return undefined;
  const host = cells.findIndex((cell) => /(?:^|[^a-z])(?:ip|host|add?r)|(?:ip|host)$/i.test(cell));
  const port = cells.findIndex((cell) => /(?:^|[^a-z])port|port$/i.test(cell));
  return host < 0 || port < 0 ? undefined : [...new Set([host, port])];
}

/**
 * The addresses of a line as `HOST:port`: one in two cells, or several with one cell each. Other
 * cells are labels, such as a number before the IP. A number after a port could be another port and
 * is refused. Some programs write a column of numbers as `5001.0`.
 */
function addressesIn(cells: readonly string[]): readonly string[] {
  const isLabelled = !cells[0]?.includes(':') && !hasIp(cells[0]) && hasIp(cells[1]);
  const [first = '', second = '', ...more] = isLabelled ? cells.slice(1) : cells;
  const host = parseHost(first);
  const [addresses, others] =
    host === undefined || second === ''
      ? [[first], [second, ...more]]
      : [[`${formatIp(host)}:${second.replace(/\.0$/, '')}`], more];
  return [...addresses, ...others.filter((cell) => cell.includes(':') || /^\d+$/.test(cell))];
}

function hasIp(cell = ''): boolean {
  return parseIp(cell) !== undefined || parseAddress(cell).ok;
}

/** Parses `HOST:port` of a seed. A wildcard IP is refused because other nodes cannot dial it. */
function parseSeed(text: string, line: number): Result<ConfigSeed, string> {
  const [, name = ''] = /^([^:]*)(?::\d+)?$/.exec(text) ?? [];
  const host = parseHost(name);
  // The port is checked with any IP, since a host name is not an address.
  const address = parseAddress(host === undefined ? text : text.replace(name, '127.0.0.1'));
  if (!address.ok) return address;
  const seed = { host: host ?? address.value.ip, port: address.value.port, line };
  return isWildcardIp(seed.host) ? failure('write the IP that other nodes use') : success(seed);
}
