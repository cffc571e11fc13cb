/** Finds lines: those around a moment, or the receipts of messages. */
import { type LineIndex, noMessage } from './line-index.js';
import type { LineTexts } from './line-texts.js';
import { type EventKind, eventKinds, isNotable, kindCodes } from './network-event.js';
import type { Line, LinesQuery, Messages, MessagesQuery, Receipt, SelectedLine } from './source.js';

/** Lines on each side of the moment. */
const nearLinesMax = 15;
/** Receipts of one message. */
const receiptsMax = 50_000;

export class LineQueries {
  /** @param times of each row, raw or aligned. */
  constructor(
    private readonly index: LineIndex,
    private readonly texts: LineTexts,
    private readonly times: ArrayLike<number>,
  ) {}

  /** In order of time. */
  around(query: LinesQuery): Line[] {
    const isWanted = this.testFor(query);
    const selected = this.texts.rowOf(query.line);
    const isAtMoment = selected !== undefined && this.times[selected] === query.atMs;
    const pivot = isAtMoment ? selected : this.index.length;
    const earlier = this.nearest(-1, query.atMs, pivot + 1, isWanted).reverse();
    const later = this.nearest(1, query.atMs, pivot, isWanted);
    const rows = [...earlier, ...later];
    const receipts = this.countReceipts(rows);
    return rows.map((row, place) => ({
      ...this.lineAt(row),
      isLater: place >= earlier.length,
      ...(this.index.kinds[row] === kindCodes.send && {
        receipts: receipts.get(this.index.messages[row] as number)?.size ?? 0,
      }),
    }));
  }

  select(id: string): SelectedLine | null {
    const selected = this.texts.rowOf(id);
    if (selected === undefined) return null;
    return { ...this.lineAt(selected), receiptLines: this.receiptsOf(selected) };
  }

  messages({ fromMs, toMs, limit }: MessagesQuery): Messages {
    const { kinds, length } = this.index;
    const timeOf = (row: number) => this.times[row] as number;
    const rows: number[] = [];
    for (let row = 0; row < length; row += 1)
      if (kinds[row] === kindCodes.send && fromMs < timeOf(row) && timeOf(row) <= toMs)
        rows.push(row);
    const latest = rows
      .sort((a, b) => timeOf(a) - timeOf(b))
      .slice(Math.max(0, rows.length - limit));
    return { sent: rows.length, latest: latest.map((row) => this.receiptsOf(row)) };
  }

  /** Finds where the message of a row was sent and received. */
  private receiptsOf(given: number): Receipt[] {
    const { index } = this;
    const message = index.messages[given] as number;
    const receiptLines: Receipt[] = [];
    const messages = index.messages.subarray(0, message === noMessage ? 0 : index.length);
    let row = messages.indexOf(message);
    for (
      ;
      row >= 0 && receiptLines.length < receiptsMax;
      row = messages.indexOf(message, row + 1)
    ) {
      if (!index.isGossip(row)) continue;
      receiptLines.push({
        node: index.nodeAt(row),
        from: index.kinds[row] === kindCodes.send ? undefined : index.otherAt(row),
        atMs: this.times[row] as number,
        line: this.texts.idOf(row),
      });
    }
    return receiptLines;
  }

  private testFor({ show, node, filter }: LinesQuery): (row: number) => boolean {
    const { kinds, nodes, others } = this.index;
    const number = node === '' ? undefined : (this.index.numberOf(node) ?? -1);
    const matches = filter.trim() === '' ? undefined : this.texts.search(filter);
    const isShown = eventKinds.map((kind, code) =>
      show === 'messages' ? kind === 'send' : show === 'all' || isNotable(code),
    );
    return (row) =>
      isShown[kinds[row] as number] === true &&
      (number === undefined || nodes[row] === number || others[row] === number) &&
      (matches === undefined || matches(row));
  }

  /** The rows after (1) or before (-1) a time and a row, the nearest first. */
  private nearest(
    direction: 1 | -1,
    atMs: number,
    pivot: number,
    isWanted: (row: number) => boolean,
  ): number[] {
    const { times } = this;
    const { length } = this.index;
    const found: number[] = [];
    const distanceOf = (row: number) => direction * ((times[row] as number) - atMs);
    let limit = Number.POSITIVE_INFINITY;
    // In this direction most rows are farther than those found, and cost one comparison.
    for (let row = direction > 0 ? 0 : length - 1; row >= 0 && row < length; row += direction) {
      const distance = direction * ((times[row] as number) - atMs);
      if (distance < 0 || distance >= limit) continue;
      if ((distance === 0 && direction * (row - pivot) <= 0) || !isWanted(row)) continue;
      found.splice(found.findLastIndex((one) => distanceOf(one) <= distance) + 1, 0, row);
      if (found.length > nearLinesMax) found.pop();
      if (found.length === nearLinesMax) limit = distanceOf(found.at(-1) as number);
    }
    return found;
  }

  /** The receivers of the messages that were sent in these rows. */
  private countReceipts(rows: readonly number[]): Map<number, Set<number>> {
    const { kinds, messages, nodes, length } = this.index;
    const sent = rows.filter((row) => kinds[row] === kindCodes.send).map((row) => messages[row]);
    const receivers = new Map(sent.map((message) => [message as number, new Set<number>()]));
    for (let row = 0; row < length && receivers.size > 0; row += 1) {
      if (kinds[row] === kindCodes.receive)
        receivers.get(messages[row] as number)?.add(nodes[row] as number);
    }
    return receivers;
  }

  private lineAt(row: number): Line {
    const { index } = this;
    return {
      ...this.texts.read(row),
      atMs: this.times[row] as number,
      kind: eventKinds[index.kinds[row] as number] as EventKind,
      node: index.nodeAt(row),
      other: index.otherAt(row),
    };
  }
}
