/**
 * What a seed keeps in its data file (`--data-dir`), and the format of that file. Each line sets or
 * deletes one entry, and later lines override earlier ones. So a change is one appended line.
 */
import { type Address, addressOf } from '@hearsay/common/address';
import { isFingerprint } from '@hearsay/common/fingerprint';
import { LIMITS } from '@hearsay/common/limits';
import { formatProblem, type ParsedJournal } from '@hearsay/common/node/journal';
import { failure, type LineProblem, type Result, success } from '@hearsay/common/result';
import { decodeRequest, isNodeId, type PeerKind, type SignedStatement } from '../voting-message.js';

const formatVersion = 1;

/** The first line identifies the format. */
export const seedDataHeader = `# Hearsay seed data, format ${formatVersion}
# It contains a private key. Stop the seed before you edit this. Comments are not kept.
`;

/** The value of a line that deletes an entry. */
export const deleted = 'deleted';

const ownValues = new Map([
  /** An Ed25519 key as PKCS #8, in Base64. */
  ['key', /^MC4CAQAwBQYDK2VwBCIEI[\w+/]{43}$/],
  /**
   * The certificate of that key for TLS, as DER in Base64. The last word shows that it is whole.
   */
  ['tls', /^[\w+/]+=* end$/],
  ['floor', /^\d{0,14}[02468]$/],
]);

/** For each kind of line, whether its name and its value are valid. */
const sections = {
  own: (name: string, value: string) => ownValues.get(name)?.test(value) === true,
  voter: (name: string, value: string) => isNodeId(name) && isFingerprint(value),
  peer: (name: string, value: string) => isNodeId(name) && /^(hearsay|classic)$/.test(value),
  certificate: (name: string, value: string) => parseCertificate(value)?.peer === name,
};

export type Section = keyof typeof sections;

export class SeedData {
  /** The keys are `section name`, and the entry that changed longest ago comes first. */
  private readonly entries = new Map<string, string>();

  get size(): number {
    return this.entries.size;
  }

  get(section: Section, name: string): string | undefined {
    return this.entries.get(`${section} ${name}`);
  }

  /** Sets or deletes an entry. @returns the line to append to the file. */
  set(section: Section, name: string, value: string): string {
    const key = `${section} ${name}`;
    this.entries.delete(key);
    if (value !== deleted) this.entries.set(key, value);
    return `${key} ${value}\n`;
  }

  /** The peers that have registered with this seed and were not removed. */
  get peers(): { readonly address: Address; readonly kind: PeerKind }[] {
    return this.section('peer').map(([id, kind]) => ({
      address: addressOf(id),
      kind: kind as PeerKind,
    }));
  }

  get certificates(): SignedStatement[] {
    return this.section('certificate').flatMap(([, text]) => parseCertificate(text) ?? []);
  }

  get floor(): number {
    return Number(this.get('own', 'floor') ?? 0);
  }

  /** Whether this has the key of the other data, and an entry for each of its entries. */
  includes(other: SeedData): boolean {
    const hasSameKey = [undefined, this.get('own', 'key')].includes(other.get('own', 'key'));
    return hasSameKey && other.entries.keys().every((key) => this.entries.has(key));
  }

  /** The lines of all entries. */
  text(): string {
    return Array.from(this.entries, ([key, value]) => `${key} ${value}\n`).join('');
  }

  private section(section: Section): [name: string, value: string][] {
    return [...this.entries]
      .filter(([key]) => key.startsWith(`${section} `))
      .map(([key, value]) => [key.slice(section.length + 1), value]);
  }
}

/** Reads the text of a data file. Never throws. */
export function parseSeedData(text: string): Result<ParsedJournal<SeedData>, LineProblem> {
  const data = new SeedData();
  const lines = text.split(/\r\n?|\n/).map((line) => line.trim());
  const problem = (index: number, fix: string) => {
    const quoted = (lines[index] ?? '').slice(0, LIMITS.quotedCharactersMax);
    return failure({ line: index + 1, text: quoted.replace(/(?<=^own key ).*/, '…'), fix });
  };
  const fix = text === '' ? undefined : formatProblem(lines[0] ?? '', 'seed', formatVersion);
  if (fix !== undefined) return problem(0, fix);
  for (const [index, line] of lines.entries()) {
    if (line === '' || line.startsWith('#') || readLine(line, data)) continue;
    if (index === lines.length - 1) return success({ data, tornLine: index + 1 });
    return problem(index, 'correct or delete this line');
  }
  return success({ data });
}

/** Stores the entry of a line. Returns false if the line is invalid. */
function readLine(line: string, data: SeedData): boolean {
  const [section = '', name = '', ...words] = line.split(/\s+/);
  const value = words.join(' ');
  if (!Object.hasOwn(sections, section)) return false;
  if (value !== deleted && !sections[section as Section](name, value)) return false;
  // The floor never goes down. A lower one is the beginning of a line that a crash has cut off.
  if (section !== 'own' || name !== 'floor' || Number(value) > data.floor)
    data.set(section as Section, name, value);
  return true;
}

function parseCertificate(text: string): SignedStatement | undefined {
  const message = decodeRequest(text);
  return message?.kind === 'certificate' ? message : undefined;
}
