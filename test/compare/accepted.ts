/**
 * The differences from the last release that main may have. Each has one line with its reason, and
 * a condition that is as narrow as its cause. Empty the list when you add a release.
 */
import type { Difference } from './differences.js';
import type { Life, RunRecord } from './record.js';

export const accepted: readonly [applies: (difference: Difference) => boolean, reason: string][] = [
  [waitsForItsTurn, 'Members now dial all that have left in turn, so one waits for the others.'],
  [finishesItsMessages, 'Closing now waits while a loop works through its messages.'],
  [flushesAfterDelay, 'That wait delays the operator, so a last flush meets other members.'],
  [keepsEarlierJobs, 'A slow handler now gets the jobs that were dropped, so later ones wait.'],
  [declinesWhileClosing, "A closing member now declines a request that got 'no handler'."],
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

/** docs/guides/library.md: "The peer waits only two seconds for each message" of a loop. */
const loopPatienceMs = 2_000;

/** A peer closes late, but its loop has got a message in each two seconds of that wait. */
function finishesItsMessages({ name, kind, main }: Difference): boolean {
  const [, me] = /^(\S+) completes (?:close|Symbol\.asyncDispose)\(\)/.exec(name) ?? [];
  const closing = main.achievements.get(name);
  if (kind !== 'stall' || me === undefined || closing === undefined) return false;
  let busyUntilMs = closing.beganAtMs + loopPatienceMs;
  for (const [other, { atMs }] of main.achievements) {
    const isOfLoop = other.startsWith(`${me} gets `) && other.endsWith(' in its loop');
    if (isOfLoop && atMs <= busyUntilMs) busyUntilMs = Math.max(busyUntilMs, atMs + loopPatienceMs);
  }
  return closing.atMs <= busyUntilMs + 1_000;
}

/** A flush times out while all members stop, after a loop has shifted the program's schedule. */
function flushesAfterDelay(difference: Difference): boolean {
  const { name, instead, main } = difference;
  if (!name.endsWith(' completes flush()') || !instead.includes('TIMEOUT')) return false;
  const hasWaitedForLoop = [...main.achievements].some(
    ([other, { waitedMs }]) =>
      waitedMs > 3_000 && finishesItsMessages({ ...difference, name: other, kind: 'stall' }),
  );
  return hasWaitedForLoop && main.lives.every(({ endedAtMs }) => Number.isFinite(endedAtMs));
}

/** A handler has not reached a job, but has forwarded as many, among them some that were lost. */
function keepsEarlierJobs({ name, kind, release, main }: Difference): boolean {
  const [, me] = /[("](\S+) did /.exec(name) ?? [];
  if (me === undefined || kind === 'stall') return false;
  const forwardsIn = ({ achievements }: RunRecord) =>
    [...achievements.keys()].filter((one) => one.startsWith(`${me} completes publish(${me} did `));
  const hasDropped = release.story.some(
    (line) => line.includes(`${me} is warned with GAP`) && line.includes('(unread)'),
  );
  return hasDropped && forwardsIn(main).length >= forwardsIn(release).length;
}

/** docs/guides/library.md: "The peer takes no new messages, requests or queries." */
function declinesWhileClosing({ name, instead, release }: Difference): boolean {
  const wasAnswered = [...release.achievements.keys()].some((one) =>
    one.startsWith(`${name} with an answer`),
  );
  return / completes request\(/.test(name) && instead.endsWith(' is closing') && !wasAnswered;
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
