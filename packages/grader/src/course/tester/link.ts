/** A TCP connection of the tester, which carries lines. */
import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { ip } from './messages.js';

/** A longer text without a line end is passed on as a line, so that memory stays bounded. */
const lineCharactersMax = 8_192;

export class Link {
  /** What has arrived since the last line end. */
  unfinished = '';
  isOpen = true;
  onLine: (text: string) => void = () => {};
  /** It is called if the other side closes the connection. */
  onHangUp: () => void = () => {};

  constructor(private readonly socket: Socket) {
    socket.setNoDelay().setEncoding('utf8');
    socket.on('data', (text: string) => this.read(text));
    socket.on('error', () => {}); // `close` follows.
    socket.on('close', () => {
      const wasOpen = this.isOpen;
      this.isOpen = false;
      if (wasOpen) this.onHangUp();
    });
  }

  /** Resolves to undefined if no program listens at the port. */
  static async dial(port: number): Promise<Link | undefined> {
    const socket = connect(port, ip);
    try {
      await once(socket, 'connect');
      return new Link(socket);
    } catch (error) {
      const { code = '' } = error as NodeJS.ErrnoException;
      if (['ECONNREFUSED', 'ECONNRESET', 'ETIMEDOUT'].includes(code)) return undefined;
      throw error;
    }
  }

  write(bytes: string | Uint8Array): void {
    if (this.isOpen) this.socket.write(bytes);
  }

  close(): void {
    this.isOpen = false;
    this.socket.destroy();
  }

  /** Ends the connection so that the other side's next read fails. */
  reset(): void {
    if (this.isOpen && !this.socket.readableEnded) this.socket.resetAndDestroy();
    this.close();
  }

  private read(text: string): void {
    const lines = (this.unfinished + text).split(/\r?\n/);
    const isTooLong = (lines.at(-1) ?? '').length > lineCharactersMax;
    this.unfinished = isTooLong ? '' : (lines.pop() ?? '');
    for (const line of lines) this.onLine(line.slice(0, lineCharactersMax));
  }
}
