/** Writes requests of Redis and reads its replies. Each character stands for one byte. */

/** A value keeps the mark of its type, as in `:1`, `$news` and `['>', '$message', …]`. */
export type Reply = string | Reply[];

export function request(...words: readonly string[]): Buffer {
  const parts = words.map((word) => `$${word.length}\r\n${word}\r\n`);
  return Buffer.from(`*${words.length}\r\n${parts.join('')}`, 'latin1');
}

export class ReplyReader {
  readonly replies: Reply[] = [];
  private text = '';
  private at = 0;

  push(bytes: string): void {
    this.text = this.text.slice(this.at) + bytes;
    this.at = 0;
    for (let start = 0; ; start = this.at) {
      const reply = this.read();
      if (reply === undefined) this.at = start;
      if (reply === undefined) return;
      this.replies.push(reply);
    }
  }

  private read(): Reply | undefined {
    const end = this.text.indexOf('\r\n', this.at);
    if (end < 0) return undefined;
    const line = this.text.slice(this.at, end);
    const [mark, length] = [line.charAt(0), Number(line.slice(1))];
    this.at = end + 2;
    if (!'$=*>%'.includes(mark)) return line;
    if (length < 0) return '(nil)';
    if ('$='.includes(mark)) {
      this.at += length + 2;
      return this.at > this.text.length ? undefined : mark + this.text.slice(end + 2, this.at - 2);
    }
    const items: Reply[] = [mark];
    while (items.length <= (mark === '%' ? 2 : 1) * length) {
      const item = this.read();
      if (item === undefined) return undefined;
      items.push(item);
    }
    return items;
  }
}

/** A reply as one line without its marks, such as `message news hello`. Errors keep theirs. */
export function plain(reply: Reply): string {
  if (Array.isArray(reply)) return reply.slice(1).map(plain).join(' ');
  return reply.replace(/^[$=:+]/, '');
}
