/** Formats numbers for answers and tables. */

/** A share in percent. 99.99 % is not rounded to 100 %. */
export function formatPercent(share: number, decimals = 1): string {
  if (share === 1) return '100 %';
  const steps = 10 ** decimals;
  const rounded = Math.round(100 * share * steps) / steps;
  const shown = rounded === 100 && share < 1 ? 100 - 1 / steps : rounded;
  return `${shown.toFixed(decimals)} %`;
}

/** A number with thousands separators; a question mark if nothing was measured. */
export function formatNumber(number: number, decimals = 0): string {
  if (!Number.isFinite(number)) return '?';
  const digits = { minimumFractionDigits: decimals, maximumFractionDigits: decimals };
  return number.toLocaleString('en-US', digits);
}

export function formatSeconds(durationMs: number): string {
  return `${(durationMs / 1_000).toFixed(1)} s`;
}
