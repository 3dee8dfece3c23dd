import { expect, it } from 'vitest';
import { isNear, outlineOf, placesFor } from '../../../../../src/ui/dashboard/view/picture/places.js';
import { DOTS_HIGH, DOTS_WIDE } from '../../../../../src/ui/terminal/canvas.js';

it.each([false, true])(
  'keeps all circles on the canvas, and apart from each other (wordy: %s)',
  (isWordy) => {
    const wrong: string[] = [];
    let checked = 0;
    for (let nodes = 1; nodes <= 9; nodes += 1)
      for (const width of [30, 46, 100])
        for (let height = 5; height <= 40; height += 5) {
          const places = placesFor(nodes, width, height, isWordy ? 0 : null);
          if (places === null) continue;
          const { centres, shape } = places;
          for (const centre of centres) {
            const isWrong = outlineOf(centre, shape).some(
              (dot) =>
                Math.min(dot.x, dot.y) < 0 ||
                dot.x >= width * DOTS_WIDE ||
                dot.y >= height * DOTS_HIGH ||
                centres.some((other) => other !== centre && isNear(dot, other, shape, 0)),
            );
            if (isWrong) wrong.push(`${nodes} nodes in ${width}x${height}`);
            checked += 1;
          }
        }
    expect(wrong).toEqual([]);
    expect(checked).toBeGreaterThan(100);
  },
);

it.each([
  [3, 78, 14, true],
  [3, 46, 13, true],
  [5, 102, 40, true],
  [5, 46, 15, false],
  [5, 80, 16, false],
  [9, 118, 30, false],
  [3, 20, 6, false],
])('%d nodes on %d columns and %d rows are circles: %s', (nodes, width, height, fits) => {
  expect(placesFor(nodes, width, height) !== null).toBe(fits);
});
