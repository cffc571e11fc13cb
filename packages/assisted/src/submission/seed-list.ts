/**
 * Writes the lab's seeds into a text that lists other seeds, in any notation: lines, columns, JSON,
 * YAML, INI or source code. Only the addresses and the number of rows change. No format is parsed:
 * a row is whatever repeats from one address to the next.
 */
import type { Address } from '@hearsay/common/address';

/** An IP address, a host name or a port, with its place in the text. */
export interface AddressPart {
  readonly kind: 'ip' | 'port';
  readonly text: string;
  readonly start: number;
  readonly end: number;
}

const partPattern = new RegExp(
  [
    String.raw`^[ \t]*(?:#|//|;).*|[ \t](?:#|//).*`,
    String.raw`(?<![\w.])(?<ip>\d{1,3}(?:\.\d{1,3}){3}|localhost|\[::1\]|::1)(?![\w.])`,
    String.raw`(?<![\w.-])(?<name>(?![\w.-]{0,40}port)[a-z][\w.-]{0,40})(?=:\d{4,5}\b)`,
    String.raw`(?<![\w.])(?<port>\d{2,5})(?![\w.])`,
  ].join('|'),
  'gim',
);
/** The names of settings whose values may be as large as a port. */
const settingPattern = /(?:time|interval|size|buf|max|delay|len|limit|period|ms)\w*\W*$/i;
/** How far before a number its name or its role is looked for. */
const contextCharacters = 2_000;

/** The parts of the seeds' addresses, without comments and without the addresses of peers. */
export function seedPartsIn(text: string): AddressPart[] {
  const parts: AddressPart[] = [];
  for (const { groups = {}, index: start, 0: found } of text.matchAll(partPattern)) {
    const last = parts.at(-1);
    const before = text.slice(Math.max(last?.end ?? 0, start - 40), start);
    const followsIp = last?.kind === 'ip' && /^["' \t,;:|]+$/.test(before);
    const isPort = followsIp || (Number(found) >= 1_000 && !settingPattern.test(before));
    const kind = (groups.ip ?? groups.name) ? 'ip' : groups.port && isPort && 'port';
    if (kind) parts.push({ kind, text: found, start, end: start + found.length });
  }
  const ofSeeds = parts.filter((part) => !isOfPeer(text, part));
  return ofSeeds.some(({ kind }) => kind === 'port') ? ofSeeds : parts;
}

/** The role of an address is named last before it, or in a later column of its line. */
function isOfPeer(text: string, { start, end }: AddressPart): boolean {
  const before = text.slice(Math.max(0, start - contextCharacters), start);
  const [columns] = /^[\w \t,;:]*/.exec(text.slice(end, end + 40)) ?? [];
  const roles = `${before} ${columns}`.split('\n').findLast((line) => rolePattern.test(line));
  const [, role = ''] = new RegExp(`^.*(${rolePattern.source})`, 'i').exec(roles ?? '') ?? [];
  const isRemark = /^\s*(?:#|\/\/|;).*seed/i.test(roles ?? '');
  return /peer|client/i.test(role) && !isRemark;
}

const rolePattern = /seed|server|bootstrap|(?<!max.?)peer|client/i;

/** Returns undefined if the text lists no port. */
export function withSeeds(text: string, seeds: readonly Address[]): string | undefined {
  const parts = seedPartsIn(text);
  const [ips = [], ports = []] = ['ip', 'port'].map((one) => parts.filter((p) => p.kind === one));
  if (ports.length === 0) return undefined;
  const pairs = ports.map((_, row) => parts.slice(2 * row, 2 * row + 2));
  if (ips.length === ports.length && pairs.every(([a, b]) => a?.kind !== b?.kind))
    return withRows(text, pairs, seeds);
  // The IP addresses and the ports are two lists, or one IP address serves all ports.
  const lists = [ips, ports].filter((list) => list.length > 0);
  const lastFirst = lists.toSorted(([a], [b]) => (b?.start ?? 0) - (a?.start ?? 0));
  if ((lastFirst[1]?.at(-1)?.end ?? 0) > (lastFirst[0]?.[0]?.start ?? 0)) return undefined;
  return lastFirst.reduce((changed, list) => {
    const rows = list.map((part) => [part]);
    return withRows(changed, rows, list === ips && ips.length === 1 ? seeds.slice(0, 1) : seeds);
  }, text);
}

type Row = readonly AddressPart[];

function withRows(text: string, rows: readonly Row[], seeds: readonly Address[]): string {
  const startOf = (row: number): number => rows[row]?.[0]?.start ?? text.length;
  const endOf = (row: number): number => rows[row]?.at(-1)?.end ?? 0;
  /** The text from `from` to `to`, with the seed in place of the row's address. */
  const fill = (row: number, from: number, to: number, seed: Address, edit = (t: string) => t) => {
    const own = rows[row] ?? [];
    const pieces = own.map(
      ({ kind, start }, index) => edit(text.slice(own[index - 1]?.end ?? from, start)) + seed[kind],
    );
    return pieces.join('') + edit(text.slice(endOf(row), to));
  };
  const last = rows.length - 1;
  if (last === 0) {
    const [from, to, joint] = onlyRowOf(text, startOf(0), endOf(0));
    const filled = seeds.map((seed) => fill(0, from, to, seed));
    return text.slice(0, from) + filled.join(joint) + text.slice(to);
  }
  // A row ends where the text after it stops resembling the text after the last row.
  const after = text.slice(endOf(last));
  const tailOf = (row: number) => commonStart(text.slice(endOf(row), startOf(row + 1)), after);
  const rest = after.slice(tailOf(Math.max(0, Math.min(seeds.length, last) - 1))[1]);
  const cutOf = (row: number): number => {
    if (row === last) return text.length - rest.length;
    return row < 0 ? 0 : endOf(row) + tailOf(row)[0];
  };
  const numbersOf = (row: number): string[] =>
    fill(row, cutOf(row - 1), cutOf(row), { ip: '', port: Number.NaN }).match(/\d+/g) ?? [];
  const filled = seeds.map((seed, index) => {
    const row = Math.min(index, last);
    // A number that counts the rows goes on counting in the rows that are added.
    const earlier = numbersOf(last - 1).slice(-numbersOf(last).length);
    const count = (piece: string): string =>
      piece.replace(/\d+/g, (number) =>
        Number(earlier.shift()) + 1 === Number(number) ? `${Number(number) + index - row}` : number,
      );
    return fill(row, cutOf(row - 1), cutOf(row), seed, index > last ? count : undefined);
  });
  const withCount = (piece: string): string =>
    piece.replace(countPattern, (all, name, number) =>
      Number(number) === rows.length ? `${name}${seeds.length}` : all,
    );
  return withCount(filled[0] ?? '') + filled.slice(1).join('') + withCount(rest);
}

/** The number of seeds, as a setting or on a line of its own. */
const countPattern =
  /(\b(?:n|count|total|(?:n|num|number|no|total)_?(?:of_?)?se\w+|seeds?_?(?:count|num)\w*)\W{1,4}|^)(\d{1,2})(?=\r?$|\s*[,}]\s*["\n]|\s*})/gim;

/** The only row is the item of a list in brackets, or else its lines. */
function onlyRowOf(text: string, start: number, end: number): [number, number, joint: string] {
  const [open, close] = [text.lastIndexOf('[', start), text.indexOf(']', end)];
  const outer = /\[\s*$/.exec(text.slice(0, Math.max(0, open)));
  if (open >= 0 && close >= 0 && !text.slice(open, start).includes(']'))
    return outer === null ? [open + 1, close, ', '] : [open, close + 1, ', '];
  const lineEnd = end + text.slice(end).search(/\r?\n|$/);
  return [text.lastIndexOf('\n', start) + 1, lineEnd, text.includes('\r\n') ? '\r\n' : '\n'];
}

/** The length of the beginning that two texts share apart from their numbers, in each of them. */
function commonStart(one: string, other: string): [number, number] {
  const [ones = [], others = []] = [one, other].map((text) => text.match(/\d+|\D/g) ?? []);
  const differs = (a: string, b = ''): boolean => a !== b && !(/\d/.test(a) && /\d/.test(b));
  const at = ones.findIndex((token, index) => differs(token, others[index]));
  const lengthOf = (tokens: string[]) => tokens.slice(0, at < 0 ? ones.length : at).join('').length;
  return [lengthOf(ones), lengthOf(others)];
}
