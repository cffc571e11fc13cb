/**
 * Each question that the page answers, its keys and its moving messages, on simulated runs.
 *
 * Beside other networks, a simulation of 1,000 peers gets too little processor time.
 * @module-tag alone
 */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import axe from 'axe-core';
import type { BrowserContextOptions, Page } from 'playwright-core';
import { describe, expect, test } from 'vitest';
import { root } from '../kit/folders.js';
import { hasBrowser } from './browser.js';
import { dotsOf, lab, labelsOf, save, secondsOf, textOf, useBrowser } from './network-page.js';

const distanceOf = (a: { x: number; y: number }, b: { x: number; y: number }) =>
  Math.hypot(a.x - b.x, a.y - b.y);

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

  /** From now on, the page's time passes only through `page.clock`. */
  async function stopClock(page: Page): Promise<Page> {
    await page.locator('.panel :is(li, tbody tr)').first().waitFor();
    await page.clock.install({ time: 0 });
    await page.clock.pauseAt(600_000);
    return page;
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
    const circles = `${await save(page, 'SVG')}`.matchAll(/"M([\d.]+) ([\d.]+)A12\.0 /g);
    const peers = [...circles].map(([, x, y]) => ({ x: Number(x) + 12, y: Number(y) }));
    const nearest = (to = { x: 0, y: 0 }) =>
      peers.reduce((a, b) => (distanceOf(a, to) < distanceOf(b, to) ? a : b));
    const center = nearest(labels.get('6012'));
    const rings = [...labels]
      .filter(([text]) => /^60(?!08)\d\d$/.test(text))
      .map(([port, at]) => ({ port, distance: distanceOf(nearest(at), center) }));
    const gap = Math.min(...rings.map(({ distance }) => distance || Number.POSITIVE_INFINITY));
    expect(rings).toHaveLength(11);
    for (const { port, distance } of rings) expect(distance / gap, port).toBeCloseTo(hopsOf(port));
    expect(labels.has('missed 1 peer')).toBe(true);
  });

  test('a selected message travels hop by hop, although it took milliseconds, and Space repeats that', async () => {
    const page = await stopClock(await show('lost-message', 't=6.132&tab=messages'));
    await page
      .locator('.panel li', { hasText: '6012:GOSSIP3' })
      .getByRole('button')
      .dispatchEvent('click');
    const dotsAfter = async (ms: number) => {
      await page.clock.runFor(ms);
      return (await dotsOf(page)).length;
    };
    const counts = [await dotsAfter(350), await dotsAfter(450), await dotsAfter(450)];
    const hops = await page.locator('.spread dt:text("hop") + dd').allTextContents();
    expect(counts).toEqual(hops.map((ports) => ports.split(',').length));
    expect(await dotsAfter(450)).toBe(0);
    await textOf(page, '.narration').toBe(
      '6.1 s Peer 6012 sent a message that reached 10 peers in 3 hops.',
    );
    await page.keyboard.press('Space');
    expect(await dotsAfter(350)).toBe(counts[0]);
  });

  test.each(['no-preference', 'reduce'] as const)(
    'a run that plays has moving messages only without reduced motion, and always a narration: %s',
    async (reducedMotion) => {
      const page = await stopClock(await show('gossip', 't=19.2', { reducedMotion }));
      await page.keyboard.press('Space');
      await page.clock.runFor(500);
      const before = await dotsOf(page);
      await page.clock.runFor(100);
      const after = await dotsOf(page);
      await textOf(page, '.narration').toMatch(/^19\.5 s Peer 6003 sent a message that reached 5/);
      if (reducedMotion === 'reduce') {
        expect([before, after]).toEqual([[], []]);
        return textOf(page, '.caption').toContain('reduced motion');
      }
      const logs = [1, 2, 4, 5, 6].map((n) =>
        readFileSync(join(folder, `gossip/peerlog_600${n}.txt`), 'utf8'),
      );
      const firstHops = logs.filter((log) => /gossip-received .*:6003:GOSSIP2 .*:6003$/m.test(log));
      expect(before).toHaveLength(firstHops.length);
      expect(after).toHaveLength(before.length);
      expect(after).not.toEqual(before);
      await textOf(page, '.caption').toBe('Dots show messages, slowed to 0.45 s for each hop.');
      await page.keyboard.press('Space');
      await page.clock.runFor(50);
      expect(await dotsOf(page)).toEqual([]);
    },
  );

  test('a busy network says that its dots are a sample', async () => {
    const page = await stopClock(await show('fifty', 't=12'));
    await page.keyboard.press('Space');
    await page.clock.runFor(600);
    await textOf(page, '.caption').toMatch(/^Dots show 1 of the last \d\d? messages, /);
  });

  test('the narration follows the slider, and tells a selected event', async () => {
    const page = await show('five', 't=10.2');
    await textOf(page, '.narration').toBe('10.1 s Peer 6005 missed its second reply from 6003.');
    await page.locator('[type=range]').fill('11500');
    await textOf(page, '.narration').toContain('Seed 5001 and seed 5003 removed peer 6003');
    await page.locator('.accusation dt:text("strikes") + dd button').first().click();
    await textOf(page, '.narration').toBe('9.1 s Peer 6005 missed its first reply from 6003.');
    await page.keyboard.press('L');
    await textOf(page, '.narration').toMatch(/sent a message that reached 3 peers in \d hops?\.$/);
  });

  test.each([
    ['five', 't=10.6'],
    ['split', 't=5'],
    ['fifty', 't=12&node=127.0.0.1:6001'],
  ])('no link between peers touches a label in %s', async (plan, hash) => {
    const page = await show(plan, hash);
    const svg = `${await save(page, 'SVG')}`;
    await page.goto('about:blank');
    await page.setContent(svg);
    const { labels, touched } = await page
      .locator('g')
      .nth(1)
      .evaluate((map) => {
        // The map begins with five sorts of links. The third sort leads to the seeds.
        const links = [...map.querySelectorAll('path')].slice(0, 5).toSpliced(2, 1);
        const texts = [...map.querySelectorAll('text')].filter((one) => /^6/.test(one.innerHTML));
        const isTouched = (text: (typeof texts)[number]) => {
          const { x, y, width, height } = text.getBBox();
          for (let dx = 0; dx <= width; dx += 1)
            for (const dy of [0, height / 2, height])
              if (links.some((one) => one.isPointInStroke({ x: x + dx, y: y + dy }))) return true;
          return false;
        };
        return {
          labels: texts.length,
          touched: texts.filter(isTouched).map((one) => one.innerHTML),
        };
      });
    expect(labels).toBeGreaterThanOrEqual(5);
    expect(touched).toEqual([]);
  });

  test('Was the death report right? One bar has last answer, strikes, report and each seed (A11, A12)', async () => {
    const page = await show('five');
    await textOf(page, '.accusation').toMatch(
      /^Correct report: peer 6003 was silent .* last answer .*7\.\d+ s strikes ([\d.]+ s,? ){3}report [\d.]+ s by peer 600\d.* seed 5001 .* seed 5002 .* seed 5003 /,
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
    await textOf(thousand, 'h1').toBe('3 seeds, 998 peers; peer 6300 and peer 6700 silent');
    expect(await ports(thousand)).toEqual(['6300 silent', '6700 silent']);
  });

  test('a click on the map selects a node, and no node moves as time passes', async () => {
    const page = await show('five', 't=5');
    const [early, late] = [await labelsOf(page), await labelsOf(await show('five', 't=15'))];
    expect(late.get('6004')).toEqual(early.get('6004'));
    const map = page.locator('.map [role=img]');
    await map.click({ position: { x: ((await map.boundingBox())?.width ?? 0) / 2, y: 40 } });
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
    await expect.poll(all).toEqual(['false', 'true', 'false', 'false']);
    await press('ArrowLeft');
    await expect.poll(all).toEqual(['true', 'false', 'false', 'false']);
    const [line, seconds] = [await page.locator('.line h2').textContent(), await secondsOf(page)];
    await expect.poll(() => page.url()).toContain(`t=${seconds}&line=${line}`);
    const copy = await open(page.url());
    await textOf(copy, '.line h2, .clock b').toBe(`${seconds.toFixed(3)} s | ${line}`);
    await page.getByLabel('Speed').selectOption('× 1/1000');
    await page.locator('.panel').focus();
    await press('Space');
    await expect.poll(() => secondsOf(page)).toBeGreaterThan(seconds);
    await press('Space', '?');
    await textOf(page, 'dialog[open] h2, [data-action=play]').toBe('Play | Keys');
    expect(await secondsOf(page)).toBeLessThan(seconds + 0.1);
    await press('Escape', 'l');
    await expect.poll(() => secondsOf(page)).toBeGreaterThan(16);
    await expect.poll(() => page.url()).not.toMatch(/[#&](t|line)=/);
  });

  test('clocks that differ are shown raw, with the estimate and a button that aligns them', async () => {
    const page = await show('wrong-clock', 'line=peerlog_6002.txt:60');
    await textOf(page, '.notices').toMatch(
      /^Clocks differ: peer 6002 is up to 4\.(19|20|21) s ahead\. Times are raw\./,
    );
    const rawSeconds = await secondsOf(page);
    await page.getByText('Align clocks').click();
    await textOf(page, '.notices').toContain('Times are aligned');
    await expect.poll(() => secondsOf(page)).toBeCloseTo(rawSeconds - 4.2, 1);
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
      await expect.poll(() => page.evaluate(corner)).toBe(colorScheme === 'light');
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
