/**
 * Everything that the pure core may use besides the language itself. tsconfig.pure.json compiles
 * the core with this file instead of Node's types, so a timer, a socket, a file or `process` does
 * not compile there. Add only functions whose result depends on nothing but their arguments.
 */

/** The result of a call that reads the machine's clock. Using it as a value does not compile. */
type UseTheClockOfTheRuntime = unknown;
/** The result of a call that is not repeatable. Using it as a value does not compile. */
type UseTheRandomOfTheContext = unknown;

// These overloads take precedence over those of the standard library.
interface DateConstructor {
  (): UseTheClockOfTheRuntime;
  new (): UseTheClockOfTheRuntime;
  now(): UseTheClockOfTheRuntime;
}

interface Math {
  random(): UseTheRandomOfTheContext;
}

type BufferEncoding = 'utf8' | 'utf16le' | 'latin1' | 'hex' | 'base64' | 'base64url';

interface Buffer<Memory extends ArrayBufferLike = ArrayBufferLike> extends Uint8Array<Memory> {
  toString(encoding?: BufferEncoding, start?: number, end?: number): string;
  write(text: string, offset?: number | BufferEncoding, encoding?: BufferEncoding): number;
  subarray(start?: number, end?: number): Buffer<Memory>;
  indexOf(value: string | number | Uint8Array, offset?: number, encoding?: BufferEncoding): number;
  includes(value: string | number | Uint8Array, offset?: number): boolean;
  equals(other: Uint8Array): boolean;
  copy(target: Uint8Array, targetStart?: number, start?: number, end?: number): number;
  readInt32LE(offset?: number): number;
  readUInt16BE(offset?: number): number;
  readUInt32BE(offset?: number): number;
  readUInt32LE(offset?: number): number;
  readUIntBE(offset: number, bytes: number): number;
  writeUInt32BE(value: number, offset?: number): number;
  writeUIntBE(value: number, offset: number, bytes: number): number;
}

declare const Buffer: {
  readonly poolSize: number;
  from(text: string, encoding?: BufferEncoding): Buffer<ArrayBuffer>;
  from(content: string | ArrayLike<number>): Buffer<ArrayBuffer>;
  from(memory: ArrayBufferLike, offset?: number, length?: number): Buffer;
  of(...bytes: number[]): Buffer<ArrayBuffer>;
  alloc(size: number, fill?: number | string): Buffer<ArrayBuffer>;
  allocUnsafe(size: number): Buffer<ArrayBuffer>;
  allocUnsafeSlow(size: number): Buffer<ArrayBuffer>;
  concat(parts: readonly Uint8Array[], length?: number): Buffer<ArrayBuffer>;
  byteLength(content: string | Uint8Array, encoding?: BufferEncoding): number;
  compare(a: Uint8Array, b: Uint8Array): number;
  isBuffer(value: unknown): value is Buffer;
};

/** The public types name it, but only the library uses it. */
type AbortSignal = unknown;

declare class URL {
  constructor(text: string);
  static canParse(text: string): boolean;
  readonly hostname: string;
}

declare module 'node:buffer' {
  function isAscii(bytes: Uint8Array): boolean;
  function isUtf8(bytes: Uint8Array): boolean;
}

// Under Jest, jsdom has no global `TextDecoder`.
declare module 'node:util' {
  class TextDecoder {
    constructor(encoding?: string, options?: { fatal?: boolean; ignoreBOM?: boolean });
    decode(bytes?: Uint8Array, options?: { stream: boolean }): string;
  }
}

declare module 'node:crypto' {
  interface Hash {
    update(content: string | Uint8Array, encoding?: BufferEncoding): Hash;
    copy(): Hash;
    digest(): Buffer;
    digest(encoding: BufferEncoding): string;
  }
  interface KeyObject {
    readonly asymmetricKeyType?: string;
    export(options: { format: 'der'; type: string }): Buffer;
    export(options: { format: 'jwk' }): { x?: string };
  }
  function createHash(algorithm: string, options?: { outputLength: number }): Hash;
  function hash(algorithm: string, content: string | Uint8Array, encoding: 'buffer'): Buffer;
  function hash(algorithm: string, content: string | Uint8Array, encoding?: string): string;
  function createPrivateKey(key: object): KeyObject;
  function createPublicKey(key: object): KeyObject;
  function sign(digest: undefined, content: Uint8Array, key: KeyObject): Buffer;
  function verify(digest: undefined, content: Uint8Array, key: KeyObject, by: Uint8Array): boolean;
}
