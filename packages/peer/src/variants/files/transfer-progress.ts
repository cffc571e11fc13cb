/** The progress line of a download: bar, amount, rate and remaining time. */
import { bytesText } from '@hearsay/common/sizes';

/** Period over which the rate is averaged. */
const rateMs = 3_000;
const barCharacters = 20;

export class TransferProgress {
  /** Amounts within the last `rateMs`, oldest first. */
  private readonly samples: { readonly atMs: number; readonly bytes: number }[] = [];

  line(nowMs: number, bytes: number, size: number): string {
    const { samples } = this;
    samples.push({ atMs: nowMs, bytes });
    while (samples.length > 2 && nowMs - (samples[0]?.atMs ?? 0) > rateMs) samples.shift();
    const [first = { atMs: nowMs, bytes }] = samples;
    const perSecond = (1_000 * (bytes - first.bytes)) / Math.max(1, nowMs - first.atMs);
    const share = size === 0 ? 1 : bytes / size;
    const done = Math.floor(share * barCharacters);
    const bar = `[${'#'.repeat(done)}${' '.repeat(barCharacters - done)}]`;
    const leftS = (size - bytes) / perSecond;
    const left = perSecond > 0 ? `${timeText(leftS)} left` : 'waiting';
    // The most important part comes first, because a narrow terminal cuts the rest.
    return [
      `${Math.floor(100 * share)} %`.padStart(5),
      // Checking the SHA-256 of a large file takes a while.
      (bytes === size ? 'checking' : left).padStart(9),
      `${bytesText(perSecond)}/s`.padStart(10),
      bar,
      `${bytesText(bytes)} of ${bytesText(size)}`,
    ].join('  ');
  }
}

function timeText(seconds: number): string {
  const whole = Math.ceil(seconds);
  if (whole < 60) return `${whole} s`;
  if (whole < 3_600) return `${Math.floor(whole / 60)} min ${whole % 60} s`;
  return `${Math.floor(whole / 3_600)} h ${Math.floor((whole % 3_600) / 60)} min`;
}

export function hashingText(provider: string, size: number): string {
  return `${provider} has it (${bytesText(size)}) and is still computing its SHA-256`;
}
