/** A client of the control socket as a user would write it: one JSON object a line, protocol 1. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { expect, onTestFinished } from 'vitest';
import { patiently } from './harness.js';

type Line = Readonly<Record<string, unknown>>;

export class ControlClient {
  /** All lines of the peer so far; the first is its greeting. */
  readonly lines: Line[] = [];
  readonly socket: Socket;
  readonly closed: Promise<unknown>;
  private lastId = 0;

  constructor(path: string) {
    this.socket = connect(path);
    this.closed = once(this.socket, 'close');
    createInterface({ input: this.socket }).on('line', (line) => this.lines.push(JSON.parse(line)));
    onTestFinished(() => void this.socket.destroy());
  }

  /** Sends a request, and resolves to its last line together with the updates before it. */
  async request(method: string, params?: object): Promise<Line> {
    const id = ++this.lastId;
    this.socket.write(`${JSON.stringify({ id, method, params })}\n`);
    const replies = () => this.lines.filter((line) => line.id === id);
    const last = () => replies().find((line) => 'result' in line || 'error' in line);
    await expect.poll(last, patiently).toBeDefined();
    return { ...last(), updates: replies().flatMap(({ update }) => update ?? []) };
  }

  /** Waits for a line that has these values, and maybe more. */
  async received(values: object): Promise<void> {
    await expect.poll(() => this.lines, patiently).toContainEqual(including(values));
  }
}

/** Matches an object with these values at any depth. A later version may add fields. */
export function including(values: object): unknown {
  const matcherOf = (value: unknown) =>
    value?.constructor === Object ? including(value as object) : value;
  const fields = Object.entries(values).map(([name, value]) => [name, matcherOf(value)]);
  return expect.objectContaining(Object.fromEntries(fields));
}
