/**
 * Types the commands that the documents show, and checks what they do. The word after `sh` at a
 * block's fence says how; document-blocks.ts lists these words.
 *
 * Ports, config file and log folder are replaced by the test's own, and networks end after 8 s.
 * Commands within a sentence are not run; documents-flags.test.ts checks their options.
 */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { formatLogLine, parseLogLine } from '@hearsay/common/log/log-line';
import type { LogRecord } from '@hearsay/common/log/records';
import { isWindows } from '@hearsay/runtime/system/system';
import { describe, expect, test } from 'vitest';
import { commandsOf, isForLogrotate, startsOwnNode } from '../document-blocks.js';
import { DocumentNetwork, documentedHash, Session } from '../e2e/documents-harness.js';
import { documents } from '../markdown.js';

/** What a long-running command prints when it works, and when Ctrl-C has ended it. */
const node = { ends: / stopped reason=SIGINT$/, seeds: false };
const watchedCommands = [
  {
    command: /^(npm|hearsay) start\b/,
    works: /^\S+ 5 peers · messages [1-9]/,
    ends: /^messages +\d+ made/,
    seeds: false,
  },
  { command: /^hearsay seed\b/, works: / seed-started /, ...node },
  { command: /^hearsay peer\b.* --transport udp/, works: / peer-started .*transport=udp/, ...node },
  { command: /^hearsay peer\b.* --share /, works: / peer-started .*share=/, ...node },
  { command: /^hearsay (mesh|.* --overlay mesh)/, works: / peer-started .*overlay=mesh/, ...node },
  { command: /^hearsay peer --profile lan /, works: / peer-started .*profile=lan/, ...node },
  { command: /^hearsay peer\b/, works: / majority-reached /, ...node, seeds: true },
];

const fenced = documents().flatMap(({ path, blocks }) =>
  blocks.map((block) => ({ ...block, place: `${path}:${block.line}` })),
);
const shown = fenced.map((block) => ({
  ...block,
  info: startsOwnNode(block) ? 'sh watch' : block.info,
  commands: commandsOf(block).map((line) => line.replace(/--for \d+s/, '--for 8s')),
}));

/** The blocks that are run in one way, each with a name for its test. */
function blocksThat(how: string): [string, (typeof shown)[number]][] {
  const ofKind = shown.filter(({ info, commands }) => info === `sh ${how}` && commands.length > 0);
  // Several documents show the same command for a node, whose output they do not quote.
  const isRepeated = (block: (typeof shown)[number]) =>
    how === 'watch' &&
    ofKind.find(({ commands }) => `${commands}` === `${block.commands}`) !== block;
  return ofKind
    .filter((block) => !isRepeated(block))
    .map((block) => [`${block.place}: ${block.commands[0]}`, block]);
}

/** A text with all numbers alike, and without the spaces around it. */
function shapeOf(text: string): string {
  return text
    .trim()
    .replace(/[0-9a-f]{64}/g, 'SHA')
    .replace(/\d+(\.\d+)?/g, 'N');
}

/** The same for a line of a search, whose lists of addresses may have any length. */
function rowShapeOf(line: string): string {
  return shapeOf(line).replaceAll(',N.N:N', '');
}

/** Does something beside a peer that shares a folder, as file-sharing.md says to start one. */
async function withSharingPeer(act: (session: Session) => Promise<void>): Promise<void> {
  const session = new Session();
  await session.begin();
  const [prepare, share] =
    shown.find(({ lines }) => `${lines}`.includes('--share my-files'))?.lines ?? [];
  const sharingPeer = session.start(`${prepare} && exec ${share}`);
  await sharingPeer.printed(/ peer-started /);
  await act(session);
}

describe('the commands', () => {
  test.each(blocksThat('run'))('%s runs to its end', async (_, { commands }) => {
    const session = new Session();
    await session.begin();
    for (const command of commands) {
      const { exit, stdout, transcript } = await session.run(command);
      expect(exit, transcript).toBe(0);
      if (!command.includes('--kill-one')) continue;
      expect(stdout, transcript).toMatch(
        / killed: reported after .+,\s+removed at (\d) of \1 seeds after/,
      );
    }
  });

  test.each(blocksThat('watch'))('%s runs until Ctrl-C', async (_, { commands }) => {
    // What runs on and on stands last in its block, behind what makes ready for it.
    const command = commands.at(-1) as string;
    const sign = watchedCommands.find((one) => one.command.test(command));
    if (sign === undefined) throw new Error(`say in signs how "${command}" shows that it works`);
    const session = new Session();
    await session.begin();
    if (sign.seeds) await session.startSeeds();
    for (const before of commands.slice(0, -1)) {
      const { exit, transcript } = await session.run(before);
      expect(exit, transcript).toBe(0);
    }
    // Without a shell between, which no terminal puts into the command's process group.
    // A program cannot type Ctrl-C on Windows, so there `npm start` is told when to end.
    const running = session.start(isWindows ? `${command} -- --for 15s` : `exec ${command}`);
    await running.printed(new RegExp(sign.works, 'm'));
    expect(running.exit, running.transcript()).toBeUndefined();
    const exit = await (isWindows ? running.untilExit(40_000) : running.interrupt());
    expect(exit, running.transcript()).toBe(0);
    if (!sign.seeds)
      expect(session.nodesCutShort(), 'every node writes its last records').toEqual([]);
    expect(running.transcript()).toMatch(new RegExp(sign.ends, 'm'));
  });

  const searches = blocksThat('logs').flatMap(([, { commands, place }]) => {
    const output = fenced[fenced.findIndex((block) => block.place === place) + 1];
    return commands.map((command) => ({ command, shapes: output?.lines.map(rowShapeOf) ?? [] }));
  });
  test('those for logs print what is shown below them', async (context) => {
    expect(searches).not.toEqual([]);
    const network = new DocumentNetwork();
    await network.begin();
    await network.killOnePeer();
    for (const { command, shapes } of searches) {
      const needsJson = command.startsWith('jq ');
      const folder = needsJson ? network.jsonFolder() : network.folder;
      const { exit, stdout, transcript } = await network.run(command, folder);
      context.skip(needsJson && exit === 127, 'jq is not installed');
      expect(exit, transcript).toBe(0);
      const lines = stdout.trim().split('\n');
      const odd = lines.filter(
        (line) => !parseLogLine(line).ok && !shapes.includes(rowShapeOf(line)),
      );
      expect(odd, transcript).toEqual([]);
    }
  });

  test('those for a hash follow one message among authors with the same port', async () => {
    const session = new Session();
    const ring = ['10.0.0.1:7', '10.0.0.2:7', '[fd00::3]:7'];
    const logs = ring.map((): LogRecord[] => []);
    for (const author of ring.keys()) {
      const hash = `${author}`.repeat(64);
      // A typed text may look like the fields of another message.
      const message = `1:${ring[author]}:GOSSIP1:hi ml-entry hash=111111 sentTo=x row=1`;
      const path = [...ring.slice(author), ...ring.slice(0, author)];
      for (const [hop, peer] of path.entries()) {
        const log = logs[ring.indexOf(peer)];
        const row = { message, hash, from: path[hop - 1] ?? 'self' };
        if (hop > 0) log?.push({ event: 'gossip-received', ...row });
        const entry = { event: 'ml-entry', ...row, sentTo: path.slice(hop + 1, hop + 2) } as const;
        log?.push({ ...entry, row: author + 1 }, entry);
      }
    }
    for (const [n, address] of ring.entries()) {
      const lines = logs[n]?.map((record) =>
        formatLogLine({ wallMs: 0, role: 'peer', address, record }),
      );
      writeFileSync(join(session.folder, `logs/peerlog_7_${n}.txt`), `${lines?.join('\n')}\n`);
    }
    const printed: string[][] = [];
    for (const { command } of searches.filter((one) => documentedHash.test(one.command))) {
      const typed = command.replace(documentedHash, 'hash=111111');
      const { stdout } = await session.run(typed, session.folder);
      printed.push(stdout.replaceAll('00:00:00.000Z ', '').trim().split('\n').sort());
    }
    const hops = ['10.0.0.2:7 -> [fd00::3]:7', '[fd00::3]:7 -> 10.0.0.1:7'];
    expect(printed).toEqual([hops, ['10.0.0.1:7 -> ""', ...hops]]);
  });

  const hasLogrotate = spawnSync('sh', ['-c', 'command -v logrotate']).status === 0;
  const rotations = fenced.filter(isForLogrotate);
  test.runIf(hasLogrotate).each(rotations)('logrotate works with $place', async ({ lines }) => {
    const network = new DocumentNetwork();
    await network.begin();
    const { folder } = network;
    const config = lines.join('\n').replace('/srv/hearsay', folder);
    writeFileSync(join(folder, 'rotation'), config, { mode: 0o644 });
    const { exit, transcript } = await network.run('logrotate -f -s state rotation', folder);
    expect(exit, transcript).toBe(0);
    const logs = () => readdirSync(join(folder, 'logs')).filter((name) => name.includes('log_'));
    // Each of the three nodes begins a new file beside the rotated one.
    await expect.poll(logs).toHaveLength(6);
    expect(logs().filter((name) => /\.txt-\d{8}$/.test(name))).toHaveLength(3);
  });

  test.each(blocksThat('files'))('%s finds and fetches a file', async (_, block) => {
    await withSharingPeer(async (session) => {
      let printed = '';
      for (const command of block.commands) {
        const { exit, stdout, stderr, transcript } = await session.run(command);
        expect(exit, transcript).toBe(0);
        printed += stderr + stdout;
      }
      // What such commands print stands below, with other numbers.
      const output = fenced[fenced.findIndex(({ place }) => place === block.place) + 1];
      expect(shapeOf(printed)).toBe(shapeOf(session.localize(output?.lines.join('\n') ?? '')));
      expect(printed, 'the size and the hash').toContain(output?.lines[0]?.replace(/^\S+/, ''));
    });
  });

  test('the client in guides/file-sharing.md gets a file whole', async () => {
    await withSharingPeer(async (session) => {
      const { exit, stdout, stderr } = await session.run(
        'node examples/fetch-file.js numbers.txt 6001',
      );
      expect(exit, stderr).toBe(0);
      expect(stdout).toBe(readFileSync(join(session.folder, 'my-files/numbers.txt'), 'utf8'));
    });
  });

  test.each(blocksThat('nc'))('%s is refused as a false report', async (_, block) => {
    const network = new DocumentNetwork();
    await network.begin();
    const { exit, transcript } = await network.run(block.commands.join('\n'));
    expect(exit, transcript).toBe(0);
    const output = fenced[fenced.findIndex(({ place }) => place === block.place) + 1];
    const stated = parseLogLine(output?.lines[0] ?? '');
    const [peer, reporter] = ['127.0.0.1:6001', '127.0.0.1:7000'];
    const refusal = { event: 'report-refused', peer, reporter, reason: 'it answers' };
    expect(stated).toMatchObject({ value: { record: refusal } });
    expect(await network.refusal()).toMatchObject({
      ...refusal,
      peer: network.localize(peer),
      reporter: network.localize(reporter),
    });
  });
});
