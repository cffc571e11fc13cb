/** Each question that the page answers, and its keys, on the simulated runs of docs/guides/web-view.md. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { root } from '../markdown.js';
import { hasBrowser } from './browser.js';
import { lab, patience, secondsOf, textOf, useBrowser } from './network-page.js';

describe.skipIf(!hasBrowser)('the page of a simulated run', () => {
  const { folder, open } = useBrowser();
  const files = new Map<string, Promise<string>>();

  async function show(plan: string, hash = '', options?: BrowserContextOptions): Promise<Page> {
    const [logs, file] = [join(folder, plan), join(folder, `${plan}.html`)];
    const save = async () => {
      await lab('sim', join(root, `examples/seeing/${plan}.yaml`), '--trace', logs);
      await lab('watch', logs, '--out', file);
      return pathToFileURL(file).href;
    };
    if (!files.has(plan)) files.set(plan, save());
    return open(`${await files.get(plan)}#${hash}`, options);
  }

  async function save(page: Page, format: 'PNG' | 'SVG'): Promise<Buffer> {
    const [download] = await Promise.all([
      page.waitForEvent('download'),
      page.getByText(format).click(),
    ]);
    return readFileSync(await download.path());
  }

  /** The texts of the pictures, with their places in the map. */
  async function labelsOf(page: Page): Promise<Map<string, { x: number; y: number }>> {
    const texts = `${await save(page, 'SVG')}`.matchAll(
      /<text x="([^"]+)" y="([^"]+)"[^>]*>([^<]*)</g,
    );
    return new Map([...texts].map(([, x, y, text = '']) => [text, { x: Number(x), y: Number(y) }]));
  }

  test('Is my network whole? The headline says so, or names what is wrong', async () => {
    await textOf(await show('five', 't=5'), 'h1').toBe('3 seeds, 5 peers; all connected');
    await textOf(await show('five'), 'h1').toBe('3 seeds, 4 peers; all connected');
    await textOf(await show('five', 't=10'), 'h1').toMatch(
      /^3 seeds, 4 peers; peer 6003 silent since (7\.\d|8\.0) s$/,
    );
    await textOf(await show('split', 't=25'), 'h1').toContain('split into 2 parts of 10 and 6');
  });

  test('How did my message travel? Its hops are rings around the sender, and missed peers are named', async () => {
    const page = await show('lost-message', 't=7&tab=messages', { reducedMotion: 'reduce' });
    await page.locator('.panel li', { hasText: '6012:GOSSIP3' }).getByText('10 of 11').click();
    await textOf(page, '.spread').toMatch(
      /^A message of peer 6012 reached 10 of 11 peers missed 6008 took 3 hops and \d+ ms/,
    );
    // The rings of the picture against the senders in the logs.
    const senderOf = (port: string) =>
      /:6012:GOSSIP3 .*from=.*:(\d+)/.exec(
        readFileSync(join(folder, `lost-message/peerlog_${port}.txt`), 'utf8'),
      )?.[1];
    const hopsOf = (port = ''): number => (port === '6012' ? 0 : 1 + hopsOf(senderOf(port)));
    const labels = await labelsOf(page);
    const center = labels.get('6012') ?? { x: 0, y: 0 };
    const rings = [...labels]
      .filter(([text]) => /^60(?!08)\d\d$/.test(text))
      .map(([port, { x, y }]) => ({ port, distance: Math.hypot(x - center.x, y - center.y) }));
    const gap = Math.min(...rings.map(({ distance }) => distance || Number.POSITIVE_INFINITY));
    expect(rings).toHaveLength(11);
    for (const { port, distance } of rings) expect(distance / gap, port).toBeCloseTo(hopsOf(port));
    expect(labels.has('missed 1 peer')).toBe(true);
    // With reduced motion it has not played.
    await textOf(page, '[data-action=play]').toBe('Play');
  });

  test('a selected message takes 4 s to play, although it took milliseconds', async () => {
    const page = await show('lost-message', 't=6.132&tab=messages');
    const message = page.locator('.panel li', { hasText: '6012:GOSSIP3' });
    await message.waitFor();
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(60_000);
    await message.getByRole('button').dispatchEvent('click');
    const after = async (ms: number) => {
      await page.clock.runFor(ms);
      return [
        await page.locator('[data-action=play]').textContent(),
        await secondsOf(page),
      ] as const;
    };
    const [middle, late, end] = [await after(2_000), await after(1_800), await after(400)];
    expect([middle[0], late[0], end[0]]).toEqual(['Pause', 'Pause', 'Play']);
    expect([6.132 < middle[1], middle[1] < end[1], end[1] < 6.2]).toEqual([true, true, true]);
  });

  test('Was the death report right? One bar has last answer, strikes, report and each seed (A11, A12)', async () => {
    const page = await show('five');
    await textOf(page, '.accusation').toMatch(
      /^Right report: peer 6003 was silent .* last answer .*7\.\d+ s strikes ([\d.]+ s,? ){3}report [\d.]+ s by peer 600\d.* seed 5001 .* seed 5002 .* seed 5003 /,
    );
    const glyphs = await page
      .locator('.bar .glyph')
      .evaluateAll((all) =>
        all.map((one) => [one.className.slice(6), one.getBoundingClientRect().x] as const),
      );
    expect(glyphs.map(([kind]) => kind)).toEqual([
      'answer',
      'strike',
      'strike',
      'strike',
      'report',
      'remove',
      'remove',
    ]);
    expect(glyphs.map(([, x]) => x)).toEqual(glyphs.map(([, x]) => x).sort((a, b) => a - b));
    await page
      .locator('.accusation dd', { hasText: 'removed it' })
      .first()
      .getByRole('button')
      .click();
    await textOf(page, '.line').toMatch(
      /^seedlog_500\d\.txt:\d+ .* removed peer=127\.0\.0\.1:6003 /,
    );
  });

  test('a false accusation is called false, with the refusal of the seed', async () => {
    const page = await show('false-accusation', 'node=127.0.0.1:6004');
    await textOf(page, '.accusation').toMatch(
      /^False report: peer 6004 was running\..*refused: it answers/,
    );
  });

  test('Do the seeds agree? The grid marks a peer that only some have removed', async () => {
    const page = await show('split', 't=5&tab=seeds');
    await textOf(page, '.panel thead').toBe('peer 5001 5002 5003 difference');
    expect([
      await page.locator('.panel tbody tr').count(),
      await page.locator('.odd').count(),
    ]).toEqual([16, 0]);
    await textOf(page, '.agreement').toMatch(/^The seeds agree: their lists differ only because/);
    await page.locator('[type=range]').fill('25000');
    await textOf(page, '.agreement').toMatch(/^The seeds disagree about \d+ peers\.$/);
    await textOf(page, '.odd:has-text("6011")').toBe('6011 ✕ ✕ ● removed only by some');
    await textOf(page, 'h1').toContain('the seeds disagree');
  });

  test('a peer that has left is no fault on the map, on the timeline or in a table', async () => {
    const page = await show('leave', 'tab=seeds');
    await textOf(page, 'h1').toBe('3 seeds, 4 peers; all connected');
    await textOf(page, '.accusation').toMatch(
      /^No death: peer 6003 left, and told its seeds\.( seed 500\d [\d.]+ s (removed|did not list) it){3}$/,
    );
    const labels = await labelsOf(page);
    const names = ['6003 left', 'report', 'report refused', 'dead or silent', 'no answer'];
    expect(names.filter((name) => labels.has(name))).toEqual(['6003 left']);
    expect(await page.locator('.odd').count()).toBe(0);
    await page.locator('[data-tab=nodes]').click();
    await textOf(page, '.panel tr:has-text("peer 6003")').toMatch(
      /^peer 6003 left at 8\.5 s none$/,
    );
    expect(await page.locator('.odd').count()).toBe(0);
    await page.locator('[data-tab=events]').click();
    await textOf(page, '.panel').toContain('127.0.0.1:6003 has left the network');
    await textOf(page, '.panel').not.toMatch(/refused|dead-reported/);
  });

  test('When did it break? A click on a mark of the timeline leads to its event', async () => {
    const page = await show('five');
    const labels = await labelsOf(page);
    expect(
      ['gossip', 'fault', 'strike', 'report', 'removal'].filter((text) => !labels.has(text)),
    ).toEqual([]);
    const timeline = page.locator('.strip canvas');
    const { width = 0 } = (await timeline.boundingBox()) ?? {};
    const durationMs = Number(await page.locator('[type=range]').getAttribute('max'));
    await timeline.click({ position: { x: 8 + ((width - 16) * 8_000) / durationMs + 2, y: 9 } });
    await textOf(page, '.line').toBe('story.txt:2 8.000 peer 3 is killed');
    expect(await secondsOf(page)).toBe(8);
  });

  test('5 peers have labels, 50 have them on selection, and 1,000 are dots', async () => {
    const ports = async (page: Page) =>
      [...(await labelsOf(page)).keys()].filter((text) => /^(6\d\d\d|7000)/.test(text));
    expect(await ports(await show('five', 't=5'))).toHaveLength(5);
    expect(await ports(await show('fifty'))).toEqual([]);
    expect(await ports(await show('fifty', 'node=127.0.0.1:6040'))).toSatisfy(
      (all) => all[0] === '6040' && all.length > 2,
    );
    const thousand = await show('thousand', 't=27');
    await textOf(thousand, 'h1').toBe('3 seeds, 998 peers; peer 6300, peer 6700 silent');
    expect(await ports(thousand)).toEqual(['6300 silent', '6700 silent']);
  });

  test('a click on the map selects a node, and no node moves as time passes', async () => {
    const page = await show('five', 't=5');
    const [early, late] = [await labelsOf(page), await labelsOf(await show('five', 't=15'))];
    expect(late.get('6004')).toEqual(early.get('6004'));
    const map = page.locator('.map canvas');
    await map.click({ position: { x: ((await map.boundingBox())?.width ?? 0) / 2, y: 28 } });
    await textOf(page, '.node h2').toBe('seed 127.0.0.1:5002');
  });

  test('the keyboard filters, steps, plays, helps and returns to the end; the URL keeps the place', async () => {
    const page = await show('five', 't=0&tab=events');
    const press = async (...keys: string[]) => {
      for (const key of keys) await page.keyboard.press(key);
    };
    await press('/');
    await page.keyboard.type('strikes=2');
    await press('Enter', 'ArrowRight', 'ArrowRight');
    const all = async () =>
      page.locator('.panel [aria-current]').evaluateAll((all) => all.map((one) => one.ariaCurrent));
    await expect.poll(all, patience).toEqual(['false', 'true', 'false', 'false']);
    await press('ArrowLeft');
    await expect.poll(all, patience).toEqual(['true', 'false', 'false', 'false']);
    const [line, seconds] = [await page.locator('.line h2').textContent(), await secondsOf(page)];
    await expect.poll(() => page.url(), patience).toContain(`t=${seconds}&line=${line}`);
    const copy = await open(page.url());
    await textOf(copy, '.line h2, .clock b').toBe(`${seconds.toFixed(3)} s | ${line}`);
    await page.getByLabel('Speed').selectOption('× 1/1000');
    await page.locator('.panel').focus();
    await press('Space');
    await expect.poll(() => secondsOf(page), patience).toBeGreaterThan(seconds);
    await press('Space', '?');
    await textOf(page, 'dialog[open] h2, [data-action=play]').toBe('Play | Keys');
    expect(await secondsOf(page)).toBeLessThan(seconds + 0.1);
    await press('Escape', 'l');
    await expect.poll(() => secondsOf(page), patience).toBeGreaterThan(16);
    await expect.poll(() => page.url(), patience).not.toMatch(/[#&](t|line)=/);
  });

  test('clocks that differ are shown raw, with the estimate and a button that aligns them', async () => {
    const page = await show('wrong-clock', 'line=peerlog_6002.txt:60');
    await textOf(page, '.notices').toMatch(
      /^Clocks differ: peer 6002 is up to 4\.(19|20|21) s ahead\. Times are raw\./,
    );
    const rawSeconds = await secondsOf(page);
    await page.getByText('Align clocks').click();
    await textOf(page, '.notices').toContain('Times are aligned');
    await expect.poll(() => secondsOf(page), patience).toBeCloseTo(rawSeconds - 4.2, 1);
  });

  test('the PNG is a picture of twice the size of the SVG', async () => {
    const page = await show('five');
    const [png, svg] = [await save(page, 'PNG'), `${await save(page, 'SVG')}`];
    const size = /width="(\d+)" height="(\d+)"/
      .exec(svg)
      ?.slice(1)
      .map((text) => 2 * Number(text));
    expect([`${png.subarray(1, 4)}`, png.readUInt32BE(16), png.readUInt32BE(20)]).toEqual([
      'PNG',
      ...(size ?? []),
    ]);
    expect(png.length).toBeGreaterThan(30_000);
  });

  test.each([
    ['five', 'node=127.0.0.1:6003'],
    ['split', 't=25&tab=seeds'],
    ['lost-message', 'line=peerlog_6012.txt:36&tab=messages'],
    ['wrong-clock', 'tab=events'],
  ])('%s with %s is accessible in light and dark, and 360 pixels wide', async (plan, hash) => {
    const page = await show(plan, hash, { bypassCSP: true });
    await page.locator('.panel :is(li, tbody tr)').first().waitFor();
    await page.evaluate(axe.source);
    for (const [width, colorScheme] of [
      [1280, 'light'],
      [1280, 'dark'],
      [360, 'light'],
    ] as const) {
      await page.setViewportSize({ width, height: 800 });
      await page.emulateMedia({ colorScheme });
      const { violations } = await page.evaluate<axe.AxeResults>('axe.run()');
      expect(
        violations.flatMap(({ id, nodes }) =>
          nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
        ),
      ).toEqual([]);
      expect(await page.evaluate('document.documentElement.scrollWidth')).toBe(width);
      const context = `document.querySelector('canvas').getContext('2d')`;
      const corner = `${context}.getImageData(20, 2, 1, 1).data[0] > 128`;
      await expect.poll(() => page.evaluate(corner), patience).toBe(colorScheme === 'light');
    }
  });

  test('a table has what the map shows, and the keyboard alone selects from it', async () => {
    const page = await show('five', 't=5');
    await textOf(page, '.panel tr:has(th:text("6001"), th :text("6001"))').toBe(
      'peer 6001 running 6002, 6003, 6004, 6005',
    );
    await page.locator('.panel').focus();
    for (const key of ['Tab', 'Tab', 'Tab', 'Tab', 'Enter']) await page.keyboard.press(key);
    await textOf(page, '.node h2').toBe('peer 127.0.0.1:6001');
  });
});
