/**
 * Reads and changes Python objects serialized with `pickle`. No code is ever executed. Only plain
 * data is read as JSON, but the texts and numbers of any object can be changed.
 */

/** Start of `pickle.dumps` output in Python 3, for each protocol version. */
const protocolHeaders = ['\x80\x02', '\x80\x03', '\x80\x04', '\x80\x05'];

type Value = string | number | boolean | null | Value[] | Map<Value, Value>;

/** Limit on repeated references: a few bytes could otherwise expand to more than fits in memory. */
const repeatedReferencesMax = 16;

/** The stack position from which the next collection takes its items. */
const mark = Symbol('mark');

/** Texts hold one character per byte. Some programs add a line end. */
export function isPickled(text: string): boolean {
  return /\.[\r\n]{0,2}$/.test(text) && protocolHeaders.some((header) => text.startsWith(header));
}

/** A text as it is, any other object as JSON; undefined if it cannot be read. */
export function unpickle(text: string): string | undefined {
  if (!isPickled(text)) return undefined;
  try {
    const value = new Unpickler().read(text);
    if (value === undefined || typeof value === 'string') return value;
    return JSON.stringify(value, (_, one) => (one instanceof Map ? Object.fromEntries(one) : one));
  } catch {
    // Truncated, invalid, or self-referencing.
    return undefined;
  }
}

/**
 * The operations by the bytes of their argument. For a text or a long number, these bytes hold its
 * length. Two lines follow `c`.
 */
const codesByArgumentBytes = {
  0: '.()]}N012Rabcdelstu\x81\x85\x86\x87\x88\x89\x8f\x90\x91\x92\x93\x94',
  1: 'KqhC\x8a\x8c',
  2: 'M',
  4: 'JXBrj',
  8: 'G\x95',
};
const argumentBytes = new Map(
  Object.entries(codesByArgumentBytes).flatMap(([size, codes]) =>
    [...codes].map((code) => [code, Number(size)] as const),
  ),
);

interface Operation {
  readonly code: string;
  /** The argument, without the length of a text. */
  readonly argument: string;
  /** The position of the next operation. */
  readonly to: number;
}

/**
 * The operations of an object, up to its end. Each byte can be an operation, and the proxy reads a
 * message several times, so a `Buffer` for each operation would stall it.
 */
function* operationsIn(text: string, start: number): Generator<Operation> {
  for (let at = start + 2; at < text.length;) {
    const code = text.charAt(at);
    const size = argumentBytes.get(code);
    if (size === undefined || at + size >= text.length) return;
    const next = at + 1 + size;
    const hasLength = isText(code) || code === '\x8a';
    let to = hasLength ? next + littleEndian(text.slice(at + 1, next)) : next;
    if (code === 'c') to = text.indexOf('\n', text.indexOf('\n', next) + 1) + 1;
    if (to <= at) return;
    yield { code, argument: text.slice(hasLength ? next : at + 1, to), to };
    if (code === '.') return;
    at = to;
  }
}

/** The unsigned number in up to four bytes. */
function littleEndian(bytes: string): number {
  let number = 0;
  for (let at = bytes.length - 1; at >= 0; at -= 1) number = number * 256 + bytes.charCodeAt(at);
  return number;
}

function isText(code: string): boolean {
  return code === '\x8c' || code === 'X' || code === 'C' || code === 'B';
}

/** The positions of the objects in a text. A line end after an object belongs to it. */
export function findPickles(text: string): { start: number; end: number }[] {
  const found: { start: number; end: number }[] = [];
  for (let start = text.indexOf('\x80'); start >= 0;) {
    let end = start + 1;
    if (protocolHeaders.includes(text.slice(start, start + 2))) {
      let last: Operation | undefined;
      for (const operation of operationsIn(text, start)) last = operation;
      if (last?.code !== '.') break;
      end = last.to + (/^\r?\n/.exec(text.slice(last.to, last.to + 2))?.[0].length ?? 0);
      found.push({ start, end });
    }
    start = text.indexOf('\x80', end);
  }
  return found;
}

/**
 * Changes the texts and numbers of an object, and keeps everything else, such as whether a sequence
 * is a tuple. Values of the same size leave its length as it is, which an unknown header may state.
 */
export function changePickled(text: string, change: (text: string) => string): string {
  const parts = [text.slice(0, 2)];
  let at = 2;
  for (const { code, argument, to } of operationsIn(text, 0)) {
    const before = isText(code) ? argument : numberOf(code, argument)?.toString();
    const after = before === undefined ? undefined : change(before);
    const isSame = after === undefined || after === before;
    parts.push(isSame ? text.slice(at, to) : operationFor(code, after));
    at = to;
  }
  // Frames only help to read ahead, so they are left out if their lengths are wrong now.
  const kept = parts.join('').length === at ? parts : parts.filter((part) => part[0] !== '\x95');
  return kept.join('') + text.slice(at);
}

/** The number that an operation pushes; undefined if it pushes none, or one of over eight bytes. */
function numberOf(code: string, argument: string): number | undefined {
  if (code === 'K' || code === 'M') return littleEndian(argument);
  if (code === 'J') return littleEndian(argument) | 0;
  if (code === 'G') return Buffer.from(argument, 'latin1').readDoubleBE();
  if (code !== '\x8a' || argument.length > 8) return undefined;
  const isNegative = argument.slice(-1) >= '\x80';
  const whole = Buffer.alloc(8, isNegative ? 0xff : 0);
  whole.write(argument, 'latin1');
  return Number(whole.readBigInt64LE());
}

function operationFor(code: string, value: string): string {
  const bytes = Buffer.alloc(8);
  if (code === 'G') {
    bytes.writeDoubleBE(Number(value));
    return `G${bytes.toString('latin1')}`;
  }
  const number = isText(code) ? value.length : Number(value);
  const size = argumentBytes.get(code) ?? 0;
  if (code !== '\x8a' && number >= 0 && number < Math.min(256 ** size, 2 ** 31)) {
    bytes.writeUIntLE(number, 0, size);
    return code + bytes.toString('latin1', 0, size) + (isText(code) ? value : '');
  }
  if (isText(code)) return operationFor(code === 'C' ? 'B' : 'X', value);
  bytes.writeBigInt64LE(BigInt(value));
  return `\x8a\x08${bytes.toString('latin1')}`;
}

/** The pickle virtual machine, without the operations that run code. */
class Unpickler {
  private readonly stack: (Value | typeof mark)[] = [];
  private readonly memo: Value[] = [];
  private repeated = 0;

  read(text: string): Value | undefined {
    for (const operation of operationsIn(text, 0)) {
      if (operation.code === '.') return this.pop();
      if (!this.step(operation)) return undefined;
    }
    return undefined;
  }

  /** @returns false for anything but plain data. */
  private step({ code, argument }: Operation): boolean {
    const { stack, memo } = this;
    const push = (value: Value): boolean => stack.push(value) > 0;
    const number = numberOf(code, argument);
    if (number !== undefined) return push(number);
    if (isText(code)) return push(Buffer.from(argument, 'latin1').toString());
    switch (code) {
      case '\x95': // The length of a frame is not needed.
        return true;
      case '(':
        return stack.push(mark) > 0;
      case 'N':
        return push(null);
      case '\x88':
      case '\x89':
        return push(code === '\x88');
      case ']':
      case ')':
      case '\x8f':
        return push([]);
      case '}':
        return push(new Map());
      case '\x85':
      case '\x86':
      case '\x87':
        return push(stack.splice(-(code.charCodeAt(0) - 0x84)) as Value[]);
      case 't':
      case '\x91':
        return push(this.marked());
      case '\x94':
        return memo.push(this.top()) > 0;
      case 'q':
        memo[littleEndian(argument)] = this.top();
        return true;
      case 'h':
        return this.repeat(memo[littleEndian(argument)] as Value);
      case 'a':
        return this.append([this.pop()]);
      case 'e':
      case 'u':
      case '\x90':
        return this.append(this.marked());
      case 's':
        return this.append(stack.splice(-2) as Value[]);
      default:
        return false;
    }
  }

  private repeat(value: Value): boolean {
    if (typeof value === 'object') this.repeated += 1;
    return this.repeated <= repeatedReferencesMax && this.stack.push(value) > 0;
  }

  private top(): Value {
    return this.stack.at(-1) as Value;
  }

  private pop(): Value {
    return this.stack.pop() as Value;
  }

  private marked(): Value[] {
    const items = this.stack.splice(this.stack.lastIndexOf(mark));
    return items.slice(1) as Value[];
  }

  /** Appends to the list below the items, or adds pairs to the dictionary. */
  private append(items: Value[]): boolean {
    const below = this.top();
    if (Array.isArray(below)) below.push(...items);
    if (below instanceof Map) {
      for (let at = 0; at < items.length; at += 2)
        below.set(items[at] as Value, items[at + 1] as Value);
    }
    return Array.isArray(below) || below instanceof Map;
  }
}
