/** A strict markup parser for tests, which throws where a browser would guess. */

const piecePattern =
  /<!\[CDATA\[[\s\S]*?\]\]>|<\?xml[^<>]*\?>|<!doctype html>|<\/?[\w-]+(?:\s+[\w:-]+(?:="[^"<]*")?)*\s*\/?>|[^<>]+|>/y;
// Characters that neither XML 1.0 nor HTML allows.
const forbiddenPattern = /[^\t\n\r\u{20}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/u;
const looseAmpersandPattern = /&(?!(?:amp|lt|gt|quot|apos|#\d+|#x[\da-f]+);)/i;

/** The names of the elements in order, without texts and attribute values. */
export function structureOf(markup: string, empty: readonly string[] = []): string[] {
  const tags: string[] = [];
  const open: string[] = [];
  if (forbiddenPattern.test(markup)) throw new Error('a character that no document may have');
  piecePattern.lastIndex = 0;
  while (piecePattern.lastIndex < markup.length) {
    const at = piecePattern.lastIndex;
    const [piece] = piecePattern.exec(markup) ?? [];
    if (piece === undefined) throw new Error(`no markup: ${markup.slice(at, at + 80)}`);
    if (piece.startsWith('<![CDATA[') || piece.startsWith('<?')) continue;
    if (looseAmpersandPattern.test(piece)) throw new Error(`a loose ampersand: ${piece}`);
    const [, end, name = ''] = /^<(\/?)([\w-]+)/.exec(piece) ?? [];
    if (name === '') {
      if (piece.includes(']]>')) throw new Error(`the end of a section: ${piece}`);
    } else if (end === '/') {
      const last = open.pop();
      if (last !== name) throw new Error(`</${name}> ends <${last}>`);
    } else {
      tags.push(piece.replace(/="[^"]*"/g, ''));
      if (!piece.endsWith('/>') && !empty.includes(name)) open.push(name);
    }
  }
  if (open.length > 0) throw new Error(`never closed: ${open.join(' ')}`);
  return tags;
}
