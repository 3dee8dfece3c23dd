/** The read counter and the lag of a consumer group, whose values are replicated. */
import { expect, it } from 'vitest';
import { Machine } from '../machine.js';

const read = (count: number): string => `XREADGROUP GROUP g c COUNT ${count} STREAMS x >`;

/** The stream has the entries 1 to 5, and the counter of its group is unknown at first. */
function progressAfter(commands: readonly string[], marksMax = 2): unknown[] {
  const machine = new Machine();
  machine.marksMax = marksMax;
  for (const id of [1, 2, 3, 4, 5]) machine.run(`XADD x ${id} f v`);
  for (const text of ['XGROUP CREATE x g 0', ...commands]) machine.run(text);
  const [group = []] = machine.run('XINFO GROUPS x') as [string, unknown][][];
  const fields = Object.fromEntries(group);
  return [fields['entries-read'], fields.lag];
}

it.each([
  ['before the first entry', [], [null, 5]],
  ['at the first entry', [read(1)], [1, 4]],
  ['before the first entry and a deleted one', ['XDEL x 3'], [null, null]],
  ['that has read from the start', [read(3)], [3, 2]],
  ['that has begun in the middle', ['XGROUP SETID x g 2', read(1)], [null, null]],
  ['at the last entry', ['XDEL x 3', read(4)], [5, 0]],
  ['before a deleted entry', [read(2), 'XDEL x 4'], [2, null]],
  ['at a deleted entry', [read(2), 'XDEL x 2'], [2, null]],
  ['after a deleted entry', [read(3), 'XDEL x 2', read(1)], [4, 1]],
  ['that has passed a deleted entry', [read(2), 'XDEL x 3', read(1)], [null, null]],
  ['behind trimmed entries', [read(1), 'XTRIM x MAXLEN 2'], [1, 2]],
  ['in an empty stream', [read(1), 'XDEL x 1 2 3 4 5'], [1, 0]],
])('a group %s has the counter and the lag of Redis', (_name, commands, expected) => {
  expect(progressAfter(commands)).toEqual(expected);
});

it('a read without the second mark does not count the removed entries that it passes', () => {
  expect(progressAfter([read(2), 'XDEL x 3', read(1)], 1)).toEqual([3, 2]);
});
