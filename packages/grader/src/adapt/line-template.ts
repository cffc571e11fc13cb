/** Writes the template of a log line: as much wording as it takes to know the line. */

import type { LogEventName } from '../history/run-event.js';
import { compileTemplate } from '../program/adapters/template.js';
import type { LinePart } from './line-parts.js';
import { literal } from './message-template.js';

/** Letters of wording that tell one line from others. */
const lettersMin = 3;

/** Parts behind the last needed one that may tell a line from others. */
const morePartsMax = 6;

/**
 * @param subject the place of the part that the event is about.
 * @param others lines with other meanings, which the template must not match.
 */
export function lineTemplate(
  event: LogEventName,
  parts: readonly LinePart[],
  subject: number | undefined,
  others: readonly string[],
): string {
  const isMistaken = (template: string): boolean => {
    const compiled = compileTemplate(template, 'within');
    return compiled.ok && others.some((text) => compiled.value.read(text) !== undefined);
  };
  const templates = parts.slice(0, morePartsMax).flatMap((_, more) => {
    const template = templateUpTo(event, parts, subject, more);
    // One more word may do.
    const before = more === 0 ? template : templateUpTo(event, parts, subject, more - 1);
    const [word = ''] = /^[^A-Za-z{]*[A-Za-z]+/.exec(template.slice(before.length)) ?? [];
    return template.startsWith(before) && word !== '' ? [before + word, template] : [template];
  });
  return templates.find((template) => !isMistaken(template)) ?? (templates[0] as string);
}

/** @param more parts behind the last one that is needed. */
function templateUpTo(
  event: LogEventName,
  parts: readonly LinePart[],
  subject: number | undefined,
  more: number,
): string {
  const used = new Set<string>();
  const once = (name: string): string => {
    if (used.has(name)) return '{*}';
    used.add(name);
    return `{${name}}`;
  };
  const isList = event === 'list' || event === 'union';
  const pieces = parts.map((part, place): string => {
    switch (part.kind) {
      case 'words':
        return literal(part.text);
      case 'clock':
        return once('clock');
      case 'gossip':
        return event === 'ml-entry' ? '{*}' : once('message');
      case 'addresses': {
        if (isList && place === subject) return once('peers');
        const isSender = event === 'received' && place === subject;
        const isSeed = event === 'list' && part.nodes[0]?.startsWith('seed') === true;
        if (isSender || isSeed) return once(part.hasIp ? 'from' : 'from-port');
        if (place === subject) return once(part.hasIp ? 'peer' : 'port');
        return '{*}';
      }
      default:
        return '{*}';
    }
  });
  const needed = parts.map(({ kind }, place) => {
    if (place === subject) return true;
    return kind === 'gossip' || (kind === 'clock' && event === 'received');
  });
  const least = event === 'ml-entry' ? pieces.length - 1 : needed.lastIndexOf(true);
  const last = Math.min(least + more, pieces.length - 1);
  const wording = parts.slice(0, last).flatMap((part) => (part.kind === 'words' ? part.text : []));
  const isKnown = wording.join('').replace(/[^A-Za-z]/g, '').length >= lettersMin;
  // An open field ends where the next wording begins.
  const isOpen = /\{(?:message|peers)\}$/.test(pieces[last] ?? '');
  const next = parts[last + 1]?.kind === 'words' ? (pieces[last + 1] ?? '') : '';
  // What only separates the items of a list would end it at the first; so would their keys.
  const isSeparator = isList && !/[A-Za-z]/.test(next.replace(/(["'])[\w -]*\1/g, ''));
  const end = !isSeparator && (isOpen || !isKnown) ? next : '';
  return `${pieces.slice(0, last + 1).join('')}${end}`
    .replace(/(?:\{\*\})+/g, '{*}')
    .replace(/[([]?["'/]?(?=\{(?:peer|from)\})/g, '')
    .replace(/(?<=\{(?:peer|from)\})["']?[)\]]/g, '')
    .replace(/[[{(](?:["'][\w -]*["']|[^A-Za-z}])*(?=\{peers\})/, '')
    .trim();
}
