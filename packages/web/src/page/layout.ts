/**
 * Places the peers in the order of their addresses. Links play no part in it, so a live network and
 * its logs give the same map.
 */

export interface Point {
  readonly x: number;
  readonly y: number;
}

/** Up to this many peers stand in a circle, with their links inside and their labels outside. */
const circleMax = 60;
/** By this angle from one point to the next, a spiral fills a disk evenly. */
const goldenAngle = Math.PI * (3 - Math.sqrt(5));

/** Returns a point in the unit circle. A circle runs clockwise from the top. */
export function placeOf(index: number, count: number): Point {
  const [distance, angle] =
    count <= circleMax
      ? [1, (2 * Math.PI * index) / count]
      : [Math.sqrt((index + 0.5) / count), goldenAngle * index];
  return { x: distance * Math.sin(angle), y: -distance * Math.cos(angle) };
}
