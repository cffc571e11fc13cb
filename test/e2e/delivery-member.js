// A member for delivery.test.ts. It publishes numbered messages at a fixed rate, and five times a
// second prints what it has published and received. Its argument is JSON: { rate, options }.
import { createInterface } from 'node:readline';
import { createPeer } from 'hearsay';

const { rate, options } = JSON.parse(process.argv[2]);
const peer = await createPeer({ profile: 'lan', ...options, topics: ['numbers'] });
const report = { startedAt: Date.now(), published: 0, accepted: 0, received: {}, problems: [] };
/** The process ID of the run that has published last at each address. */
const runs = new Map();

/** Texts alternate with bytes. One message in 5,000 is too large to travel inside a batch. */
function textOf(run, number) {
  return `${run} ${number} `.padEnd(number % 5_000 === 4_999 ? 100_000 : 100, '.');
}

function historyOf(run) {
  report.received[run] ??= [];
  return report.received[run];
}

peer.on('message', ({ text, author, sentAt }) => {
  const [run, number] = text.split(' ', 2).map(Number);
  if (text !== textOf(run, number)) report.problems.push(`damaged: ${text.slice(0, 100)}`);
  runs.set(author, run);
  const last = historyOf(run).at(-1);
  if (last?.end === number) last.end += 1;
  else historyOf(run).push({ start: number, end: number + 1 });
  if (sentAt >= report.healing?.reconnectedAt) report.healing.completeAt[run] ??= Date.now();
});
peer.on('gap', ({ author, ...gap }) => historyOf(runs.get(author) ?? author).push(gap));
peer.on('neighbor', () => {
  if (report.healing) report.healing.reconnectedAt ??= Date.now();
});

/** Never publishes a message before its time, which is `startedAt` plus `number / rate` seconds. */
function publishDue() {
  const due = Math.floor(((Date.now() - report.startedAt) * rate) / 1_000);
  for (; report.published < due; report.published += 1) {
    const text = textOf(process.pid, report.published);
    peer.publish(report.published % 2 ? Buffer.from(text) : text, { topic: 'numbers' }).then(
      () => (report.accepted += 1),
      (error) => report.problems.push(error.message),
    );
  }
}

function print() {
  console.log(JSON.stringify({ ...report, members: peer.members().length }));
}

// Each turn makes a signed batch, so shorter turns would cost the tests much more processor time.
const publishing = setInterval(publishDue, 100);
const printing = setInterval(print, 200);
print();
const commands = createInterface({ input: process.stdin }).on('line', (command) => {
  if (command === 'stop') clearInterval(publishing);
  if (command === 'time the healing') report.healing = { completeAt: {} };
  report.lastCommand = command;
});
process.once('SIGTERM', async () => {
  clearInterval(publishing);
  clearInterval(printing);
  commands.close();
  await peer.close();
  print();
});
