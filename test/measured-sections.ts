/** The generated part of each section of studies.md. */
import { wrap } from '@hearsay/runtime/cli/wrap';

const lineCharacters = 118;

export interface MeasuredSection {
  readonly question: string;
  readonly answer: string;
  /** The paths of the picture, the results and the source, from the page. */
  readonly picture: string;
  readonly data: string;
  readonly code: string;
  /** How often, and perhaps when and where, it was measured. */
  readonly origin: string;
}

/**
 * Writes a section's headline, which is a block quote, its chart and the line with its origin. The
 * prose around them stays. Throws if the page has no place for them.
 */
export function withSection(page: string, section: MeasuredSection): string {
  const { question, answer, picture, data, code, origin } = section;
  const place = new RegExp(`(^## ${question}\n[^#>]*)^>[^#]*?^\\[Data\\].*`, 'm');
  if (!place.test(page)) throw new Error(`add the lines "## ${question}", ">" and "[Data]"`);
  const quoted = wrap(answer, lineCharacters).map((line) => `> ${line}`);
  const paragraphs = [
    quoted.join('\n'),
    `![Chart](${picture})`,
    `[Data](${data}), [code](${code}): ${origin}.`,
  ];
  return page.replace(place, (_, before: string) => before + paragraphs.join('\n\n'));
}
