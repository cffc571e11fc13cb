/** The times on an axis, for the page's timeline and the diagrams of reports. */

/** From 0 on, in steps of 1, 2 or 5 times a power of ten. */
export function axisTicks(durationMs: number, stepMinMs: number): number[] {
  const power = 10 ** Math.floor(Math.log10(stepMinMs));
  const stepMs =
    [1, 2, 5, 10].map((one) => one * power).find((one) => one >= stepMinMs) ?? stepMinMs;
  return Array.from({ length: Math.floor(durationMs / stepMs) + 1 }, (_, index) => index * stepMs);
}
