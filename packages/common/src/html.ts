/**
 * HTML templates that escape every inserted text. A submission decides what its logs and messages
 * contain, and none of that may become markup.
 */
import { escapeControlCharacters } from './control-characters.js';

/** Text that is markup already. Only this file and constants of this project create it. */
export class Markup {
  constructor(readonly text: string) {}
}

/** What a template can contain. `undefined` and `false` leave nothing. */
export type Content = string | number | Markup | undefined | false | readonly Content[];

const escapes: Readonly<Record<string, string>> = {
  '&': '&amp;',
  '<': '&lt;',
  '>': '&gt;',
  '"': '&quot;',
  "'": '&#39;',
};

/** A template of markup: html`<p title="${text}">${text}</p>`. Quote all attributes. */
export function html(parts: TemplateStringsArray, ...contents: readonly Content[]): Markup {
  const texts = parts.map((part, index) => part + textOf(contents[index]));
  return new Markup(texts.join(''));
}

function textOf(content: Content): string {
  if (content === undefined || content === false) return '';
  if (content instanceof Markup) return content.text;
  if (typeof content === 'object') return content.map(textOf).join('');
  return escapeControlCharacters(String(content)).replace(
    /[&<>"']/g,
    (character) => escapes[character] as string,
  );
}
