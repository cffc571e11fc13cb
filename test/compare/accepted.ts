/**
 * The differences from the last release that main may have. Each has one line with its reason, and
 * a condition that is as narrow as its cause. Empty the list when you add a release.
 */
import type { Difference } from './differences.js';
import type { Life, RunRecord } from './record.js';

export const accepted: readonly [applies: (difference: Difference) => boolean, reason: string][] = [
  [waitsForItsTurn, 'Members now dial all that have left in turn, so one waits for the others.'],
];

/** docs/guides/full-mesh.md: "every ten seconds, each member dials one of them". */
const turnMs = 10_000;

/** A peer without a running contact has restarted, and main finds it later, but in its turn. */
function waitsForItsTurn({ name, release, main }: Difference): boolean {
  const owed = release.achievements.get(name);
  return main.lives.some((life) => {
    const earlier = main.lives.filter(({ endedAtMs }) => endedAtMs <= life.startedAtMs);
    const formerPorts = new Set(earlier.map(({ port }) => port));
    if (!owed || formerPorts.size < 2 || !formerPorts.has(life.port)) return false;
    const aloneUntilMs = Math.min(life.firstNeighborAtMs, life.endedAtMs);
    return (
      !hasRunningContact(life, main) &&
      aloneUntilMs <= life.startedAtMs + formerPorts.size * turnMs + 1_000 &&
      owed.atMs >= life.startedAtMs &&
      owed.beganAtMs <= aloneUntilMs
    );
  });
}

function hasRunningContact({ port, connect, startedAtMs }: Life, { lives }: RunRecord): boolean {
  return lives.some(
    (other) =>
      other.port !== port &&
      connect.includes(other.port) &&
      other.startedAtMs <= startedAtMs &&
      startedAtMs < other.endedAtMs,
  );
}
