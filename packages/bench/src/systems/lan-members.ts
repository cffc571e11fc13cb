/** A mesh of idle members (programs/member.ts), with a process for each. */
import { type ChildProcess, fork } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { setTimeout as elapsed } from 'node:timers/promises';
import type { MemberNews } from '../programs/member.js';
import { checkMs, type System } from '../system.js';

/** Milliseconds for a member to start and to connect, on a busy machine. */
const formMs = 120_000;
const detectionMsMax = 30_000;

export const lanMembers: System<'pids' | 'kill'> = async ({ nodes }) => {
  const program = new URL('../programs/member.js', import.meta.url);
  const env = { ...process.env, BENCH_SECRET: randomBytes(32).toString('base64url') };
  const children: ChildProcess[] = [];
  const addresses: string[] = [];
  let completeCount = 0;
  /** For each member, how many others take it for dead. */
  const accusers = new Map<string, number>();
  // A stopped process would not notice that its parent has ended.
  const end = () => {
    for (const child of children) child.kill('SIGKILL');
  };
  process.on('exit', end);
  for (let node = 0; node < nodes; node += 1) {
    const child = fork(program, [`${node}`, ...addresses.slice(0, 1)], { env });
    children.push(child);
    child.on('message', (news: MemberNews) => {
      if (news.kind === 'started') addresses.push(news.address);
      else if (news.kind === 'complete') completeCount += 1;
      else accusers.set(news.name, (accusers.get(news.name) ?? 0) + 1);
    });
    // All handshakes share this machine, so the members join one by one, as in a rolling deploy.
    if ((await msUntil(() => completeCount > node, formMs)) === null)
      throw new Error(`member ${node} did not connect to all earlier ones`);
  }
  let running = nodes;
  return {
    pids: children.map(({ pid }) => pid as number),
    kill: async (node, manner) => {
      accusers.delete(`${node}`);
      children[node]?.kill(manner === 'killed' ? 'SIGKILL' : 'SIGSTOP');
      running -= 1;
      const isKnown = () => (accusers.get(`${node}`) ?? 0) >= running;
      return { nodesMs: await msUntil(isKnown, detectionMsMax) };
    },
    close: async () => end(),
  };
};

/** @returns null if the condition does not hold in time. */
async function msUntil(condition: () => boolean, msMax: number): Promise<number | null> {
  const beganMs = performance.now();
  while (!condition() && performance.now() - beganMs < msMax) await elapsed(checkMs);
  return condition() ? performance.now() - beganMs : null;
}
