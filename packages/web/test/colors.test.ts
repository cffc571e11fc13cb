/** Colors as color-blind people see them, by the matrices of Machado, Oliveira and Fernandes (2009). */
import { expect, test } from 'vitest';
import { darkColors, lightColors } from '../src/colors.js';

// biome-ignore format: matrices
const visions = {
  protanopia: [[0.152286, 1.052583, -0.204868], [0.114503, 0.786281, 0.099216], [-0.003882, -0.048116, 1.051998]],
  deuteranopia: [[0.367322, 0.860646, -0.227968], [0.280085, 0.672501, 0.047413], [-0.01182, 0.04294, 0.968881]],
  tritanopia: [[1.255528, -0.076749, -0.178779], [-0.078411, 0.930809, 0.147602], [0.004733, 0.691367, 0.3039]],
};
// biome-ignore format: a matrix, with D65 as white
const toXyz = [[0.4339, 0.3762, 0.1899], [0.2126, 0.7152, 0.0722], [0.0177, 0.1095, 0.8728]];

const times = (matrix: number[][], vector: number[]) =>
  matrix.map((row) =>
    Math.max(
      0,
      row.reduce((sum, value, at) => sum + value * (vector[at] as number), 0),
    ),
  );

/** The distance in CIELAB; about 2 is just noticeable. */
function distance(one: string, other: string, vision: number[][]): number {
  const [a, b] = [one, other].map((color) => {
    const channels = [1, 3, 5].map((at) => Number.parseInt(color.slice(at, at + 2), 16) / 255);
    const linear = channels.map((value) => ((value + 0.055) / 1.055) ** 2.4);
    const [x = 0, y = 0, z = 0] = times(toXyz, times(vision, linear)).map(Math.cbrt);
    return [116 * y, 500 * (x - y), 200 * (y - z)];
  }) as [number[], number[]];
  return Math.hypot(...a.map((value, at) => value - (b[at] as number)));
}

test.each(Object.entries(visions))(
  'with %s, seeds, peers and the dead differ clearly',
  (_, vision) => {
    for (const { seed, peer, fail } of [lightColors, darkColors]) {
      expect(distance(seed, peer, vision)).toBeGreaterThan(50);
      expect(distance(fail, peer, vision)).toBeGreaterThan(30);
    }
  },
);

test('the measure notices violet and blue, which merge with deuteranopia', () => {
  expect(distance('#7a5ea8', '#33709f', visions.deuteranopia)).toBeLessThan(10);
});
