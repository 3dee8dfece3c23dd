/** The history of changes gives back exactly what was added, or says that it is gone. */
import { expect, it } from 'vitest';
import { Random } from '../../../../src/base/random/random.js';
import { ChangeRing, type RingCursor } from '../../../../src/server/store/changes/change-ring.js';
import { encodeCommand } from '../../../../src/server/store/codec/command-codec.js';
import { Store } from '../../../../src/server/store/store.js';

function linesOf(cursor: RingCursor): string[] {
  const lines: string[] = [];
  while (!cursor.isAtEnd) {
    const { changes, revision } = cursor.read();
    lines.push(...changes.map(({ key, type, value }) => `${revision} ${type} ${key} ${value}`));
  }
  return lines;
}

it('readers at any distance get all changes or are compacted, while blocks are used again', () => {
  const random = new Random(1, 'ring');
  const ring = new ChangeRing(16_384);
  const added: string[][] = [[]];
  const cursors = Array.from({ length: 5 }, () => ring.cursor(0));
  const outcomes = new Set<boolean>();
  for (let revision = 1; revision <= 3000; revision += 1) {
    const lines = Array.from({ length: random.integer(0, 3) }, (_, at) => {
      const value = at === 2 ? null : `${revision}`.repeat(random.integer(0, revision % 50 === 0 ? 900 : 9));
      ring.add('put', 0, `k${at}`, value);
      return `${revision} put k${at} ${value}`;
    });
    added.push(lines);
    ring.advance();
    for (const [at, cursor] of cursors.entries()) {
      if (random.integer(1, 4 ** at) > 1) continue;
      outcomes.add(cursor.isCompacted);
      const expected = added.slice(cursor.revision + 1).flat();
      if (cursor.isCompacted) cursors[at] = ring.cursor(random.integer(ring.compacted, revision));
      else expect(linesOf(cursor).join()).toBe(expected.join());
    }
  }
  expect(outcomes.size).toBe(2);
  expect(added.slice(ring.compacted + 1).join().length).toBeLessThan(16_384);
});

it('a revision that is larger than the history stays until the next one, unless it is far larger', () => {
  const ring = new ChangeRing(10_000);
  const commit = (count: number): number => {
    for (let at = 0; at < count; at += 1) ring.add('put', 0, 'k', 'v'.repeat(1000));
    ring.advance();
    return ring.compacted;
  };
  expect([commit(20), commit(1), commit(40)]).toEqual([0, 1, 3]);
});

it('a plain SET has the same history with and without listeners, also over a key that has expired', () => {
  const key = 'k59';
  const [quiet, heard] = [false, true].map((isHeard) => {
    const store = new Store();
    if (isHeard) store.changes.subscribe({ changed: () => undefined, missed: () => undefined });
    const run = (text: string, timeMs: number): unknown =>
      store.apply(
        store.lastApplied + 1,
        encodeCommand({ kind: 'single', database: 0, arguments: text.split(' ') }, timeMs),
      );
    for (let at = 10; at < 60; at += 1) run(`SET k${at} old PX ${at}`, 1000);
    run(`SET ${key} ${'n'.repeat(60)}`, 2000);
    return linesOf(store.history.cursor(50));
  });
  // An entry removes 32 keys that are due, and this one is not among them.
  expect(quiet?.slice(32)).toEqual([`51 expire ${key} null`, `51 put ${key} ${'n'.repeat(60)}`]);
  expect(heard).toEqual(quiet);
});
