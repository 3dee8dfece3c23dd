import { expect, it } from 'vitest';
import { overviewLayout } from '../../../../../src/ui/dashboard/view/panels/overview-layout.js';

it.each([
  // rows, columns, nodes, expected layout
  [32, 120, 3, { isSpaced: true, hasLanes: true, hasLinks: false, picture: { width: 50, height: 27 } }],
  [20, 80, 3, { isSpaced: true, hasLanes: true, hasLinks: true, picture: null }],
  [16, 60, 3, { isSpaced: true, hasLanes: true, hasLinks: false, picture: null }],
  [12, 80, 5, { isSpaced: false, hasLanes: true, hasLinks: false, picture: null }],
  [20, 80, 9, { isSpaced: true, hasLanes: false, hasLinks: false, picture: null }],
  [
    36,
    200,
    9,
    {
      isSpaced: true,
      hasLanes: true,
      hasLinks: false,
      picture: { width: 100, height: 25 },
    },
  ],
  [3, 20, 9, { isSpaced: false, hasLanes: false, hasLinks: false, picture: null }],
])('fits %d rows by %d columns with %d nodes', (rows, columns, nodes, expected) => {
  expect(overviewLayout(rows, columns, nodes)).toEqual(expected);
});

it('never takes more rows than available', () => {
  for (let nodes = 1; nodes <= 9; nodes += 1) {
    for (let rows = nodes + 2; rows <= 60; rows += 1) {
      const { hasLanes, isSpaced } = overviewLayout(rows, 200, nodes);
      const panels = (nodes + 1) * (hasLanes ? 2 : 1);
      const gaps = isSpaced ? (hasLanes ? 2 : 1) : 0;
      expect(panels + gaps).toBeLessThanOrEqual(rows);
    }
  }
});
