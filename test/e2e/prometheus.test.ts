/** The commands with `--http`, checked by Prometheus's own programs. */
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { scratchFolder } from '../../packages/runtime/test/scratch.js';
import { Markdown, root } from '../markdown.js';
import { skipFor, whyMissing } from '../missing-tools.js';
import { freePort } from '../ports.js';

const patiently = { timeout: 60_000, interval: 50 };
const launcherOf = (role: string) => join(root, `packages/${role}/bin/${role}.js`);

function start(cwd: string, program: string, words: readonly string[]): void {
  const child = spawn(program, words, { cwd, stdio: 'ignore' });
  const exited = once(child, 'close');
  onTestFinished(async () => void (await Promise.all([child.kill('SIGKILL'), exited])));
}

async function textAt(port: number, path: string): Promise<string> {
  return (await fetch(`http://127.0.0.1:${port}${path}`)).text();
}

test('Prometheus scrapes a seed and a peer, and accepts the alerts of the manual', async (context) => {
  skipFor(context, whyMissing('prometheus', 'promtool'));
  const folder = scratchFolder();
  const ports = { seed: await freePort(), peer: await freePort() };
  const ownPort = await freePort();
  writeFileSync(join(folder, 'config.txt'), `127.0.0.1:${await freePort()}\n`);
  const targets = Object.values(ports).map((port) => `127.0.0.1:${port}`);
  const job = { job_name: 'hearsay', scrape_interval: '1s', static_configs: [{ targets }] };
  writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify({ scrape_configs: [job] }));
  start(folder, 'prometheus', [
    '--config.file=prometheus.yml',
    '--storage.tsdb.path=data',
    `--web.listen-address=127.0.0.1:${ownPort}`,
  ]);
  for (const [role, port] of Object.entries(ports)) {
    start(folder, process.execPath, [launcherOf(role), '--http', `${port}`]);
    await expect.poll(() => textAt(port, '/readyz'), patiently).toMatch(/^ready/);
    const input = await textAt(port, '/metrics');
    const check = spawnSync('promtool', ['check', 'metrics'], { input, encoding: 'utf8' });
    expect(check).toMatchObject({ status: 0, stdout: '', stderr: '' });
  }
  const valuesOf = async (query: string): Promise<string[]> => {
    const answer = await textAt(ownPort, `/api/v1/query?query=${encodeURIComponent(query)}`);
    return JSON.parse(answer).data.result.map(({ value }: { value: string[] }) => value[1]);
  };
  await expect.poll(() => valuesOf('hearsay_ready'), patiently).toEqual(['1', '1']);
  await expect.poll(() => valuesOf('hearsay_peers_listed'), patiently).toEqual(['1']);

  const { prose } = new Markdown('docs/reference/metrics.md');
  const firing: string[] = [];
  for (const [, alert = ''] of prose.matchAll(/^\| `(.* [<>=]+ .*)` \|/gm)) {
    for (const name of alert.match(/hearsay_\w+/g) ?? [])
      expect(await valuesOf(name), name).not.toEqual([]);
    if ((await valuesOf(alert)).length > 0) firing.push(alert);
  }
  expect(firing).toEqual(['hearsay_members{status="alive"} < 3']);
});

test('a peer whose --http has a foreign IP exits with code 2 and a remedy', () => {
  const words = [launcherOf('peer'), '--no-seeds', '--http', '192.0.2.7:9100'];
  const run = spawnSync(process.execPath, words, { cwd: scratchFolder(), encoding: 'utf8' });
  expect(run.stderr).toMatch(/^peer: --http cannot listen on 192.0.2.7:9100: .*, or 0.0.0.0\n$/);
  expect(run.status).toBe(2);
});
