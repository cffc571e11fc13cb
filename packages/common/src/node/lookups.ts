/** The host names that a node is resolving. Callers that ask for the same name share one lookup. */
import type { Result } from '../result.js';
import type { Runtime } from './runtime.js';

type Done = (ips: Result<readonly string[], string>) => void;

export class Lookups {
  private readonly waiting = new Map<string, Done[]>();

  constructor(private readonly runtime: Runtime) {}

  /** Calls back once, and never before it has returned. */
  start(host: string, done: Done): void {
    const waiting = this.waiting.getOrInsert(host, []);
    waiting.push(done);
    if (waiting.length === 1) this.runtime.lookUp(host);
  }

  finish(host: string, ips: Result<readonly string[], string>): void {
    const waiting = this.waiting.get(host) ?? [];
    this.waiting.delete(host);
    for (const done of waiting) done(ips);
  }
}
