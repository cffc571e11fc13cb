/** Follows the guide to several machines, on three machines that share one folder. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { skipFor } from '../kit/missing-tools.js';
import type { Program } from '../kit/programs.js';
import { Markdown } from '../markdown.js';
import { type Host, hearsay, ipAt, Lan, whyNoHosts } from './hosts.js';

const numbers = [11, 12, 13];
const { blocks } = new Markdown('docs/guides/several-machines.md');

/** The lines of the guide's blocks of one kind, with the IPs of the test's machines. */
function linesOf(kind: string): string[] {
  return blocks
    .filter(({ info }) => info === kind)
    .flatMap(({ lines }) => lines)
    .map((line) => line.replace(/192\.0\.2\.(\d)/, (_, last) => ipAt(10 + Number(last))));
}

/** Each program gets its machine's name, and process IDs that mean nothing to the others. */
function startOn(host: Host, name: string, folder: string, line: string): Program {
  const isolated = ['unshare', '--uts', '--pid', '--fork', '--mount-proc', '--kill-child'];
  const script = `hostname ${name}; cd '${folder}'; exec "$@"`;
  const words = [...hearsay, ...line.split(' ').slice(1)];
  return host.start([...isolated, 'sh', '-c', script, 'sh', ...words]);
}

test('three machines with one folder form a network without --host, and keep their logs apart', async (context) => {
  skipFor(context, whyNoHosts());
  const lan = await Lan.create();
  const hosts = await Promise.all(numbers.map((number) => lan.addHost(number)));
  const [first, , third] = hosts as [Host, Host, Host];
  writeFileSync(join(lan.folder, 'config.txt'), linesOf('text config.txt').join('\n'));
  const logs = join(lan.folder, 'logs');
  const textOf = (name: string) => readFileSync(join(logs, name), 'utf8');
  const nodes: Program[] = [];
  for (const line of linesOf('sh hosts')) {
    const start = (host: Host) => startOn(host, `pc${hosts.indexOf(host)}`, lan.folder, line);
    const usual = line.includes('seed') ? 'seedlog_5001.txt' : 'peerlog_6001.txt';
    nodes.push(start(first));
    await expect.poll(() => textOf(usual)).toContain('-started');
    nodes.push(...hosts.slice(1).map(start));
    for (const node of nodes) await node.printed('-started');
  }
  const [thirdSeed, ...peers] = nodes.slice(2) as [Program, Program, Program, Program];
  for (const peer of peers) await peer.printed(' gossip-received ');

  const names = readdirSync(logs).sort();
  expect(names.map((name) => `logs/${name}`)).toEqual(linesOf('text'));
  for (const name of names)
    expect(new Set(textOf(name).match(/(?<=^\S+ )\[.*?\]/gm)).size, name).toBe(1);
  expect(nodes.map(({ stderr }) => stderr).join('')).toBe('');

  // This program binds the IP in the item before the last of its list.
  const classic = lan.hub.start([
    ...[process.execPath, join(root, 'test/classic/classic-peer.js'), '--cut', 'two'],
    ...['--port', '6001', '--seeds', `${ipAt(11)}:5001`],
  ]);
  await classic.printed(`LISTENING ${ipAt(1)}:6001`);

  for (const [change, event] of [
    ['del', 'address-lost'],
    ['add', 'address-restored'],
  ]) {
    third.sh(`ip addr ${change} ${ipAt(13)}/24 dev eth0`);
    for (const node of [thirdSeed, peers[2]]) await node.printed(`${event} ip=${ipAt(13)}`);
  }
});
