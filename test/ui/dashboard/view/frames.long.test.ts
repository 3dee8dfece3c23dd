import { describe, expect, it } from 'vitest';
import { event, HEALTHY } from '../cluster.js';
import { Desk } from '../hand-fed-source.js';
import { Shown } from './shown.js';

describe('sizes', () => {
  it.each([
    [80, 24, 3],
    [80, 24, 9],
    [60, 20, 3],
    [200, 60, 9],
    [120, 36, 1],
    [40, 12, 5],
    [20, 6, 9],
  ])(
    '%d columns by %d rows, %d nodes: every frame fits, and is one row less than the terminal',
    async (columns, rows, nodes) => {
      const desk = new Desk({ nodes });
      await desk.feed(
        ...HEALTHY.slice(0, nodes),
        ...Array.from({ length: 30 }, (_, place) =>
          event(
            { type: 'snapshotTaken', node: 'n1', term: 3, index: place, bytes: 123_456_789_012 },
            place * 10,
          ),
        ),
      );
      const shown = await Shown.open(desk, { columns, rows });
      for (const key of ['1', '2', '3', '4', '5', '\r', '?', ' ', '/x', '\r:put']) {
        await shown.type(key);
        const { lines } = shown;
        expect(lines).toHaveLength(rows - 1);
        expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
        // On a narrow screen, the name gives way to the leader.
        expect(lines[0]).toMatch(columns > 40 ? /default/ : /default|n1 leads/);
      }
    },
  );
});
