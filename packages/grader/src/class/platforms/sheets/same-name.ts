/** Compares a name in a platform's sheet with one that the platform has put into a file's name. */

/** Platforms drop these characters from file names. */
const droppedPattern = /&?amp;|[&<>"`|':\\/]/g;

/** The name of a team, as far as a file's name can show it. */
export function teamKey(name: string): string {
  return name
    .normalize('NFC')
    .replace(droppedPattern, '')
    .replace(/[\s_]+/g, ' ')
    .trim();
}

/** Returns the same key for `Maria Garcia`, `Garcia Maria` and `GARCIA, Maria`. */
export function nameKey(name: string): string {
  const words =
    name
      .normalize('NFKC')
      .toLowerCase()
      .match(/[\p{L}\p{M}\p{N}'-]+/gu) ?? [];
  return words.toSorted().join(' ');
}

/** An archive program may remove the accents of a name, or garble the letters that have one. */
const spellings = [
  (name: string) => name.normalize('NFKD').replace(/\p{M}/gu, ''),
  (name: string) => name.normalize('NFC').replace(/[^ -~]|\?/g, ''),
];

/** Whether two names that have the same id can be those of one person. */
export function namesAgree(inFile: string, inSheet: string): boolean {
  return spellings.some((spell) => {
    const [own = [], listed = []] = [inFile, inSheet].map(
      (name) =>
        spell(name.replace(droppedPattern, '').replaceAll('’', ''))
          .toLowerCase()
          .match(/[\p{L}\p{N}]+/gu) ?? [],
    );
    return consistsOf(own.join(''), listed) || isPartOf(own, listed) || isPartOf(listed, own);
  });
}

/** Canvas writes the words of a name without spaces, in an order of its own. */
function consistsOf(letters: string, words: readonly string[]): boolean {
  let rest = letters;
  for (const word of words.toSorted((a, b) => b.length - a.length)) {
    if (!rest.includes(word)) return false;
    rest = rest.replace(word, '');
  }
  return rest === '' && letters !== '';
}

/** The longer name may have a middle name or a group before it, and the shorter one initials. */
function isPartOf(shorter: readonly string[], longer: readonly string[]): boolean {
  const left = [...longer];
  for (const word of shorter.toSorted((a, b) => b.length - a.length)) {
    const isInitial = /^\p{L}$/u.test(word);
    const at = left.findIndex((one) => one === word || (isInitial && one.startsWith(word)));
    if (at < 0) return false;
    left.splice(at, 1);
  }
  return shorter.length > 1;
}
