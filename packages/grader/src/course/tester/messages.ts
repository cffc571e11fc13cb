/**
 * Reads the lines of the course's contract in two steps. `kindOf` is generous, so that a misspelled
 * field does not stop every later stage. `formProblem` is exact, and only the stage that introduces
 * a message calls it.
 */
import type { Edition } from '../../grade/course-file.js';

const titles = {
  connect: /^\W*New Connect\w* Request/i,
  accepted: /^\W*New Connect\w* Accept/i,
  refused: /^\W*New Connect\w* Refuse/i,
  'liveness-request': /^\W*Liveness.?Request/i,
  'liveness-reply': /^\W*Liveness.?Re/i,
  'dead-node': /^\W*Dead.?Node/i,
  'vote-request': /^Vote Request/,
  'vote-reply': /^Vote Reply/,
  'check-request': /^Check Request/,
  'check-reply': /^Check Reply/,
  extensions: /^Extensions:/,
  /** A registration or a Peer List. */
  addresses: /^\D*\d+\.\d+\.\d+\.\d+\W+\d|^localhost:/,
  gossip: /^\d.*:.*:|GOSSIP/,
} as const;

export type Kind = keyof typeof titles | 'other';

/** The titles are at the start, and long lines would slow the patterns. */
const titleCharactersMax = 100;

export function kindOf(text: string): Kind {
  const start = text.slice(0, titleCharactersMax);
  const found = Object.entries(titles).find(([, title]) => title.test(start));
  return (found?.[0] as Kind | undefined) ?? 'other';
}

export const ip = '127.0.0.1';

/** A port is followed by neither a digit nor a point, unlike the start of a timestamp. */
export const addressPattern = /127\.0\.0\.1:\d{1,5}(?![\d.])/g;

export function addressesIn(text: string): string[] {
  return text.match(addressPattern) ?? [];
}

/** Whether a report has a timestamp directly after the dead peer's IP. */
export function lacksDeadPort(report: string): boolean {
  return /^\D*[\d.]+:\d{6}/.test(report);
}

/** A timestamp of the contract. */
export function timestamp(wallMs: number): string {
  return (wallMs / 1_000).toFixed(3);
}

/** The right forms of each message that a program sends on its own. Errors show the first. */
const forms = {
  registration: ['ME'],
  connect: ['New Connect Request From:ME'],
  gossip: ['TIME:ME:GOSSIPNUMBER', 'TIME:SENDER:NUMBER'],
  'liveness-request': ['Liveness Request:TIME:ME', 'Liveness Request:TIME:SENDER'],
  'dead-node': ['Dead Node:ADDRESS:TIME:ME', 'Dead Node:ADDRESS:TIME:SENDER'],
} as const;

export type Form = keyof typeof forms;

/** A real Hearsay peer refuses gossip that is five minutes ahead. */
const clockErrorMsMax = 300_000;

/** Says what is wrong with a message of the program at the address `me`, if anything is. */
export function formProblem(
  text: string,
  form: Form,
  { me, edition, wallMs }: { me: string; edition: Edition; wallMs: number },
): string | undefined {
  const [ipPattern, mePattern] = [ip, me].map((one) => one.replaceAll('.', '\\.'));
  const fields: Record<string, string> = {
    TIME: '(?<time>\\d+(?:\\.\\d{1,9})?)',
    ME: `${mePattern}`,
    SENDER: `(?:${mePattern}|${ipPattern})`,
    NUMBER: '\\d+',
    ADDRESS: `${ipPattern}(?::\\d{1,5})${edition === 2024 ? '?' : ''}`,
  };
  const match = forms[form]
    .map((one) => one.replace(/TIME|ME|SENDER|NUMBER|ADDRESS/g, (name) => fields[name] ?? name))
    .map((pattern) => new RegExp(`^${pattern}(?::Hearsay/1)?$`).exec(text))
    .find((one) => one !== null);
  if (match === undefined) {
    return `the form must be ${forms[form][0].replace(/\bME\b/, me).replace('NUMBER', 'n')}`;
  }
  const time = match.groups?.time;
  const isNow = time === undefined || Math.abs(1_000 * Number(time) - wallMs) < clockErrorMsMax;
  return isNow ? undefined : `the time must be in seconds since 1970, now ${timestamp(wallMs)}`;
}
