/** Plays rounds, judges them and prints the report. scripts/black-box.js starts this program. */
import { openSync, readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Checker } from './checker.js';
import { createNetwork } from './cluster.js';
import { historyFile, type Line } from './history.js';
import { note, Schedule } from './schedule.js';

type Settings = { seed: string; forMs: number; patienceMs: number; json: boolean };
const { seed, forMs, patienceMs, json }: Settings = JSON.parse(process.argv[2] ?? '');
const checker = new Checker();
const memory: Record<string, number>[] = [];
const history = openSync(historyFile, 'a+');
const seconds = () => Math.round(performance.now() / 1_000);
const megabytes = (bytes: number) => Math.round(bytes / 100_000) / 10;
let partialLine = '';

function readNewLines(): void {
  const known = checker.violations.length;
  const lines = (partialLine + readFileSync(history, 'utf8')).split('\n');
  partialLine = lines.pop() ?? '';
  for (const line of lines.map((text): Line => JSON.parse(text))) {
    checker.add(line);
    if (line.is !== 'memory') continue;
    const [rss, heap, heapReserved, external] = [
      megabytes(line.rss),
      megabytes(line.heapUsed),
      megabytes(line.heapTotal),
      megabytes(line.external),
    ];
    memory.push({ seconds: seconds(), rss, heap, heapReserved, external });
  }
  const first = checker.violations[known];
  if (first) console.error(`After ${seconds()} s: ${first.text}`);
}

/** A slow machine only makes this take longer. A loss makes it use up the patience. */
async function settle(): Promise<void> {
  for (let waitedMs = 0, pauseMs = 100; waitedMs < patienceMs; waitedMs += pauseMs) {
    pauseMs = Math.min(2 * pauseMs, 1_000);
    await sleep(pauseMs);
    await schedule.tellAll('read');
    readNewLines();
    if (checker.unsettled().length === 0) break;
  }
  note({ is: 'settled' });
  readNewLines();
}

async function measure(): Promise<void> {
  await schedule.veteran.run('measure');
  readNewLines();
}

createNetwork();
const schedule = new Schedule(seed, patienceMs);
try {
  await schedule.begin();
  await settle();
  while (schedule.isOpening || performance.now() < forMs) {
    if (performance.now() >= memory.length * Math.max(forMs / 12, 15_000)) await measure();
    await schedule.playRound();
    await settle();
  }
  await measure();
} catch (error) {
  note({ is: 'error', text: `${error}` });
  readNewLines();
}

const { counts, violations } = checker;
const { rounds } = schedule;
checker.demand({ job: 2, deployed: 1, killed: 2, frozen: 1, blocked: 1, cut: 3, 'exact-gap': 1 });
checker.demand({ delivered: 300 * rounds, set: 10 * rounds, delete: rounds });
checker.demand({ unsubscribed: 3 * rounds, worked: 10 });
checker.demand({ 'heard-by-handler': 30 * rounds, 'heard-by-redis': 10 * rounds });
// A product that always warns or rejects would promise nothing.
checker.demand({
  'closed-unwarned': Math.ceil((counts.closed ?? 0) / 2),
  flushed: Math.max(1, counts['flush-failed'] ?? 0),
});

const passed = violations.length === 0;
const report = { passed, seed, seconds: seconds(), counts, memory, violations };
if (json) console.log(JSON.stringify(report));
else {
  console.log('Events:', counts);
  console.log('Memory of the member that lived throughout, in MB after a collection:');
  console.table(memory);
  for (const { rule, line, text } of violations.slice(0, 50))
    console.log(`${rule}, at line ${line}: ${text}`);
  console.log(`${violations.length} violations in ${seconds()} s, with --rng ${seed}.`);
}
// This is the first process of its namespace, so the kernel ends all members with it.
process.stdout.write('', () => process.exit(passed ? 0 : 1));
