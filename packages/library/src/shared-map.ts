/** The {@link api.SharedMap} that `peer.map` returns. */
import { EventEmitter } from 'node:events';
import type { Agent } from '@hearsay/service/agent';
import type { Maps } from '@hearsay/service/maps/maps';
import type { Done } from '@hearsay/service/types';
import { valueIn } from '@hearsay/service/wire/map-delta';
import { checkNames, invalidOption } from './option-reader.js';
import type * as api from './types.js';

/** Turns a call of the agent into a promise. */
export type MapCall = (start: (agent: Agent, done: Done<undefined>) => void) => Promise<void>;

export class SharedMap<T> extends EventEmitter<api.MapEvents<T>> implements api.SharedMap<T> {
  readonly #maps: Maps;
  readonly #call: MapCall;

  constructor(
    readonly name: string,
    maps: Maps,
    call: MapCall,
  ) {
    super();
    this.#maps = maps;
    this.#call = call;
  }

  ready(): Promise<void> {
    return this.#call((_, done) => this.#maps.whenReady(done));
  }

  async set(key: string, value: T, options: api.MapSetOptions = {}): Promise<void> {
    checkNames(options, ['ephemeral']);
    const { ephemeral = false } = options;
    if (typeof ephemeral !== 'boolean')
      throw invalidOption('ephemeral', ephemeral, 'Use true or false.');
    const write = { map: this.name, key, value, ephemeral };
    return this.#call((agent, done) => agent.writeMap(write, done));
  }

  delete(key: string): Promise<void> {
    return this.#call((agent, done) => agent.writeMap({ map: this.name, key }, done));
  }

  get(key: string): T | undefined {
    const entry = this.#shown?.get(key);
    return entry && (valueIn(entry.write) as T);
  }

  has(key: string): boolean {
    return this.#shown?.has(key) ?? false;
  }

  get size(): number {
    return this.#shown?.size ?? 0;
  }

  keys(): IterableIterator<string> {
    return [...(this.#shown?.keys() ?? [])].sort().values();
  }

  *entries(): IterableIterator<[string, T]> {
    for (const key of this.keys()) if (this.has(key)) yield [key, this.get(key) as T];
  }

  *values(): IterableIterator<T> {
    for (const [, value] of this) yield value;
  }

  [Symbol.iterator](): IterableIterator<[string, T]> {
    return this.entries();
  }

  get #shown() {
    return this.#maps.copy.replica.maps.get(this.name);
  }
}
