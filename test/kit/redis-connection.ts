/** A bare Redis client, which is closed when the test ends. */
import { connect, type Socket } from 'node:net';
import { onTestFinished } from 'vitest';
import { plain, type Reply, ReplyReader, request } from './resp.js';

export class RedisConnection {
  readonly socket: Socket;
  private readonly reader = new ReplyReader();
  private wake = () => {};

  constructor(url = '') {
    const { hostname, port } = new URL(url);
    this.socket = connect({ host: hostname, port: Number(port), noDelay: true });
    this.socket.on('data', (chunk) => this.reader.push(chunk.toString('latin1')));
    for (const event of ['data', 'close']) this.socket.on(event, () => this.wake());
    this.socket.on('error', () => {});
    onTestFinished(() => void this.socket.destroy());
  }

  get unread(): string[] {
    return this.reader.replies.map(plain);
  }

  async next(): Promise<Reply> {
    while (this.reader.replies.length === 0) {
      if (this.socket.closed) throw new Error('the connection has ended');
      await new Promise<void>((resolve) => (this.wake = resolve));
    }
    return this.reader.replies.shift() as Reply;
  }

  call(...words: readonly string[]): Promise<Reply> {
    this.socket.write(request(...words));
    return this.next();
  }
}
