/** The check of watchers finds every way to get changes wrong, and accepts a new start after COMPACTED. */
import { expect, test } from 'vitest';
import { judgeWatches } from '../../../../src/verify/torture/coordination/judge-watches.js';
import {
  COUNTERS,
  type CoordinationRecord,
  type SeenRevision,
} from '../../../../src/verify/torture/coordination/records.js';

function seen(count: number, more: Partial<SeenRevision> = {}): SeenRevision {
  const changes = COUNTERS.map((key) => ({ key, value: String(count) }));
  return {
    type: 'revision',
    watch: 'w1.1',
    atMs: 0,
    revision: 10 * count,
    isInitial: false,
    writes: 1,
    changes,
    ...more,
  };
}

function end(count: number, watch = 'w1.1'): CoordinationRecord {
  return { type: 'watch end', watch, atMs: 0, count };
}

test('a watch may begin anywhere with the initial keys, and may be ahead of the last acknowledgement', () => {
  const compacted = { type: 'compacted', watch: 'w1.1', atMs: 0 } as const;
  const again = [seen(7, { watch: 'w1.2', isInitial: true, revision: 75 }), seen(8, { watch: 'w1.2' })];
  expect(judgeWatches([seen(1), seen(2), compacted, ...again, end(7, 'w1.2')])).toEqual([]);
});

test('a revision may hold several writes, if it has the changes of all', () => {
  const changes = [...seen(2).changes, ...seen(3).changes];
  expect(judgeWatches([seen(1), seen(3, { writes: 2, changes }), end(3)])).toEqual([]);
  expect(judgeWatches([seen(1), seen(3, { writes: 2 })])).toHaveLength(1);
});

test('only the watches of the same shard have to agree on revisions', () => {
  const other = (shard: number): SeenRevision => seen(1, { watch: 'w4.1', shard, revision: 9 });
  expect(judgeWatches([seen(1, { shard: 0 }), other(1)])).toEqual([]);
  expect(judgeWatches([seen(1, { shard: 0 }), other(0)])).toHaveLength(1);
});

test.each<[string, CoordinationRecord[]]>([
  ['revision 30 has a=3 b=3 instead of a=2 b=2', [seen(1), seen(3), seen(5)]],
  ['revision 20 has a=2 b=2 instead of a=1 b=1', [seen(2)]],
  ['revision 70 has a=7 b=7 instead of a=6 b=6', [seen(5, { isInitial: true }), seen(7)]],
  ['revision 70 has the initial keys again', [seen(1), seen(7, { isInitial: true })]],
  ['revision 11 has a=1 b=1 instead of a=2 b=2', [seen(1), seen(1, { revision: 11 })]],
  ['revision 10 lacks the mark of its write', [seen(1, { writes: 0 })]],
  ['revision 10 came after revision 10', [seen(1), seen(2, { revision: 10 })]],
  ['revision 10 has a=1 instead of a=1 b=1', [seen(1, { changes: [{ key: 'a', value: '1' }] })]],
  [
    'write 1 has revision 10, but revision 9 for watch w2.1',
    [seen(1, { watch: 'w2.1', revision: 9 }), seen(1)],
  ],
  ['it has seen 1 of 2 acknowledged writes, although the cluster has recovered', [seen(1), end(2)]],
])('it finds that %s', (problem, records) => {
  expect(judgeWatches(records)).toEqual([
    { type: 'wrong change', message: `Watch w1.1 at 0.000 s: ${problem}.` },
  ]);
});
