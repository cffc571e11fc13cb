import { describe, expect, test } from 'vitest';
import { fieldsOf, isEventName } from '../../src/log/records.js';
import { eventNames } from './arbitrary-log-entries.js';

describe.each(eventNames)('a record of `%s`', (event) => {
  test('has a name that fits a log line', () => {
    expect(event).toMatch(/^[a-z]+(-[a-z]+)*$/);
    expect(isEventName(event)).toBe(true);
  });

  test('has `from` as its last field, if at all', () => {
    const names = fieldsOf(event).map(([name]) => name);
    expect([-1, names.length - 1]).toContain(names.indexOf('from'));
  });

  test('has no field with the name of a JSON header field', () => {
    const names = fieldsOf(event).map(([name]) => name);
    expect(names).not.toEqual(
      expect.arrayContaining([expect.stringMatching(/^(time|role|address|event)$/)]),
    );
  });

  test('has field names of plain letters', () => {
    for (const [name] of fieldsOf(event)) expect(name).toMatch(/^[a-z][A-Za-z]*$/);
  });
});

test('other texts are not event names, not even properties of every object', () => {
  for (const text of ['', 'risen', 'toString', 'constructor', '__proto__']) {
    expect(isEventName(text)).toBe(false);
  }
});
