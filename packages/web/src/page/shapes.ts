/** A picture as a list of shapes, which is painted on a canvas or written as SVG. */
import { type ColorName, type Colors, darkColors, lightColors } from '../colors.js';
import type { Point } from './layout.js';

export interface PathShape {
  /** The path is written as in SVG. */
  readonly path: string;
  readonly fill?: ColorName;
  readonly stroke?: ColorName;
  readonly width?: number;
  readonly dash?: readonly number[] | undefined;
  readonly opacity?: number;
}

export interface TextShape extends Point {
  readonly text: string;
  readonly fill: ColorName;
  readonly anchor?: 'start' | 'middle' | 'end';
  readonly size?: number;
}

export type Shape = PathShape | TextShape;

export interface Size {
  readonly width: number;
  readonly height: number;
}

export interface Picture extends Size {
  readonly shapes: readonly Shape[];
  readonly isTransparent?: boolean;
}

export const darkMode = matchMedia('(prefers-color-scheme: dark)');

export function currentColors(): Colors {
  return darkMode.matches ? darkColors : lightColors;
}

const font = 'system-ui, sans-serif';
const textSize = 12;
/** Letters have an outline in the color of the paper, so that they can be read on lines. */
const haloWidth = 3;

const ruler = document.createElement('canvas').getContext('2d') as CanvasRenderingContext2D;
ruler.font = `${textSize}px ${font}`;

export function widthOf(text: string): number {
  return ruler.measureText(text).width;
}

const xy = (x: number, y: number): string => `${x.toFixed(1)} ${y.toFixed(1)}`;

export function line(...points: readonly Point[]): string {
  return `M${points.map(({ x, y }) => xy(x, y)).join('L')}`;
}

export function circle({ x, y }: Point, radius: number): string {
  const half = `A${xy(radius, radius)} 0 0 0 `;
  return `M${xy(x - radius, y)}${half}${xy(x + radius, y)}${half}${xy(x - radius, y)}Z`;
}

export function polygon({ x, y }: Point, radius: number, corners: readonly number[][]): string {
  return `M${corners.map(([dx = 0, dy = 0]) => xy(x + dx * radius, y + dy * radius)).join('L')}Z`;
}

export function square(center: Point, radius: number): string {
  // biome-ignore format: the corners
  return polygon(center, radius, [[-1, -1], [1, -1], [1, 1], [-1, 1]]);
}

export function cross({ x, y }: Point, radius: number): string {
  return (
    line({ x: x - radius, y: y - radius }, { x: x + radius, y: y + radius }) +
    line({ x: x - radius, y: y + radius }, { x: x + radius, y: y - radius })
  );
}

/** The size of the pictures when they stand below each other. */
function sizeOf(pictures: readonly Picture[]): Size {
  const height = pictures.reduce((sum, picture) => sum + picture.height, 0);
  return { width: pictures[0]?.width ?? 0, height };
}

/** Resizes the canvas, and paints the pictures below each other. */
export function paint(
  canvas: HTMLCanvasElement,
  pictures: readonly Picture[],
  colors: Colors,
  scale = devicePixelRatio,
): HTMLCanvasElement {
  const { width, height } = sizeOf(pictures);
  Object.assign(canvas, { width: scale * width, height: scale * height });
  const context = canvas.getContext('2d') as CanvasRenderingContext2D;
  context.scale(scale, scale);
  for (const picture of pictures) {
    paintOne(context, picture, colors);
    context.translate(0, picture.height);
  }
  return canvas;
}

function paintOne(context: CanvasRenderingContext2D, picture: Picture, colors: Colors): void {
  context.fillStyle = colors.sheet;
  context.globalAlpha = 1;
  if (!picture.isTransparent) context.fillRect(0, 0, picture.width, picture.height);
  context.lineJoin = 'round';
  for (const shape of picture.shapes) {
    const isText = 'text' in shape;
    context.globalAlpha = isText ? 1 : (shape.opacity ?? 1);
    context.setLineDash(isText ? [] : [...(shape.dash ?? [])]);
    context.lineWidth = isText ? haloWidth : (shape.width ?? 1);
    context.fillStyle = colors[shape.fill ?? 'ink'];
    context.strokeStyle = colors[isText ? 'sheet' : (shape.stroke ?? 'ink')];
    if (isText) {
      const { text, x, y, anchor = 'middle', size = textSize } = shape;
      context.font = `${size}px ${font}`;
      context.textAlign = anchor === 'middle' ? 'center' : anchor;
      context.strokeText(text, x, y);
      context.fillText(text, x, y);
      continue;
    }
    const path = new Path2D(shape.path);
    if (shape.fill !== undefined) context.fill(path);
    if (shape.stroke !== undefined) context.stroke(path);
  }
}

function create(name: string, attributes: object, ...children: (Element | string)[]): Element {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  for (const [key, value] of Object.entries(attributes))
    if (value !== undefined) element.setAttribute(key, String(value));
  element.append(...children);
  return element;
}

/** Writes the pictures below each other as SVG. */
export function svgOf(pictures: readonly Picture[], colors: Colors): string {
  const elementOf = (shape: Shape) => {
    const fill = shape.fill === undefined ? 'none' : colors[shape.fill];
    if ('path' in shape) {
      const { path: d, stroke, opacity } = shape;
      const pen = { 'stroke-width': shape.width, 'stroke-dasharray': shape.dash?.join(' ') };
      return create('path', { d, fill, stroke: stroke && colors[stroke], opacity, ...pen });
    }
    const { x, y, anchor = 'middle', size = textSize } = shape;
    const halo = { stroke: colors.sheet, 'stroke-width': haloWidth, 'paint-order': 'stroke' };
    const letters = { 'text-anchor': anchor, 'font-size': size };
    return create('text', { x, y, fill, ...letters, ...halo }, shape.text);
  };
  const { width, height } = sizeOf(pictures);
  const defaults = { 'font-family': font, 'stroke-linejoin': 'round' };
  const svg = create('svg', { width, height, viewBox: `0 0 ${width} ${height}`, ...defaults });
  svg.append(create('rect', { width, height, fill: colors.sheet }));
  for (const [index, { shapes }] of pictures.entries()) {
    const transform = `translate(0 ${sizeOf(pictures.slice(0, index)).height})`;
    const group = svg.appendChild(create('g', { transform }));
    for (const shape of shapes) group.append(elementOf(shape));
  }
  return new XMLSerializer().serializeToString(svg);
}
