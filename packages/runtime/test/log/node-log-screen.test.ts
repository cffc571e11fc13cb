import { PassThrough } from 'node:stream';
import { describe, expect, test, vi } from 'vitest';
import { scratchFolder } from '../../../../test/kit/folders.js';
import { colorsFor } from '../../src/cli/colors.js';
import { Screen } from '../../src/cli/terminal.js';
import type { NodeLogOptions } from '../../src/log/node-log.js';
import { droppedRecord, linesOf, openLog } from './open-log.js';

describe('the screen', () => {
  async function printedOf(more: Partial<NodeLogOptions>): Promise<string> {
    const out = new PassThrough();
    const log = openLog(scratchFolder(), { screen: new Screen(out), ...more });
    log.record(droppedRecord(1));
    log.record({
      event: 'seed-status',
      peers: [],
      unlisted: [],
      unlistedCount: 0,
      registrations: 0,
      reports: 0,
      refused: 0,
      removals: 0,
      links: 0,
      dropped: 0,
      lost: 0,
    });
    await log.close();
    expect(linesOf(log.path)).toHaveLength(2);
    return `${out.read(out.readableLength)}`;
  }

  test('shows all records except those for the file only', async () => {
    const printed = await printedOf({});
    expect(printed).toMatch(/^\S+Z \[peer 127\.0\.0\.1:6001\] dropped reason=unknown .*\n$/);
  });

  test('shows JSON if the file contains JSON', async () => {
    expect(JSON.parse(await printedOf({ format: 'json' }))).toMatchObject({ event: 'dropped' });
  });

  test('colors only the event name', async () => {
    const printed = await printedOf({ colors: colorsFor({ isTTY: true }, {}) });
    expect(printed).toContain('] \u001b[33mdropped\u001b[39m reason=unknown');
    expect(printed.split('\u001b')).toHaveLength(3);
  });

  test.each([
    ['below its line', {}, ['Start a seed.']],
    ['but not in JSON', { format: 'json' }, []],
  ] as const)('advice follows an event: %s', async (_, more, shown) => {
    const out = new PassThrough();
    const log = openLog(scratchFolder(), { screen: new Screen(out), ...more });
    log.record({ event: 'majority-lacking', registered: 0, needed: 2, seeds: [] });
    log.advise('Start a seed.');
    await log.close();
    expect(linesOf(log.path)).toHaveLength(1);
    const [line, ...rest] = `${out.read(out.readableLength)}`.trimEnd().split('\n');
    expect(line).toContain('majority-lacking');
    expect(rest).toEqual(shown);
  });

  test('can be closed by its reader without affecting the file', async () => {
    const out = new PassThrough();
    const log = openLog(scratchFolder(), { screen: new Screen(out) });
    out.destroy(Object.assign(new Error('write EPIPE'), { code: 'EPIPE' }));
    log.record(droppedRecord(1));
    await new Promise((resolve) => out.once('close', resolve));
    const writing = vi.spyOn(out, 'write');
    log.record(droppedRecord(2));
    await log.close();
    expect(linesOf(log.path)).toHaveLength(2);
    expect(writing).not.toHaveBeenCalled();
  });
});
