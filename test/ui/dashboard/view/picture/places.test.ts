import { expect, it } from 'vitest';
import { placesFor } from '../../../../../src/ui/dashboard/view/picture/places.js';
import { DOTS_HIGH, DOTS_WIDE } from '../../../../../src/ui/terminal/canvas.js';

it('keeps all circles on the canvas, and apart from each other', () => {
  for (let nodes = 1; nodes <= 9; nodes += 1) {
    for (let height = 5; height <= 40; height += 5) {
      const [width, places] = [100, placesFor(nodes, 100, height)];
      for (const [place, { x, y }] of (places?.centres ?? []).entries()) {
        const { centres, radius } = places!;
        expect(Math.min(x, y) - radius).toBeGreaterThanOrEqual(0);
        expect(x + radius).toBeLessThan(width * DOTS_WIDE);
        expect(y + radius).toBeLessThan(height * DOTS_HIGH);
        for (const other of centres.slice(place + 1)) {
          expect(Math.hypot(x - other.x, y - other.y)).toBeGreaterThan(2 * radius);
        }
      }
    }
  }
});

it.each([
  [3, 78, 14, true],
  [5, 78, 18, true],
  [9, 118, 30, true],
  [3, 20, 6, false],
  [9, 60, 12, false],
])('%d nodes on %d columns and %d rows: %s', (nodes, width, height, fits) => {
  expect(placesFor(nodes, width, height) !== null).toBe(fits);
});
