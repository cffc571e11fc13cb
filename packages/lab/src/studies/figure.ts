/**
 * Draws the figure of a study as SVG with Vega-Lite: question, answer and panels, narrow enough for
 * a phone. The colors are those of Okabe and Ito, which color-blind readers can distinguish. The
 * background is white, because GitHub shows the same picture on light and dark pages.
 */

import { medianOf } from '@hearsay/common/averages';
import { html } from '@hearsay/common/html';
import { wrap } from '@hearsay/runtime/cli/wrap';
import * as vega from 'vega';
import { compile, type TopLevelSpec } from 'vega-lite';
import { groupsOf, numbersOf } from './rows.js';
import {
  type Column,
  type Conclusion,
  conditionsOf,
  type GuideLine,
  type Panel,
  type Row,
  type Study,
} from './study.js';

/** Width of a panel including the labels of its vertical axis, in pixels. */
const panelWidth = 520;
const panelHeight = 200;
/** Width of the labels of a numeric vertical axis, in pixels. */
const numbersWidth = 66;
/** Maximum characters per line that fit over the panels in common fonts. */
const lineCharacters = { title: 46, subtitle: 66 };

/** Up to this many values of a horizontal axis are marked individually. */
const ticksMax = 7;

const font = 'Helvetica, Arial, Liberation Sans, sans-serif';
const textColor = '#1f2328';
const mutedColor = '#59636e';
const colors = ['#0072b2', '#d55e00', '#009e73', '#cc79a7', '#e69f00', '#56b4e9', '#000000'];
/** Colors for ordered series, from cold to warm. */
const orderedColors = ['#0072b2', '#56b4e9', '#009e73', '#e69f00', '#d55e00', '#cc79a7'];

const small = { fontSize: 13, fontWeight: 'normal' } as const;
const config = {
  background: 'white',
  padding: 16,
  font,
  aria: false,
  view: { stroke: null },
  // Aligns panels whose numbers differ in length.
  axisLeft: { minExtent: numbersWidth - 8 },
  axis: {
    labelFontSize: small.fontSize,
    labelColor: mutedColor,
    titleFontSize: small.fontSize,
    titleFontWeight: small.fontWeight,
    titleColor: textColor,
    titlePadding: 8,
    gridColor: '#e4e7ea',
    labelFlush: false,
    labelOverlap: 'greedy',
    domainColor: '#8c959f',
    tickColor: '#8c959f',
  },
  legend: {
    labelFontSize: small.fontSize,
    labelColor: textColor,
    labelLimit: 260,
    symbolOpacity: 1,
    titleFontSize: small.fontSize,
    titleFontWeight: small.fontWeight,
    titleColor: textColor,
    titleLimit: panelWidth,
    orient: 'bottom',
  },
  title: {
    anchor: 'start',
    color: textColor,
    fontSize: 17,
    offset: 16,
    subtitleColor: mutedColor,
    subtitleFontSize: 13,
    subtitleLineHeight: 18,
    subtitlePadding: 6,
  },
};

type Columns = Study['columns'];

type FigureSource = Pick<Study, 'question' | 'setting' | 'columns' | 'repetitions'>;

/** Vega lets callers replace its text metrics, but its types do not say so. */
const { textMetrics } = vega as unknown as {
  readonly textMetrics: {
    width(
      item: { readonly fontSize?: number; readonly fontWeight?: unknown },
      text: string,
    ): number;
  };
};
textMetrics.width = ({ fontSize = small.fontSize, fontWeight }, text) =>
  textWidth(String(text), fontSize, fontWeight === 'bold');

/** @param rows the rows of the CSV. */
export async function drawFigure(
  { question, setting, columns, repetitions }: FigureSource,
  rows: readonly Row[],
  { answer, panels }: Conclusion,
  isQuick = false,
): Promise<string> {
  const bands = isQuick || repetitions === 1 ? '' : ' Bands show their range.';
  const how = conditionsOf({ setting, repetitions }, isQuick) + bands;
  const subtitle = [answer, how].flatMap((text) =>
    wrap(keepUnitsTogether(text), lineCharacters.subtitle),
  );
  // Panels with the same series share its legend.
  const isShared = panels.every(({ series }) => series !== undefined);
  const spec = {
    title: { text: wrap(question, lineCharacters.title), subtitle },
    vconcat: panels.map((panel) => panelSpec(panel, rows, columns)),
    spacing: 24,
    resolve: { scale: { color: isShared ? 'shared' : 'independent' } },
    config,
  };
  vega.resetSVGDefIds();
  const parsed = vega.parse(compile(spec as TopLevelSpec).spec);
  const view = new vega.View(parsed, { renderer: 'none' });
  const svg = await view.toSVG();
  view.finalize();
  // Vega describes each line separately; this title gives screen readers the answer.
  const accessibleTitle = html`<title>${question}: ${answer}</title>`.text;
  const named = svg.replace(/^<svg ([^>]*)>/, `<svg role="img" $1>${accessibleTitle}`);
  // Node versions differ in the last digits of coordinates.
  const coordinates = /\d+\.\d{3,}(?=[^<>]*>)/g;
  return `${named.replaceAll(coordinates, (number) => `${+Number(number).toFixed(2)}`)}\n`;
}

/** Removes code formatting, and prevents line breaks between a number and its unit. */
function keepUnitsTogether(text: string): string {
  return text.replaceAll('`', '').replaceAll(/(?<=\d) (?=(%|ms|s|kB)(?!\w))/g, '\u00a0');
}

/** One panel for Vega-Lite: a band, a line and points for each series, and the guide lines. */
function panelSpec(panel: Panel, rows: readonly Row[], columns: Columns): object {
  const { x, y, titleY, isLogX, isLogY, rangeY, title, guides = [] } = panel;
  const points = pointsOf(panel, panel.rows ?? rows, columns);
  const first = columns[typeof y === 'string' ? y : y[0]];
  const measured = first?.isShare === true ? { isShare: true } : {};
  const heading = { title: headingSpec(title, titleY ?? first?.title ?? '') };
  if (points.some((point) => typeof point.x === 'string')) {
    const valueAxis = axisSpec(measured, numbersOf(points, 'y'), isLogY, rangeY ?? 'zero');
    return { ...heading, ...dotPlotSpec(points, valueAxis, colorSpec(panel, points, columns)) };
  }
  const position = {
    x: { field: 'x', ...axisSpec(columns[x], numbersOf(points, 'x'), isLogX) },
    y: { field: 'y', ...axisSpec(measured, numbersOf(points, 'y'), isLogY, rangeY ?? 'zero') },
  };
  const band = { y: { ...position.y, field: 'low' }, y2: { field: 'high' } };
  return {
    width: panelWidth - numbersWidth,
    height: panelHeight,
    ...heading,
    layer: [
      {
        data: { values: points },
        encoding: { ...position, color: colorSpec(panel, points, columns) },
        layer: [
          { mark: { type: 'area', opacity: 0.18 }, encoding: band },
          { mark: { type: 'line', strokeWidth: 2.5, point: { size: 36, opacity: 1 } } },
        ],
      },
      ...guides.flatMap((guide) => guideSpec(guide, position)),
    ],
  };
}

/** The name of the measured value is above the panel, since a long one does not fit beside it. */
function headingSpec(title: string | undefined, measured: string): object {
  if (title === undefined) return { text: measured, ...small, offset: 10 };
  const subtitle = { subtitle: measured, subtitleColor: textColor, subtitlePadding: 3 };
  return { text: title, fontSize: 14, offset: 10, ...subtitle };
}

/** A panel with names instead of numbers: each has a row with a dot, and a line for the range. */
function dotPlotSpec(points: readonly Row[], valueAxis: object, color: object): object {
  const axis = { title: null, grid: true, labelLimit: 260 };
  const names = points.map(({ x }) => textWidth(String(x), small.fontSize, false));
  return {
    width: panelWidth - Math.max(...names) - 10,
    height: { step: 26 },
    data: { values: points },
    encoding: { y: { field: 'x', type: 'nominal', sort: null, axis }, color },
    layer: [
      {
        mark: { type: 'rule', strokeWidth: 3, opacity: 0.35 },
        encoding: { x: { ...valueAxis, field: 'low' }, x2: { field: 'high' } },
      },
      {
        mark: { type: 'point', filled: true, size: 70, opacity: 1 },
        encoding: { x: { ...valueAxis, field: 'y' } },
      },
    ],
  };
}

function axisSpec(
  column: Partial<Column> | undefined,
  numbers: readonly number[],
  isLog = false,
  range?: 'zero' | readonly number[],
): object {
  const distinct = [...new Set(numbers)];
  // A few whole numbers are marked individually.
  const isCounted =
    range === undefined && distinct.length <= ticksMax && distinct.every(Number.isInteger);
  const ticks = isLog ? { values: ticksOf(numbers) } : { tickCount: 6 };
  return {
    type: 'quantitative',
    scale: {
      ...(isLog ? { type: 'log', nice: false } : { type: 'linear', zero: range === 'zero' }),
      ...(typeof range === 'object' ? { domain: range } : {}),
      ...(range === undefined ? { nice: false } : {}),
    },
    axis: {
      title: column?.title ?? null,
      format: numberFormatOf(column),
      ...(isCounted ? { values: distinct } : ticks),
    },
  };
}

/** Round numbers for a logarithmic axis: 1, 2, 5, 10 …, and fewer on a long axis. */
function ticksOf(numbers: readonly number[]): number[] {
  const [least, most] = [Math.min(...numbers), Math.max(...numbers)];
  const from = Math.floor(Math.log10(least));
  const decades = Math.ceil(Math.log10(most)) - from + 1;
  const span = Math.log10(most / least);
  const stepsPerDecade = span > 0.7 ? [1, 2, 5] : [1, 2, 3, 4, 5, 6, 7, 8, 9];
  const steps = span > 3 ? [1] : span > 2 ? [1, 3] : stepsPerDecade;
  return Array.from({ length: decades }, (_, n) =>
    steps.map((step) => Number((step * 10 ** (from + n)).toPrecision(1))),
  ).flat();
}

/** For each value of the horizontal axis the median and the range of all runs. */
function pointsOf(panel: Panel, rows: readonly Row[], columns: Columns): Row[] {
  const { x, y, series, isLogY = false } = panel;
  return [y].flat().flatMap((measured) => {
    // A logarithmic axis has no zero, so such values are below its end.
    const positive = numbersOf(rows, measured).filter((number) => number > 0);
    const least = isLogY ? Math.min(...positive) : Number.NEGATIVE_INFINITY;
    return groupsOf(rows, series === undefined ? [x] : [x, series]).flatMap((group) => {
      const numbers = numbersOf(group, measured);
      const median = medianOf(numbers);
      if (median === null || median < least) return [];
      const name = series === undefined ? columns[measured]?.title : group[0]?.[series];
      const [low, high] = [Math.max(least, Math.min(...numbers)), Math.max(...numbers)];
      return [{ x: group[0]?.[x] ?? null, y: median, low, high, series: name ?? null }];
    });
  });
}

function colorSpec({ y, series }: Panel, points: readonly Row[], columns: Columns): object {
  const field = { field: 'series', sort: null };
  if (series === undefined) {
    if (typeof y === 'string') return { value: colors[0] };
    const legend = { title: null, direction: 'vertical' };
    return { ...field, type: 'nominal', scale: { range: colors }, legend };
  }
  const column = columns[series];
  const isOrdered = points.every((point) => typeof point.series === 'number');
  const entries = isOrdered ? {} : { columns: 3 };
  const legend = { title: column?.title, format: numberFormatOf(column), ...entries };
  const kind = isOrdered ? 'ordinal' : 'nominal';
  return { ...field, type: kind, scale: { range: isOrdered ? orderedColors : colors }, legend };
}

/** A dashed line, with its name at the side where the line ends. */
function guideSpec({ points, name }: GuideLine, encoding: object): object[] {
  const falls = (points.at(-1)?.y ?? 0) < (points[0]?.y ?? 0);
  const place = falls ? { align: 'left', dx: 8 } : { align: 'right', dx: -8 };
  const middle = points.slice(Math.floor(points.length / 2)).slice(0, 1);
  const line = { type: 'line', strokeDash: [5, 4], strokeWidth: 1.5, color: textColor };
  const text = { type: 'text', ...place, dy: -8, ...small, color: textColor, text: name };
  return [
    { data: { values: points }, mark: line, encoding },
    { data: { values: middle }, mark: text, encoding },
  ];
}

function numberFormatOf(column: Partial<Column> | undefined): string | undefined {
  return column?.isShare === true ? '~%' : undefined;
}

/**
 * Character widths as shares of the font size. They are those of DejaVu Sans, the widest font that
 * browsers use when Helvetica and Arial are missing. Vega's own estimate is half too wide.
 */
const widths: readonly (readonly [characters: string, width: number])[] = [
  [" !',.:;|/ijlI", 0.31],
  ['()-frt"', 0.4],
  ['mwMW%', 0.94],
  ['ABCDEFGHKNOPQRSTUVXYZ&', 0.71],
];
/** Digits and most lower-case letters. */
const defaultWidth = 0.61;
const boldFactor = 1.12;

/** The width of a text in pixels. */
export function textWidth(text: string, fontSize: number, isBold: boolean): number {
  const ems = [...text].reduce((sum, character) => {
    const [, width = defaultWidth] = widths.find(([group]) => group.includes(character)) ?? [];
    return sum + width;
  }, 0);
  return Math.ceil(ems * fontSize * (isBold ? boldFactor : 1));
}
