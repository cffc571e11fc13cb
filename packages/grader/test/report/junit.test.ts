/** JUnit XML, as a strict parser reads it. */
import * as fc from 'fast-check';
import { SaxesParser } from 'saxes';
import { expect, test } from 'vitest';
import { gradeView } from '../../src/report/grade-view.js';
import { junitXml } from '../../src/report/junit.js';
import {
  gradeWithoutLoss,
  hostileTexts,
  outcome,
  report,
  sampleReports,
} from './sample-reports.js';

interface Element {
  readonly name: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: Element[];
  text: string;
}

/** Parses a document; throws if it is not well-formed XML 1.0. */
function parse(xml: string): Element {
  const root: Element = { name: '', attributes: {}, children: [], text: '' };
  const open = [root];
  const parser = new SaxesParser();
  parser.on('error', (error) => {
    throw error;
  });
  parser.on('opentag', ({ name, attributes }) => {
    const element: Element = { name, attributes, children: [], text: '' };
    open.at(-1)?.children.push(element);
    open.push(element);
  });
  parser.on('text', (text) => {
    const element = open.at(-1);
    if (element !== undefined) element.text += text;
  });
  parser.on('closetag', () => open.pop());
  parser.write(xml).close();
  return root.children[0] as Element;
}

const shapeOf = ({ name, children }: Element): unknown => [name, children.map(shapeOf)];

test('the reason of a failure is where CI systems show it', () => {
  const suites = parse(junitXml('all', sampleReports()));
  expect(suites.attributes).toMatchObject({ tests: '7', failures: '2', errors: '0', skipped: '1' });
  const suite = suites.children[1];
  expect(suite?.attributes).toMatchObject({ name: 'killed-peer', tests: '3', failures: '2' });
  const removed = suite?.children.find(({ attributes }) => attributes.name === 'removed');
  expect(removed?.attributes.classname).toBe('killed-peer');
  const [failure, output] = removed?.children ?? [];
  const saw = 'seed 3 still lists peer 1, 7.0 s after the first report';
  expect(failure).toMatchObject({
    name: 'failure',
    attributes: { message: saw },
    text: `expected: The seeds remove a peer that was reported dead.\nsaw: ${saw}`,
  });
  expect(output?.name).toBe('system-out');
  expect(output?.text.split('\n')[0]).toMatch(/^seed-1\/seedlog\.txt:41: Dead Node:/);
});

test('an open expectation is skipped with its reason, and a long reason is cut', () => {
  const saw = `the log does not say who sent it ${'x'.repeat(500)}`;
  const outcomes = [outcome('receipts-logged', { verdict: 'unknown', saw }), outcome('listed')];
  const [suite] = parse(junitXml('one', [report('receipts', { outcomes })])).children;
  const [open, passed] = suite?.children ?? [];
  expect(open?.children.map(({ name }) => name)).toEqual(['skipped']);
  const message = open?.children[0]?.attributes.message;
  expect(message).toMatch(/^the log does not say who sent it x+…$/);
  expect(message).toHaveLength(200);
  expect(passed?.children).toEqual([]);
});

test('a failure that costs no points is skipped, and says so', () => {
  const view = gradeView(gradeWithoutLoss());
  const suites = parse(junitXml('all', view.reports, view));
  expect(suites.attributes).toMatchObject({ tests: '3', failures: '0', skipped: '2' });
  const [suite] = suites.children;
  expect(suite?.attributes).toMatchObject({ failures: '0', skipped: '2' });
  const removed = suite?.children.find(({ attributes }) => attributes.name === 'removed');
  expect(removed?.children[0]).toMatchObject({
    name: 'skipped',
    attributes: { message: expect.stringMatching(/^not met, but costs no points: seed 3 still/) },
  });
});

test('whatever a program logged, the document is well-formed and has the same elements', {
  tags: 'slow',
}, async () => {
  const shape = shapeOf(parse(junitXml('all', sampleReports())));
  await fc.assert(
    fc.property(hostileTexts, (text) => {
      expect(shapeOf(parse(junitXml(text, sampleReports(text))))).toEqual(shape);
    }),
    { numRuns: 50 },
  );
});
