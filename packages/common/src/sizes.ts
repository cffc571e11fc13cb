/** Sizes as users type and read them. Both use powers of 1,024: `16MB` is printed as `16 MB`. */

const units = ['bytes', 'kB', 'MB', 'GB', 'TB'] as const;

/** `500`, `64kB`, `1.5 MB`; NaN for any other text. */
export function bytesOf(text: string): number {
  const [, number, unit = ' '] = /^([\d.]+) ?(?:([kmg])i?)?b?$/.exec(text.toLowerCase()) ?? [];
  return Math.floor(Number(number) * 1_024 ** ' kmg'.indexOf(unit));
}

/** `812 bytes`, `1.2 MB`, `16 MB`. */
export function bytesText(bytes: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(1, bytes)) / 10), units.length - 1);
  return `${Number((bytes / 1_024 ** power).toFixed(power === 0 ? 0 : 1))} ${units[power]}`;
}

/** For a limit, which must not be rounded: `1.5 kB`, but `1500 bytes`. */
export function exactBytesText(bytes: number): string {
  return bytesOf(bytesText(bytes)) === bytes ? bytesText(bytes) : `${bytes} bytes`;
}
