/** Staff decide a class in the page of `lab review`, in Chromium. */
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { CorrectionsFile } from '@hearsay/grader/class/review/corrections-file';
import { readQuestions } from '@hearsay/grader/class/review/questions';
import { serveReview } from '@hearsay/grader/class/review/review-server';
import axe from 'axe-core';
import type { BrowserContextOptions } from 'playwright-core';
import { describe, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import {
  hostileName,
  sampleRubric,
  writeSampleResults,
} from '../../packages/grader/test/class/sample-results.js';
import { folderWith } from '../kit/folders.js';
import { Command, copyOf, readLines, releases, run } from '../released/harness.js';
import { hasBrowser } from './browser.js';
import { textOf, useBrowser } from './network-page.js';

describe.skipIf(!hasBrowser)('the review page', { timeout: 120_000 }, () => {
  const { folder, open } = useBrowser();

  async function openSample(corrections: string, options: BrowserContextOptions = {}) {
    const out = mkdtempSync(join(folder, 'class-'));
    await writeSampleResults(out);
    const read = await readQuestions(out, sampleRubric);
    if (!read.ok) throw new Error(read.error);
    const file = new CorrectionsFile(
      join(out, 'corrections.yaml'),
      sampleRubric,
      read.value.students,
    );
    writeFileSync(file.path, corrections);
    const texts = { title: 'Networks', command: 'hearsay lab grade-all ../class' };
    const server = await serveReview(read.value.questions, file, texts, 0);
    onTestFinished(server.close);
    const page = await open(server.url, options);
    await page.locator('details[open]').waitFor();
    return { page, server, path: file.path, text: () => readFileSync(file.path, 'utf8') };
  }

  const byStaff = '# Ours\nAnn:\n  lists: { points: 1, because: Seen. } # twice\n';

  test('keys decide an item or a group, and undo restores the file', async () => {
    const { page, text } = await openSample(byStaff);
    await textOf(page, '#selected').toBe(`${hostileName} · Seeds list their peers`);
    await textOf(page, '[open] .log').toContain('</script><script>alert(1)</script>');
    await page.keyboard.press('G');
    await textOf(page, '#left').toBe('4');
    // The larger group without a grade comes last.
    await textOf(page, '#selected').toBe('Bob · Seeds remove dead peers');
    await page.keyboard.type('jjt');
    await textOf(page, '#selected').toBe('Wu Li · Seeds remove dead peers');
    await page.keyboard.press('e');
    await page.keyboard.type('Good: task #2');
    await page.locator('[name=points]').fill('1.5');
    await page.keyboard.press('Enter');
    await textOf(page, '#left').toBe('2');
    const because = 'Staff reviewed this item and found it met.';
    expect(parse(text())).toEqual({
      Ann: { lists: { points: 1, because: 'Seen.' } },
      [hostileName]: { lists: { points: 5, because }, removes: { points: 3, because } },
      'Wu Li': {
        lists: { points: 0, because: 'Staff reviewed this item and found it not met.' },
        removes: { points: 1.5, because: 'Good: task #2' },
      },
    });
    await page.keyboard.type('uuu');
    await textOf(page, '#left').toBe('6');
    expect(text()).toBe(byStaff);
    await page.keyboard.type('kw');
    await textOf(page, '#left').toBe('7');
    expect(text()).toBe('# Ours\n# twice\n');
  });

  test('a decision that was typed into the file meanwhile is shown, not replaced', async () => {
    const { page, server, path, text } = await openSample('');
    writeFileSync(path, byStaff);
    await page.getByRole('button', { name: 'Take' }).click();
    await textOf(page, '#status').toContain('was changed meanwhile');
    await textOf(page, '[open] .sign').toBe('1 of 5');
    expect(text()).toBe(byStaff);
    server.close();
    await page.keyboard.press('t');
    await textOf(page, '#status').toContain('Is `lab review` still running?');
  });

  test('a confirmed failure can be overruled, but not with a reason that is too long', async () => {
    const { page, text } = await openSample('');
    await page.getByText('Ann · Seeds remove dead peers').click();
    await textOf(page, '#selected').toBe('Ann · Seeds remove dead peers');
    await page.locator('#take [name=because]').fill('x'.repeat(10_001));
    await page.keyboard.press('Enter');
    await textOf(page, '#status').toContain('shorten the reason');
    await page.keyboard.press('g');
    await textOf(page, '#status').toContain('Saved');
    expect(parse(text())).toMatchObject({ Ann: { removes: { points: 3 } } });
  });

  test('staff marks an answer, deducts for lateness, and is asked again after a new hand-in', async () => {
    const student = 'Student A_11_assignsubmission_file';
    const course = folderWith({
      'course.yaml': 'edition: 2025\nitems: [{ id: answer, title: Question, points: 10 }]\n',
      'sheet.csv': 'ID,Name,Status,Grade,Maximum\nP11,Student A,Submitted - 1 day late,,110\n',
      [`class/${student}/program.yaml`]: 'seed: { run: "false" }',
      [`class/${student}/ANSWER.md`]: 'Seeds <b>vote</b>.',
    });
    const total = async (flags = '') =>
      (await run(`lab grade-all class --json${flags}`, course)).json()[0].earned;
    const review = async () => {
      const command = new Command('lab review class --web-port 0', course);
      await expect.poll(() => command.lines).toHaveLength(1);
      return open(command.lines[0] ?? '');
    };
    await total(' --moodle sheet.csv');
    const first = await review();
    await textOf(first, '[open] .answer').toBe('Seeds <b>vote</b>.');
    await first.keyboard.press('g');
    await textOf(first, '[open] .body').toContain('1 day late');
    await first.locator('[name=points]').fill('3');
    await first.getByRole('button', { name: 'Deduct' }).click();
    await textOf(first, '#left').toBe('0');
    expect(await total()).toBe(7);

    writeFileSync(join(course, 'class', student, 'ANSWER.md'), 'Peers vote.');
    expect(await total()).toBe(0);
    const second = await review();
    await textOf(second, '#left').toBe('2');
    await textOf(second, '[open]').toMatch(/earlier hand-in: 10 of 10.*Peers vote/s);
    await second.keyboard.type('gt');
    await textOf(second, '#left').toBe('0');
    expect(await total()).toBe(10);
  });

  test.each(['light', 'dark'] as const)('is accessible in %s colors', async (colorScheme) => {
    const { page } = await openSample(byStaff, { colorScheme, bypassCSP: true });
    await page.evaluate(axe.source);
    const { violations } = await page.evaluate<axe.AxeResults>('axe.run()');
    expect(violations.map(({ id, nodes }) => `${id}: ${nodes[0]?.html}`)).toEqual([]);
  });

  test.each(releases)(
    'decides a class that %s graded, and says how to update its marks',
    async (release) => {
      const course = copyOf(release, 'course');
      const marks = () => readLines(course, 'runs/class-class/marks.csv').slice(1);
      const [first, second, third] = marks().map((line) => line.split(',')[0]);
      const review = new Command('lab review class --rubric ours.yaml --web-port 0', course);
      await expect.poll(() => review.lines).toHaveLength(1);
      const page = await open(review.lines[0] ?? '');
      await textOf(page, '#selected').toBe(`${first} · Peers log their lists`);
      await page.keyboard.type('gT');
      await textOf(page, '#left').toBe('0');
      const [, command = ''] = `${await page.locator('pre').textContent()}`.split('hearsay ');
      expect(command).toBe('lab grade-all class --rubric ours.yaml');
      await run(command, course);
      expect(marks()).toEqual([
        `${first},7,2,1,10,0,1,`,
        `${second},2.5,2,0,4.5,0,2,`,
        expect.stringMatching(`^${third},0,0,0,0,0,3,`),
      ]);
      expect(await review.end('SIGINT')).toBe(0);
      expect(review.stderr).toContain(command);
    },
  );
});
