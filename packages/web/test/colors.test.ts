/**
 * Colors as color-blind people see them, by the matrices of Machado, Oliveira and Fernandes (2009).
 */
import { expect, test } from 'vitest';
import { darkColors, lightColors } from '../src/colors.js';

// biome-ignore format: matrices
const visions = {
  protanopia: [[0.152, 1.053, -0.205], [0.115, 0.786, 0.099], [-0.004, -0.048, 1.052]],
  deuteranopia: [[0.367, 0.861, -0.228], [0.28, 0.673, 0.047], [-0.012, 0.043, 0.969]],
  tritanopia: [[1.256, -0.077, -0.179], [-0.078, 0.931, 0.148], [0.005, 0.691, 0.3039]],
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
