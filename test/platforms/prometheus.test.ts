/** The commands with `--http`, checked by Prometheus's own programs. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder } from '../kit/folders.js';
import { skipFor, whyMissing } from '../kit/missing-tools.js';
import { freePort } from '../kit/ports.js';
import { commands, Program, runToEnd } from '../kit/programs.js';
import { Markdown } from '../markdown.js';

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
  new Program(
    [
      'prometheus',
      '--config.file=prometheus.yml',
      '--storage.tsdb.path=data',
      `--web.listen-address=127.0.0.1:${ownPort}`,
    ],
    { cwd: folder },
  );
  for (const role of ['seed', 'peer'] as const) {
    const port = ports[role];
    new Program([...commands[role], '--http', `${port}`], { cwd: folder });
    await expect.poll(() => textAt(port, '/readyz')).toMatch(/^ready/);
    const input = await textAt(port, '/metrics');
    const check = await runToEnd('promtool check metrics', { input });
    expect(check).toMatchObject({ exit: 0, stdout: '', stderr: '' });
  }
  const valuesOf = async (query: string): Promise<string[]> => {
    const answer = await textAt(ownPort, `/api/v1/query?query=${encodeURIComponent(query)}`);
    return JSON.parse(answer).data.result.map(({ value }: { value: string[] }) => value[1]);
  };
  await expect.poll(() => valuesOf('hearsay_ready')).toEqual(['1', '1']);
  await expect.poll(() => valuesOf('hearsay_peers_listed')).toEqual(['1']);

  const { prose } = new Markdown('docs/reference/metrics.md');
  const firing: string[] = [];
  for (const [, alert = ''] of prose.matchAll(/^\| `(.* [<>=]+ .*)` \|/gm)) {
    for (const name of alert.match(/hearsay_\w+/g) ?? [])
      expect(await valuesOf(name), name).not.toEqual([]);
    if ((await valuesOf(alert)).length > 0) firing.push(alert);
  }
  expect(firing).toEqual(['hearsay_members{status="alive"} < 3']);
});

test('a peer whose --http has a foreign IP exits with code 2 and a remedy', async () => {
  const words = [...commands.peer, '--no-seeds', '--http', '192.0.2.7:9100'];
  const run = await runToEnd(words, { cwd: scratchFolder() });
  expect(run.stderr).toMatch(/^peer: --http cannot listen on 192.0.2.7:9100: .*, or 0.0.0.0\n$/);
  expect(run.exit).toBe(2);
});
