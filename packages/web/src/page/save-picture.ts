/** Saves the headline, the map and the timeline as one PNG or SVG file. */
import { headlineOf } from '../model/headline.js';
import type { Network } from '../model/network.js';
import { h } from './dom.js';
import { currentColors, type Screen } from './screen.js';
import { type Picture, paint, svgOf } from './shapes.js';
import { timelinePicture } from './timeline-picture.js';

/** The same from every screen. */
const width = 960;
const pngScale = 2;

export async function savePicture(
  format: 'png' | 'svg',
  screen: Screen,
  network: Network,
  atMs: number,
): Promise<void> {
  const headline = `At ${network.timeOf(atMs, 3)}: ${headlineOf(network, network.stateAt(atMs))}`;
  const lines = headline.match(/\S.{0,104}(?=\s|$)|\S{105}/g) ?? [];
  const pictures: Picture[] = [
    {
      width,
      height: 16 + 22 * lines.length,
      shapes: lines.map((text, row) => ({
        text,
        x: 12,
        y: 26 + 22 * row,
        fill: 'ink',
        anchor: 'start',
        size: 16,
      })),
    },
    screen.pictureOf(network, { width, height: 600 }),
    timelinePicture(network, atMs, { width, height: 130 }),
  ];
  const height = pictures.reduce((sum, picture) => sum + picture.height, 0);
  const file =
    format === 'svg'
      ? new Blob([svgOf(pictures, { width, height }, currentColors())], { type: 'image/svg+xml' })
      : await pngOf(pictures, height);
  const href = URL.createObjectURL(file);
  h('a', {
    href,
    download: `network-${network.timeOf(atMs, 3).replace(' ', '')}.${format}`,
  }).click();
  URL.revokeObjectURL(href);
}

function pngOf(pictures: readonly Picture[], height: number): Promise<Blob> {
  const canvas = Object.assign(h('canvas'), { width: pngScale * width, height: pngScale * height });
  const context = canvas.getContext('2d') as CanvasRenderingContext2D;
  context.scale(pngScale, pngScale);
  for (const picture of pictures) {
    paint(context, picture, currentColors());
    context.translate(0, picture.height);
  }
  return new Promise((resolve) => canvas.toBlob((blob) => resolve(blob as Blob)));
}
