/** No panel draws over another. A screen cannot show what was covered, so this reads where Ink has placed each text. */
import type { DOMElement } from 'ink';
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { VIEW_NAMES } from '../../../../src/ui/dashboard/control/views.js';
import { TEST_SEED } from '../../../seed.js';
import { busyDesk } from '../busy-desk.js';
import { HEALTHY, LEADERLESS } from '../cluster.js';
import { shardedReports } from '../sharded-cluster.js';
import { Shown } from './shown.js';

/** The cells that the texts within the element take, as far as no box cuts them off. A squeezed text still draws a row. */
function cellsOf(element: DOMElement, x = 0, y = 0, end = Number.POSITIVE_INFINITY): string[] {
  if (element.style.display === 'none') return [];
  const { height, left, top, width } = element.yogaNode!.getComputedLayout();
  if (element.nodeName === 'ink-text') {
    const rows = element.childNodes.length === 0 ? 0 : Math.min(Math.max(1, height), end - y - top);
    return Array.from(
      { length: rows * width },
      (_, at) => `row ${y + top + Math.floor(at / width)}, column ${x + left + (at % width)}`,
    );
  }
  const ownEnd = element.style.overflowY === 'hidden' ? Math.min(end, y + top + height) : end;
  return element.childNodes.flatMap((child) => cellsOf(child as DOMElement, x + left, y + top, ownEnd));
}

it.for(VIEW_NAMES)('no cell of the view %s has two texts, at random sizes', async (view) => {
  const random = new Random(TEST_SEED, view);
  const nodes = random.integer(3, 9);
  const [options, reports] = random.pick([
    [{ nodes }, HEALTHY],
    [{ nodes, engine: 'paxos' }, LEADERLESS],
    [{ nodes, shards: 16 }, shardedReports({ nodes, shards: 16 })],
  ] as const);
  const desk = await busyDesk(options, reports);
  const caption = Array.from(
    { length: random.integer(0, 3) },
    () => 'A line of the tour, which may have to wrap.',
  );
  const shown = await Shown.open(desk, { caption });
  for (const [round, keys] of ['', '', '', '', '', ':', 'answer', 'answer', '?', '\r', 'P'].entries()) {
    desk.press('escape');
    desk.controller.show(view);
    if (keys === 'answer') await desk.controller.commands!.enter('word '.repeat(random.integer(1, 100)));
    await shown.type(keys === 'answer' ? '' : keys);
    const columns = random.integer(10, 160);
    // A view is most likely to outgrow its room on the lowest screens.
    const rows = round < 3 ? 4 + 2 * round : random.integer(4, random.pick([12, 24, 50]));
    await shown.resize(columns, rows);
    const taken = new Set<string>();
    const shared = cellsOf(shown.root).find((cell) => taken.size === taken.add(cell).size);
    const screen = `${columns}x${rows}:\n${shown.text}`;
    expect(shared, screen).toBeUndefined();
    expect(taken.has(`row ${rows - 1}, column 0`), screen).toBe(false);
    if (keys === ':' || keys === 'answer') expect(shown.lines.at(-2), screen).toMatch(/^:/);
  }
});

it('a view with more notes than rows is cut off', async () => {
  const desk = await busyDesk({ engine: 'paxos' }, LEADERLESS);
  desk.press('7', ' ');
  const cells = cellsOf((await Shown.open(desk, { columns: 80, rows: 5 })).root);
  expect(new Set(cells).size).toBe(cells.length);
});
